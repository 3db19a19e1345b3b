# ---- The command run ----
# A node that sends without trouble says so in a node attribute, which ends with the node.
# A node without visitors goes before one with them, and else the first in relais.yaml. Two at once do no harm.
# Folders under also: are not copied between the nodes, so with them the node with the visitors goes first.
SERVING_SENDS = any(each["kind"] == "also" for each in SETTINGS.get("folders", []))
# A node that has not caught up with the others leaves it to the one with the visitors: see `catch_up`.
ATTRIBUTE = "relais-offsite"
APPLIED_ATTRIBUTE = "relais-offsite-applied"
UNIT = "relais-offsite.service"
TEST_UNIT = "relais-offsite-test.service"
EVERY_S = 20
# Where nothing changes, a snapshot still shows that the store works, and that the site was alive.
IDLE_S = 600
# A node whose turn it is not sends its log this often.
SPARE_S = 1800
# The findings of `take_turns`. Others: the nodes that send. Changes: counts up whenever a node begins or ends that.
turn = {"is_own": False, "is_serving": True, "others": {}, "gone": [], "changes": 0}
# Absences: counts up whenever this node may have missed something. Caught up: the count at which it last had all.
turn.update(absences=0, caught_up=None, applied_elsewhere={})
# Sessions and SQLite's databases follow within seconds, and do not report it.
SETTLE_S = 10
eras = {}
# Set when a send has failed: the store may have lost its power, and its last files with it.
store_in_doubt = threading.Event()


def run_forever():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    note(beganAt=state().get("beganAt", int(time.time())))
    repair_cache()
    jobs = [(keep_files, "files"), (look_after_store, "store"), (test_weekly, "weekly"), (catch_up, "behind")]
    for engine in ENGINES:
        jobs += [(partial(keep_log, engine), engine.log), (partial(keep_base, engine), engine.base)]
    for job, name in jobs:
        threading.Thread(target=repeat, args=(job, name), daemon=True).start()
    began = changed_at()
    # systemd starts it again, with the new program and settings.
    while changed_at() == began:
        take_turns()
        tell_people()
        time.sleep(8)


def changed_at():
    paths = sorted([sys.argv[0], *glob.glob(f"{PROGRAMS}/relais_offsite/*.py"), *glob.glob(f"{ETC}/*")])
    return [each.st_mtime_ns for path in paths for each in stats(path)]


def repeat(job, name):
    """A job returns the seconds until its next run. It runs at once when the turn comes to this node."""
    memory = {}
    time.sleep(1)
    while True:
        was_own, began = turn["is_own"], time.monotonic()
        try:
            pause = job(memory)
            note_trouble(name, None)
        except FAILURES as why:
            pause = EVERY_S
            if name.startswith(("files", "log")):
                store_in_doubt.set()
            with suppress(OSError):
                note_trouble(name, str(why))
        except Exception as error:
            print(f"{name}: {error!r}", file=sys.stderr, flush=True)
            os._exit(1)
        until = max(began + pause, time.monotonic() + 2)
        while time.monotonic() < until and (was_own or not turn["is_own"]):
            was_own = turn["is_own"]
            time.sleep(1)


def is_due(memory, key, seconds):
    """Uses the time that this process runs, which no clock changes."""
    return key not in memory or time.monotonic() - memory[key] >= seconds


# ---- Whose turn it is ----
def take_turns():
    own, nodes = SETTINGS["node"], SETTINGS["nodes"]
    held = [has_address(ip) for ip in SETTINGS["addresses"]] if len(nodes) > 1 else [True]
    is_serving = any(held)
    said = attribute(ATTRIBUTE) if len(nodes) > 1 else {}
    rank = lambda node, role: ((role == "serving") != SERVING_SENDS, nodes.index(node))
    role = "serving" if is_serving else "standby"
    others = {node: each for node, each in said.items() if node != own and node in nodes and each != "no"}
    is_first = all(rank(own, role) < rank(node, each) for node, each in others.items())
    # A node that is cut off has old files. So has one that served alone while the other one did, too.
    is_member = own in said and succeeds("corosync-quorumtool", "-s")
    turn["is_learning"] = is_member and not (is_serving and all(held))
    turn["absences"] += not turn["is_learning"]
    if len(nodes) > 1:
        exchange_applies()
    is_own = is_first and (turn["caught_up"] == turn["absences"] or is_serving and (SERVING_SENDS or not others))
    wanted = role if is_own and is_sending() else "no"
    # Also each minute, because another node may have missed the change: see docs/decisions/address.md.
    if len(nodes) > 1 and (said.get(own) != wanted or is_due(turn, "role_said", 60)):
        succeeds("attrd_updater", "--private", "--name", ATTRIBUTE, "--update", wanted)
        turn["role_said"] = time.monotonic()
    seen = (is_own, wanted, others)
    changes = turn["changes"] + (seen != turn.get("seen"))
    if changes != turn["changes"]:
        turn["changed"] = time.monotonic()
    gone = [node for node in nodes if node not in said and own in said]
    turn.update(is_own=is_own, is_serving=is_serving, others=others, seen=seen, changes=changes, gone=gone)
    note(role="sends" if is_own else "waits")


