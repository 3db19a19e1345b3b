# ---- A base with the log that follows it: a chain ----
class Engine:
    """A database server of this machine. A second one has its name after those of its files, jobs and snapshots."""

    name = ""

    def __init__(self, is_second: bool = False) -> None:
        self.suffix = f"-{self.name}" if is_second else ""
        self.log, self.base = f"log{self.suffix}", f"base{self.suffix}"
        # This node's chain in the store: about (of the base), position (in the log), parts (file of the base: id).
        self.chain_file = f"{HOME}/chain{self.suffix}.json"
        # The same with the files of the log. It is in each snapshot of the log.
        self.sent_file = f"{HOME}/sent/chain{self.suffix}.json"
        self.backups_program = f"{PROGRAMS}/backups{self.suffix}"
        self.backups_folder = SETTINGS.get("backupsFolder", "") + self.suffix.replace("-", "/")


def engines_of(settings: dict, kinds: dict[str, type[Engine]]) -> list[Engine]:
    names = (settings.get("engine"), settings.get("secondEngine"))
    return [kinds[name](is_second=at > 0) for at, name in enumerate(names) if name in kinds]


class Broken(Refused):
    """The log does not continue a base. Only a new base helps."""


def bases(engine):
    """Those on this node with a place in the log, the newest first."""
    found = []
    for backup in json.loads(run(engine.backups_program, "state", limit=60))["backups"]:
        folder = f"{engine.backups_folder}/{backup['name']}"
        position = engine.position(folder) if backup["isGood"] and backup.get("engine") == engine.name else None
        if position is not None and position not in state().get(f"unlogged{engine.suffix}", []):
            found.append({"about": backup, "position": position, "folder": folder})
    return sorted(found, key=lambda each: engine.order(each["position"]), reverse=True)


def is_continued(engine, chain):
    with suppress(Broken):
        return chain is not None and bool(engine.log_files(chain["position"]))
    return False


def begins_at(chain):
    """The earliest moment that it can bring back."""
    return chain["about"]["at"] + chain["about"]["seconds"] + 1


def base_name(chain):
    return f"{chain['node']}/{chain['about']['name']}"


def own_chain(engine):
    chain = read_json(engine.chain_file)
    return chain if chain and chain["store"] == STORE["name"] else None


def forget_chains(engine):
    """For a time in which the log was off: it has a hole that its files do not show."""
    with suppress(FileNotFoundError):
        os.remove(engine.chain_file)
        sync(HOME)
    with suppress(*FAILURES):
        key = f"unlogged{engine.suffix}"
        note(**{key: [*state().get(key, [])[-50:], *(each["position"] for each in bases(engine))]})


def send_base(engine, era=lambda: 0):
    """Sends the newest one unless the store has it, and makes one if none fits the log."""
    with alone(engine.base):
        engine.refuse_unless_logging()
        newest = newest_base(engine)
        if newest is None or engine.has_crashed(newest["position"]):
            run(engine.backups_program, "now")
            newest = newest_base(engine)
        if newest is None:
            raise Refused("The log of the database does not continue its newest backup.")
        old = own_chain(engine)
        if old is not None and old["position"] == newest["position"]:
            return
        chain = {"format": 1, "engine": engine.name, "node": SETTINGS["node"], "store": STORE["name"], **newest}
        paths = sorted(glob.glob(f"{glob.escape(chain.pop('folder'))}/*.zst"))
        chain["parts"] = {os.path.basename(path)[: -len(".zst")]: send_part(engine, chain, path) for path in paths}
        # The old chain has to reach the beginning of the new one, also if nothing was written since its last snapshot.
        if is_continued(engine, old) and era() > 0:
            send_log(engine, era())
        with alone("log"):
            write_json(engine.chain_file, chain)
            engine.purge(chain["position"])


def newest_base(engine):
    found = bases(engine)
    engine.await_log()
    return next((each for each in found if is_continued(engine, each)), None)


def send_part(engine, chain, path):
    """Unpacked: two compressed backups have nothing in common, and restic compresses what is new."""
    with subprocess.Popen(["zstd", "-q", "-dc", path], stdout=subprocess.PIPE) as unpacking:
        tags = {"kind": engine.base, "base": base_name(chain), "at": chain["about"]["at"]}
        name = os.path.basename(path)[: -len(".zst")]
        summary = back_up("all", tags, "--force", "--stdin", "--stdin-filename", name, stdin=unpacking.stdout)
    if unpacking.returncode != 0:
        raise Refused(f"{path} is damaged. Make a new backup: relais backup now")
    return summary["snapshot_id"]


def check_base_in_store(engine):
    """The store may have been emptied, or have lost its last files with its power."""
    chain = own_chain(engine)
    ids = restic("all", "list", "snapshots", reads=True, limit=900).split() if chain else []
    if chain and not all(any(each.startswith(part) for each in ids) for part in chain["parts"].values()):
        with alone("log"):
            if own_chain(engine) == chain:
                os.remove(engine.chain_file)


def refuse_old_log(engine: Engine) -> None:
    """For a node that begins to send. Its chain may be as old as the snapshot from which the machine was restored."""
    engine.refuse_unless_logging()
    chain = own_chain(engine)
    if not is_continued(engine, chain) or engine.has_crashed(chain["position"]):
        raise Broken("The store has no backup from this node that its log continues.")
    engine.await_log()
    check_base_in_store(engine)
    if own_chain(engine) is None:
        raise Broken("The store no longer has this node's backup of the database.")


def look_at_log(engine):
    """Returns this node's chain, the files of its log, and a digest that changes with them."""
    chain = own_chain(engine)
    if chain is None:
        raise Broken("The store has no backup of the database from this node yet.")
    files = engine.log_files(chain["position"])
    last = os.stat(files[-1])
    return chain, files, f"{base_name(chain)} {files[-1]} {last.st_size} {last.st_mtime_ns}"


def send_log(engine, era):
    """Era 0 is for a node whose turn it is not: it sends now and then, so that it has little to catch up on."""
    with alone("log"):
        at = int(time.time())
        chain, files, digest = look_at_log(engine)
        engine.describe_tables()
        write_json(engine.sent_file, {**chain, "files": files})
        tags = {"kind": engine.log, "at": at, "era": era, "base": base_name(chain), "since": begins_at(chain)}
        made = back_up_changes("log", tags, "--", engine.sent_file, *engine.paths_to_send(files), limit=6 * 3600)
        if era > 0:
            note(**{engine.log: {"at": at, "digest": digest}})
        return made


def keep_room(engine):
    """While the store is away the log grows. The site is worth more than its backups."""
    if free_bytes(engine.log_folder()) > 2 * SPARE:
        return
    with alone("log"):
        newest = next((each for each in bases(engine) if is_continued(engine, each)), None)
        if newest is not None:
            engine.purge(newest["position"])
        if free_bytes(engine.log_folder()) < SPARE:
            engine.purge(None)
            raise Refused(f"The disk of {engine.log_folder()} is nearly full, so the log was deleted there.")


def database_state(engine):
    """Returns standby or serving, unless this node may lack entries."""
    role = run(engine.backups_program, "role", limit=30).strip()
    if role not in ("standby", "serving"):
        raise Refused(f"The database is not ready ({role}).")
    return role
