# ---- The command find ----
def find(order):
    everything, log = all_snapshots()
    files = offsite.sent_files(everything)
    site, passed, begun = files[-1]["site"], [], state()
    # Once the new nodes run, they send newer snapshots themselves.
    begun = begun if begun["done"] and begun["files"]["site"] == site else {"done": []}
    at = offsite.read_time(order["to"]) if order.get("to") else (begun.get("database") or {}).get("to")
    files = [each for each in newest_first(files) if each["site"] == site]
    oldest = min(each["at"] for each in files)
    if at is not None and oldest > at:
        raise Refused(f"The store has nothing of {time_text(at)}. Its files begin at {time_text(oldest)}.")
    wanted = [each for each in files if at is None or each["at"] <= at]
    # While the real site runs, it deletes snapshots that later ones of the same hour replace.
    if begun["done"] and (not is_rehearsal() or any(each["id"] == begun["files"]["id"] for each in files)):
        wanted = [begun["files"]]
    chosen = first_usable(wanted, open_files, passed)
    databases = {"database": None}
    for engine in old_engines():
        logs = [each for each in newest_first(of_kind(engine.log, log)) if each["site"] == site]
        is_back, key = order["hasDatabase"] and begun["done"], key_of(engine)
        databases[key] = begun[key] if is_back else find_database(engine, logs, at, everything, passed)
    return {
        **{"files": {**chosen, "time": time_text(chosen["at"])}, **databases, "passed": passed},
        **{"about": about(), "file": offsite.file_in_force(OLD), "ownFiles": own_files(order["ownFiles"])},
        "newest": last_of([everything, log]),
    }


def own_files(patterns: list[str]) -> dict[str, str]:
    """Returns the texts of the admin's files by their positions."""
    found = (path for pattern in patterns for path in sorted(glob.glob(glob.escape(OLD) + pattern)))
    return {position: text for path in found for position, text in read_json(path, {}).items()}


def open_files(snapshot):
    fetch_old(snapshot["id"])
    offsite.check_about(about())
    return snapshot


def old_engines() -> list[offsite.Engine]:
    return offsite.engines_of(about()["settings"], ENGINES)


def key_of(engine: offsite.Engine) -> str:
    """That of its snapshot in the answer of find, and in the state."""
    return "secondDatabase" if engine.suffix else "database"


def find_database(engine, logs, at, everything, passed):
    # A second database may be younger than its own first backup. That must not prevent the restore of all else.
    if engine.suffix and not logs:
        return None
    if not logs:
        raise Refused("The store has no backup of the database: its machines never finished their first one.")
    wanted = [each for each in logs if at is None or each["since"] <= at <= each["at"]]
    if not wanted:
        near = "; ".join(f"from {time_text(first)} to {time_text(last)}" for first, last in offsite.spans(logs)[-5:])
        raise Refused(f"The store does not have the database of {time_text(at)}. It has every moment {near}.")
    there = [each["id"] for each in everything]
    # Where a base is lost, all logs that follow it are useless.
    bases = {each["base"] for each in of_kind(engine.base, everything)}
    if wanted[0]["base"] not in bases:
        passed.append({"kind": "log", "time": time_text(wanted[0]["at"]), "why": "Its nightly backup is not there."})

    def open_log(snapshot):
        chain = opened_log(engine, snapshot)[0]
        if not all(any(each.startswith(part) for each in there) for part in chain["parts"].values()):
            raise Refused("A part of its nightly backup is not there.")
        moment = {"to": at, "at": at or snapshot["at"], "time": time_text(at or snapshot["at"])}
        return {**moment, "id": snapshot["id"], "bytes": chain["about"]["dataBytes"]}

    return first_usable([each for each in wanted if each["base"] in bases] or wanted[:1], open_log, passed)


def opened_log(engine, snapshot):
    """The log of the chosen snapshot, as open_source has fetched it."""
    offsite.FETCHED, note = f"{HOME}/{engine.log}", f"{HOME}/opened{engine.suffix}.json"
    known = read_json(note, {})
    if known.get("id") != snapshot["id"] or not all(map(os.path.exists, known["opened"][1])):
        write_json(note, {})
        opened = offsite.open_source(engine, snapshot)
        save_to_disk(offsite.FETCHED)
        write_json(note, {"id": snapshot["id"], "opened": opened})
    return read_json(note)["opened"]


def newest(_):
    return last_of(all_snapshots())


def all_snapshots():
    with ThreadPoolExecutor() as pool:
        return list(pool.map(offsite.snapshots, ("all", "log")))


def last_of(lists):
    return [each[-1]["id"] for each in lists if each]


def unlock(_):
    for repository in offsite.REPOSITORIES:
        with suppress(Refused):
            restic(repository, "unlock", "--remove-all", limit=120)


# ---- The command inspect ----
def inspect(order):
    folders = [each["path"] for each in order["folders"] if not is_done(f"room {each['path']}") and is_own(each)]
    engines = [] if is_done("settings") else offsite.engines_of(order, ENGINES)
    with ThreadPoolExecutor(32) as pool:
        answering = [each[0] for each, does in zip(order["old"], pool.map(answers, order["old"])) if does]
    return {
        "filled": [path for path in folders if has_files(path, live_folders())],
        # Later they are those of the backup, or a copy of them.
        "databases": [place for engine in engines for place in engine.places_with_data()],
        "answering": sorted(set(answering)),
        # The largest: the data may have a disk of their own.
        "free": max(offsite.free_bytes(path) for path in ["/", *order["places"], *folders] if os.path.exists(path)),
    }


def is_own(folder):
    """Packages and the images of providers fill the others themselves."""
    return folder["kind"] != "if there" and folder["path"] != "/usr/local" or folder["path"] == "/srv/relais"


def has_files(path, spared):
    """Except for the pages that Debian's web servers come with."""
    if is_folder(path):
        names = [] if os.path.realpath(path) in spared else names_in(path)
        return any(has_files(f"{path}/{name}", spared) for name in names)
    if re.fullmatch(r"/var/www/html/index(\.nginx-debian)?\.html", path):
        return not re.search("Debian Default Page|Welcome to nginx", read_text(path))
    return bool(names_in(path)) if os.path.isdir(path) else os.path.lexists(path)


def answers(place):
    """A machine that refuses is there, too."""
    try:
        socket.create_connection(tuple(place), 3).close()
    except OSError as error:
        return isinstance(error, ConnectionRefusedError)
    return True


def begin(order):
    write_json(STATE, {**order, "done": state()["done"]})
    fetch_old(order["files"]["id"])