def exchange_applies() -> None:
    """Notes the last apply of each other node. It is empty for one with an earlier version of this program."""
    # Single servers and restores do not have this module.
    from relais_offsite.caught_up import last_apply

    applied, own = attribute(APPLIED_ATTRIBUTE), last_apply()
    if applied.pop(SETTINGS["node"], None) != own:
        succeeds("attrd_updater", "--private", "--name", APPLIED_ATTRIBUTE, "--update", own)
    others = [node for node in attribute(ATTRIBUTE) if node != SETTINGS["node"]] if not applied else []
    turn["applied_elsewhere"] = {**dict.fromkeys(others, ""), **applied}


def catch_up(memory: dict[str, tuple[int, float]]) -> int:
    """Lets this node take its turn once it has all that the others have. What it sends becomes the newest state."""
    absences, first_seen = turn["absences"], memory.pop("complete", None)
    if not turn.get("is_learning") or turn["caught_up"] == absences:
        return 2
    from relais_offsite.caught_up import why_behind

    if SETTINGS["addresses"] and not turn["applied_elsewhere"]:
        raise Refused("No other node says what it has, so this node can't know whether its data are the newest.")
    has_valkey = any(each["path"] in ("/var/lib/valkey", "/var/lib/relais-valkeys") for each in SETTINGS["folders"])
    copied = {"files": SETTINGS["servicesWithFiles"], "valkey": has_valkey}
    if why := why_behind(turn["applied_elsewhere"], {name for name, is_there in copied.items() if is_there}):
        raise Refused(why)
    if first_seen is None or first_seen[0] != absences:
        first_seen = (absences, time.monotonic())
    memory["complete"] = first_seen
    # The jobs base and log report what is wrong with the database.
    with suppress(*FAILURES):
        if time.monotonic() - first_seen[1] >= SETTLE_S:
            for engine in ENGINES:
                refuse_old_log(engine)
            turn["caught_up"] = absences
    return SETTLE_S


def has_address(ip):
    return run("ip", "-o", "address", "show", "to", ip, limit=10).strip() != ""


def attribute(name):
    """Returns its value on each node. Nothing where Pacemaker does not run."""
    with suppress(*FAILURES):
        printed = run("attrd_updater", "--query", "--all", "--name", name, limit=10)
        return {node: value for node, value in re.findall(r'host="([^"]*)" value="([^"]*)"', printed) if value}
    return {}


def is_sending():
    """Whether the store has all that this node had a moment ago."""
    now = state()
    jobs = {"files": IDLE_S, **{engine.log: 120 for engine in ENGINES}}
    is_recent = lambda job: abs(time.time() - now.get(job, {}).get("at", 0)) < jobs[job]
    return all(is_recent(job) and job not in now.get("troubles", {}) for job in jobs)


def era_of(repository):
    """Higher than that of any other node, and than the own one before a clock was set back."""
    known = eras.get(repository)
    is_current = known and known["changes"] == turn["changes"] and not is_due(known, "at", IDLE_S)
    # For a while after a change, a snapshot that the other node had begun may still arrive.
    if not is_current or known["clock"] > time.time() or not is_due(turn, "changed", 120):
        changes, found = turn["changes"], snapshots(repository)
        refuse_other_site(found)
        last = found[-1] if found else {"era": 0, "node": "", "at": 0}
        goes_on = last["node"] == SETTINGS["node"] and last["at"] <= time.time() and last["era"] > 0
        eras[repository] = known = {"era": last["era"] + (not goes_on), "changes": changes, "at": time.monotonic()}
    known["clock"] = time.time()
    return known["era"]


