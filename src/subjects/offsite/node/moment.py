# ---- A moment of the database, in a second server ----
# restore-backup, which relais sends, finds it there, and ends it.
TRIAL = f"{ROOT}/var/lib/relais-trial"
TRIAL_UNIT = "relais-backup-trial"
FETCHED = f"{HOME}/fetched"
# It ends after 6 hours, whatever becomes of who started it.
FOR_A_WHILE = ["RuntimeMaxSec=6h", "Nice=10", f"ExecStopPost=+/bin/rm -rf {TRIAL}"]
# Statements within this many seconds of each other are one accident, such as a dump that was loaded by mistake.
ONE_ACCIDENT = 60


def own_sources(engine):
    """The chains on this node, which need no store, the newest first."""
    with suppress(*FAILURES):
        engine.refuse_unless_logging()
        engine.describe_tables()
        found = (each for each in bases(engine) if is_continued(engine, each))
        return [{"since": begins_at(each), "at": int(time.time()), "own": each} for each in found]
    return []


def stored_sources(engine):
    """The longest log of each base in the store, the newest first."""
    of_base = {}
    for each in of_kind(engine.log, snapshots("log")):
        # A date in the future does not tell how far a log reaches.
        dated = each if each["at"] <= time.time() + 300 else {**each, "at": each["since"]}
        of_base[each["base"]] = [*of_base.pop(each["base"], []), dated]
    longest = lambda found: max([found[-1], *(each for each in found if each["era"] == 0)], key=lambda each: each["at"])
    return [longest(found) for found in reversed(of_base.values())]


def open_source(engine, source):
    """Returns its chain, the files of its log, and for each part of its base the command that prints it."""
    if "own" in source:
        chain = {**source["own"], "node": SETTINGS["node"]}
        paths = glob.glob(f"{glob.escape(chain['folder'])}/*.zst")
        parts = {os.path.basename(path)[: -len(".zst")]: ["zstd", "-q", "-dc", path] for path in paths}
        return chain, engine.log_files(chain["position"]), parts
    shutil.rmtree(FETCHED, ignore_errors=True)
    restic("log", "restore", source["id"], "--target", FETCHED, reads=True)
    chain = read_json(FETCHED + engine.sent_file)
    if chain["engine"] != engine.name:
        raise Refused(f"This backup is of {chain['engine']}.")
    files = engine.fetched_files(chain)
    parts = {name: restic_words("all", "dump", part, f"/{name}", reads=True) for name, part in chain["parts"].items()}
    return chain, files, parts