def era_by_hand(repository):
    """A command on a node whose turn it is not must not outrank the node that sends."""
    return 0 if state().get("role") == "waits" and len(SETTINGS["nodes"]) > 1 else era_of(repository)


# ---- The jobs ----
def keep_files(memory):
    if not turn["is_own"]:
        return EVERY_S
    at = int(time.time())
    for service in [] if turn["is_serving"] else SETTINGS["servicesWithFiles"]:
        if attribute(f"files-complete-{service}").get(SETTINGS["node"]) != "1":
            raise Refused("This node does not have all files yet.")
    seen = look_at_files()
    send_if_changed("files", at, seen["digest"], memory, lambda: send_files(era_of("all"), seen))
    # restic needs a second of a processor for 20,000 files that have not changed. It gets a tenth of the time.
    return min(max(EVERY_S, seen["count"] / 2000), IDLE_S / 2)


def send_if_changed(job, at, digest, memory, send):
    last, changes = state().get(job, {}), turn["changes"]
    if digest == last.get("digest") and memory.get("changes") == changes and not is_due(memory, "sent", IDLE_S):
        note(**{job: {**last, "at": at}})
        return
    memory.pop("changes", None)
    send()
    memory.update(sent=time.monotonic(), changes=changes)


def keep_log(engine, memory):
    at = int(time.time())
    _, _, digest = look_at_log(engine)
    # Asking the database costs more than all else where nothing happens.
    if turn["is_own"] and digest != memory.get("digest") or is_due(memory, "asked", 60):
        engine.refuse_unless_logging()
        if digest != memory.get("digest"):
            engine.describe_tables()
        memory.update(digest=digest, asked=time.monotonic())
    if turn["is_own"]:
        send_if_changed(engine.log, at, digest, memory, lambda: send_log(engine, era_of("log")))
    elif is_due(memory, "sent", SPARE_S):
        with suppress(Broken):
            refuse_old_log(engine)
            send_log(engine, 0)
        memory["sent"] = time.monotonic()
    return EVERY_S


def keep_base(engine, memory):
    """Each node keeps its own base in the store, so that it can continue at once."""
    keep_room(engine)
    chain = own_chain(engine)
    is_sound = is_continued(engine, chain) and not engine.has_crashed(chain["position"])
    there = sorted(glob.glob(f"{glob.escape(engine.backups_folder)}/[0-9]*"))
    if is_sound and there == memory.get("there"):
        return EVERY_S
    # The node without visitors begins, and none does in the middle of an apply.
    memory.setdefault("wanted", time.monotonic())
    is_second = turn["is_serving"] and len(SETTINGS["nodes"]) > 1 and not turn["others"]
    if is_second and not is_due(memory, "wanted", 60) or is_being_changed() and not is_due(memory, "wanted", 900):
        return 5
    began = time.monotonic()
    try:
        send_base(engine, lambda: era_of("log") if turn["is_own"] else 0)
    except FAILURES as why:
        # A large backup that fails at its end must not run all day.
        note_trouble(engine.base, str(why))
        time.sleep(min(900, 3 * max(0, time.monotonic() - began - 60)))
        raise
    memory.clear()
    memory["there"] = there
    return EVERY_S


def is_being_changed():
    with suppress(OSError, TypeError):
        return os.path.exists("/proc/" + re.match(r"\d+", read_text(f"{ROOT}/run/relais/lock"))[0])
    return False


def look_after_store(memory):
    if store_in_doubt.is_set() or is_due(memory, "looked", 60 if state().get("troubles") else IDLE_S):
        store_in_doubt.clear()
        memory.pop("looked", None)
        look_at_store()
        for engine in ENGINES:
            check_base_in_store(engine)
        memory["looked"] = time.monotonic()
    if not turn["is_own"]:
        # The node that sends reports these.
        for job in ("clean", "sqlite", "fill", "emptied"):
            note_trouble(job, None)
    # A machine that lost its power while it cleaned up has left its lock.
    is_locked = any(each["why"].startswith(LOCKED) for each in state().get("troubles", {}).values())
    if turn["is_own"] and memory.get("gone") != turn["gone"] or is_locked and is_due(memory, "unlocked", 60):
        memory["unlocked"] = time.monotonic()
        for repository in REPOSITORIES:
            with alone(repository):
                remove_locks(repository, turn["gone"])
        memory["gone"] = turn["gone"]
    memory.setdefault("cleaned", time.monotonic() - 3600 + IDLE_S)
    if turn["is_own"] and is_due(memory, "cleaned", 3600):
        memory["cleaned"] = time.monotonic()
        with suppress(*FAILURES):
            clean()
    return EVERY_S