@contextmanager
def second_server():
    """Ends the server and deletes its data if something fails."""
    with open(f"{ROOT}/run/relais-trial.lock", "w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError:
            is_taken = True
        else:
            is_taken = succeeds("systemctl", "is-active", "--quiet", TRIAL_UNIT)
        if is_taken:
            raise Refused(f"Another restore is under way here. If it was cut off, end it: systemctl stop {TRIAL_UNIT}")
        try:
            yield
        except BaseException:
            end_second_server()
            raise
        finally:
            for folder in (FETCHED, f"{HOME}/reading"):
                shutil.rmtree(folder, ignore_errors=True)


def end_second_server():
    succeeds("systemctl", "stop", TRIAL_UNIT)
    shutil.rmtree(TRIAL, ignore_errors=True)


def recover(engine, chain, files, parts, stop, properties=FOR_A_WHILE):
    """Unpacks the base, and applies the log before `stop`. None: all of it."""
    end_second_server()
    os.mkdir(TRIAL, 0o700)
    needed = 1.1 * chain["about"]["dataBytes"] + sum(each.st_size for path in files for each in stats(path))
    if free_bytes(TRIAL) < needed + SPARE:
        raise Refused(
            f"The backup needs {needed / 1e9:.1f} GB, and {TRIAL} has {free_bytes(TRIAL) / 1e9:.1f} GB free. "
            "1 GB stays free for the database."
        )
    engine.unpack(parts)
    engine.recover(chain["position"], files, stop, properties)


def start_second_server(engine, properties, *words):
    properties = [f"--property={each}" for each in (f"User={engine.user}", *properties)]
    run("systemd-run", "--quiet", "--collect", f"--unit={TRIAL_UNIT}", *properties, *words)
    while not engine.answers():
        if not succeeds("systemctl", "is-active", "--quiet", TRIAL_UNIT):
            raise Refused(f"The backup does not start. {engine.why_no_start()}".strip())
        time.sleep(0.3)


# ---- The command start ----
def start(what, when, name=None):
    engine = next((each for each in ENGINES if name in (None, each.name)), None)
    if engine is None:
        raise Refused("This node sends no backups of that database. If it is new in the file: relais apply")
    with second_server():
        at = None if when == "before-drop" else read_time(when)
        opened, found = find_drop(engine, what) if at is None else find_time(engine, at)
        recover(engine, *opened, found.pop("stop"))
        engine.open_for_restore(found["at"])
        if found.get("statements") == 1:
            # No row is lost, so no numbers have to be left out.
            open(f"{TRIAL}/complete", "w").close()
        chain = opened[0]
        print(json.dumps({**found, "time": time_text(found["at"]), "base": chain["about"], "of": chain["node"]}))


def read_time(text):
    """Uses this node's clock and zone. A time of day that is yet to come is that of yesterday."""
    age = re.fullmatch(r"(\d+) ?([smhd])", text)
    if age:
        return int(time.time()) - int(age[1]) * {"s": 1, "m": 60, "h": 3600, "d": 86400}[age[2]]
    try:
        at = int(run("date", f"--date={text}", "+%s"))
        if at > time.time() and re.fullmatch(r"[\d:]+", text):
            at = int(run("date", f"--date=yesterday {text}", "+%s"))
    except Refused:
        raise Refused(f'"{text}" is not a time. Write 14:29, "yesterday 14:29:30" or "2026-12-22 14:29".') from None
    if at > time.time():
        raise Refused(f"{time_text(at)} is in the future: it is {time_text(time.time())} on the nodes.")
    return at


def all_sources(engine):
    """The store is asked only if this node does not have what is needed."""
    yield from own_sources(engine)
    yield from stored_sources(engine)


def find_time(engine, at):
    passed = []
    for source in all_sources(engine):
        if source["since"] <= at <= source["at"]:
            chain, files, _ = opened = open_source(engine, source)
            return opened, {"at": at, "stop": engine.stop_at_time(chain["position"], files, at)}
        passed.append(source)
    near = "; ".join(f"from {time_text(first)} to {time_text(last)}" for first, last in spans(passed)[-5:])
    raise Refused(f"No backup has {time_text(at)}. They have {'every moment ' + near if near else 'no moment yet'}.")


def find_drop(engine, what):
    began = []
    for source in all_sources(engine):
        began.append(source["since"])
        chain, files, _ = opened = open_source(engine, source)
        accident = last_accident(engine.drops(chain["position"], files), what)
        if accident:
            first = accident[0]
            found = {"at": first["at"], "stop": first["stop"], "statement": first["statement"][:300]}
            return opened, {**found, "statements": len(accident)}
    if not began:
        raise Refused("There is no backup with a log yet, so nothing can be restored. See: relais backup list")
    raise Refused(
        f"The log has no DROP or TRUNCATE of {what} since it begins, at {time_text(min(began))}. "
        "For other statements, name the time: --to 14:29"
    )


def last_accident(drops, what):
    """The last statements that deleted something of `what`. Tables that a restore set aside do not count."""
    is_meant = lambda name: what == "all" or f"{name}.".startswith(f"{what}.") or what.startswith(f"{name}.")
    is_own = lambda name: re.search(r"^relais(_restored(_\d+)?)?(\.|$)|before_\d{8}_\d{6}(\.|$)", name)
    accident = []
    for drop in drops:
        if any(is_meant(name) and not is_own(name) for name in drop["names"]):
            accident = [*accident, drop] if accident and drop["at"] - accident[-1]["at"] <= ONE_ACCIDENT else [drop]
    return accident


def spans(sources):
    """Returns beginning and end of each time without a gap."""
    found = []
    for first, last in sorted((each["since"], each["at"]) for each in sources if each["since"] <= each["at"]):
        if found and first <= found[-1][1] + 1:
            found[-1][1] = max(found[-1][1], last)
        else:
            found.append([first, last])
    return found


# ---- The command list ----
def list_moments():
    found = snapshots("all")
    files = of_kind("files", found)
    span = lambda first, last: {"from": first, "to": last, "fromText": time_text(first), "toText": time_text(last)}
    answer = {
        **{"store": STORE["name"], "database": None, "stored": None},
        "files": {**span(min(each["at"] for each in files), files[-1]["at"]), "count": len(files)} if files else None,
    }
    for engine in ENGINES:
        there = {each["base"] for each in of_kind(engine.base, found)}
        stored, chain = [each for each in stored_sources(engine) if each["base"] in there], own_chain(engine)
        # While nothing changes, nothing is sent.
        if stored and chain and stored[0]["base"] == base_name(chain):
            stored[0]["at"] = max(stored[0]["at"], min(state().get(engine.log, {}).get("at", 0), int(time.time())))
        every, in_store = ([span(*each) for each in spans(some)] for some in ([*stored, *own_sources(engine)], stored))
        keys = ("secondDatabase", "secondStored") if engine.suffix else ("database", "stored")
        answer.update(zip(keys, (every, in_store)))
    print(json.dumps(answer))


# ---- The snapshot that relais restore takes. The test takes it in the same way ----
# More unusable snapshots than these are no accident of the last seconds.
MOST_TRIES = 10


def sent_files(everything: list[dict]) -> list[dict]:
    files = [each for each in of_kind("files", everything) if each["era"] > 0]
    if not files:
        raise Refused("The store has no backup of any files: its machines never finished their first one.")
    return files


def newest_first(snapshots):
    """The era decides, not a clock. But a sender may notice only after IDLE_S that another one has sent, too."""
    last = snapshots[-1]["at"] if snapshots else 0
    is_later = lambda each: each["era"] > 0 and last < each["at"] <= last + IDLE_S + 60
    later = sorted(filter(is_later, snapshots), key=lambda each: each["at"])
    return [*(each for each in snapshots if not is_later(each)), *later][::-1]


def first_usable(snapshots, try_it, passed):
    for each in snapshots[:MOST_TRIES]:
        try:
            return try_it(each)
        except Refused as why:
            # That is not the snapshot's fault.
            if re.match(r"The store |.*No space left", str(why), re.I):
                raise
            passed.append({"kind": each["kind"], "time": time_text(each["at"]), "why": str(why)})
    raise Refused(f"The newest backups can't be read: {passed[-1]['why']} Name an earlier moment: --to TIME")


def fetch_machine(snapshot: str, old: str) -> None:
    """Fetches the settings of the machine that has sent it, and its description."""
    shutil.rmtree(old, ignore_errors=True)
    wanted = (f"--include={each}" for each in (*(ROOT + path for path in QUIET), ABOUT))
    restic("all", "restore", snapshot, "--target", old, *wanted, reads=True)


def check_about(about: dict | None) -> None:
    if about is None:
        raise Refused("It does not describe its machine.")
    if about["format"] != 1:
        raise Refused("It was made by a newer relais.")


def file_in_force(old: str) -> str | None:
    """That of the last apply that succeeded. An apply sends a snapshot before it notes its own success."""
    applies = sorted(glob.glob(f"{old}{ROOT}/var/lib/relais/history/[0-9]*/relais.yaml"), reverse=True)
    record = f"{old}{ROOT}/var/lib/relais/applied.json"
    is_whole = os.path.exists(record) and "apply" not in read_json(record, {})
    for path in applies:
        outcome = read_json(f"{os.path.dirname(path)}/outcome.json", {}).get("outcome")
        if outcome == "done" or outcome is None and is_whole and os.path.getmtime(record) >= os.path.getmtime(path):
            return read_text(path)
    return read_text(applies[0]) if applies else None


# ---- The command test ----
def test():
    """From the store, and not from what this node has. Its result stays in the state until the next one."""
    began = time.monotonic()
    try:
        result = {}
        for engine in ENGINES:
            found = test_database_between_restarts(engine)
            result = {name: value + result[name] if result else value for name, value in found.items()}
        result.update(test_files())
    except FAILURES as why:
        result = {"why": str(why)}
    result = {**result, "at": int(time.time()), "seconds": round(time.monotonic() - began)}
    note(test=result)
    print(json.dumps(result))


def test_database_between_restarts(engine: Engine) -> dict[str, object]:
    """A restart of the database says nothing about the backups. New keys need three of them."""
    for _ in range(3):
        try:
            return test_database(engine)
        except FAILURES:
            if not await_restart(engine):
                raise
    return test_database(engine)


def await_restart(engine: Engine) -> bool:
    """Returns whether the database was starting, or an apply was under way, and that is over."""

    def is_restarting() -> bool:
        return is_being_changed() or run(engine.backups_program, "role", limit=30).strip() in ("joining", "copying")

    until = time.monotonic() + 900
    if not is_restarting():
        return False
    while time.monotonic() < until:
        time.sleep(5)
        if not is_restarting():
            return True
    return False


def test_database(engine):
    with second_server():
        send_base(engine, lambda: era_by_hand("log"))
        with alone(engine.base):
            mark = engine.mark()
            source = {"id": send_log(engine, era_by_hand("log"))}
        recover(engine, *open_source(engine, source), mark["stop"])
        wanted, restored = engine.counts_in_use(mark), engine.counts_restored(mark)
        end_second_server()
    missing = {table: count - restored[table] for table, count in wanted.items() if count > restored[table]}
    return {"rows": sum(restored.values()), "missing": sum(missing.values()), "tables": sorted(missing)[:5]}


def test_files():
    """restic compares each piece with its digest. No room is needed for the folders."""
    send_files(era_by_hand("all"))
    old, passed = f"{HOME}/tested", []

    def open_files(snapshot: dict) -> dict:
        fetch_machine(snapshot["id"], old)
        check_about(read_json(old + ABOUT))
        return snapshot

    try:
        chosen = first_usable(newest_first(sent_files(snapshots("all"))), open_files, passed)
        about, file = read_json(old + ABOUT), file_in_force(old)
    finally:
        shutil.rmtree(old, ignore_errors=True)
    if passed:
        raise Refused(f"A restore would pass over the files of {passed[0]['time']}. {passed[0]['why']}")
    if file is None and SETTINGS["addresses"]:
        raise Refused(f"The files of {time_text(chosen['at'])} have no relais.yaml, which a restore needs.")
    pipe(restic_words("all", "dump", chosen["id"], "/", reads=True), ["cat"])
    return {"files": about["count"]}