def test_weekly(memory):
    """On Sunday from 6:00, and soon after the first backup. One that failed is repeated after 6 hours."""
    last, day = state().get("test"), datetime.datetime.now() - datetime.timedelta(hours=6)
    sunday = (day - datetime.timedelta(days=(day.weekday() + 1) % 7)).replace(hour=6, minute=0, second=0).timestamp()
    if last is None:
        is_wanted = time.time() - state()["beganAt"] >= IDLE_S
    else:
        is_wanted = not sunday <= last["at"] <= time.time() or has_failed(last) and time.time() - last["at"] > 21600
    if is_wanted and is_being_changed():
        return 60
    is_free = turn["is_own"] and (not turn["is_serving"] or SERVING_SENDS or len(SETTINGS["nodes"]) == 1)
    if is_wanted and is_free and is_sending() and not succeeds("systemctl", "is-active", "--quiet", TRIAL_UNIT):
        succeeds("systemctl", "start", "--no-block", TEST_UNIT)
    return IDLE_S


def has_failed(test):
    return bool(test.get("why") or test.get("missing"))


# ---- Messages ----
# For how many seconds a trouble may last that does not stop the sending.
PATIENCE_S = {"sqlite": 600, "fill": 600, "base": 3600, "clean": 86400}
PATIENCE_S.update(room=0, clock=0, emptied=0, filter=0)


def tell_people():
    """Writes notes for the program due, which sends a message when one is too old."""
    if not is_due(turn, "told", 60) or not os.path.exists(f"{PROGRAMS}/due"):
        return
    now = state()
    ages = [(job.split("-")[0], time.time() - each["since"]) for job, each in now.get("troubles", {}).items()]
    lasts = lambda *jobs: any(job in jobs and age >= PATIENCE_S[job] for job, age in ages)
    notes = {
        "send": (is_sending() or bool(turn["others"]), "The off-site backup"),
        "test": (not has_failed(now.get("test", {})), "A successful test of the off-site backup"),
        "room": (not lasts("room", "clean"), "Making room in the store of the backups"),
        "clock": (not lasts("clock"), "Setting the clock, which dates the backups,"),
        "whole": (not lasts("sqlite", "base", "fill", "emptied", "filter"), "A part of the off-site backup"),
    }
    for name, (is_good, what) in notes.items():
        # The first backup may take hours.
        words = [f"{UNIT}:{name}", "180" if is_good else "14400", what, "See why: relais status"]
        succeeds(f"{PROGRAMS}/due", *([] if is_good else ["begin"]), *words)
    turn["told"] = time.monotonic()


# ---- The commands. The head of this program describes them. ----
def now():
    # The program save-docker then does not wait for its next turn.
    os.environ["RELAIS_BY_HAND"] = "yes"
    prepare_store()
    for engine in ENGINES:
        # The copy of PostgreSQL's log may just have started.
        for _ in range(15):
            with suppress(Refused):
                engine.refuse_unless_logging()
                break
            time.sleep(1)
        check_base_in_store(engine)
        send_base(engine, lambda: era_by_hand("log"))
        send_log(engine, era_by_hand("log"))
    # The other node sends the files meanwhile.
    if state().get("role") != "waits" or "behind" not in state().get("troubles", {}):
        send_files(era_by_hand("all"))
    print(json.dumps({"store": STORE["name"], **state().get("files", {})}))


ENGINES = engines_of(SETTINGS, {"mariadb": MariaDB, "postgresql": PostgreSQL})
COMMANDS = {
    **{"run": run_forever, "connect": connect, "now": now, "list": list_moments},
    **{"start": start, "test": test, "clean": clean, "restic": restic_by_hand},
}


def main(command="", *words):
    if command not in COMMANDS:
        sys.exit(f"Usage: offsite {'|'.join(COMMANDS)}")
    os.umask(0o077)
    os.makedirs(HOME, 0o700, exist_ok=True)
    os.environ.update(read_json(f"{ETC}/s3.json", {}))
    # So that a second server is ended.
    for each in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(each, lambda *_: sys.exit(143))
    try:
        COMMANDS[command](*words)
    except FAILURES as why:
        sys.exit(str(why))


if __name__ == "__main__":
    main(*sys.argv[1:])
