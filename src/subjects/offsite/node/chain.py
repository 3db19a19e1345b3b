# ---- A base with the log that follows it: a chain ----
# This node's chain in the store: about (of the base), position (in the log), parts (file of the base: snapshot).
CHAIN = f"{HOME}/chain.json"
# The same with the files of the log. It is in each snapshot of the log.
SENT = f"{HOME}/sent/chain.json"


class Broken(Refused):
    """The log does not continue a base. Only a new base helps."""


def bases():
    """Those on this node with a place in the log, the newest first."""
    found = []
    for backup in json.loads(run(f"{PROGRAMS}/backups", "state", limit=60))["backups"]:
        folder = f"{SETTINGS['backupsFolder']}/{backup['name']}"
        position = ENGINE.position(folder) if backup["isGood"] and backup.get("engine") == ENGINE.name else None
        if position is not None and position not in state().get("unlogged", []):
            found.append({"about": backup, "position": position, "folder": folder})
    return sorted(found, key=lambda each: ENGINE.order(each["position"]), reverse=True)


def is_continued(chain):
    with suppress(Broken):
        return chain is not None and bool(ENGINE.log_files(chain["position"]))
    return False


def begins_at(chain):
    """The earliest moment that it can bring back."""
    return chain["about"]["at"] + chain["about"]["seconds"] + 1


def base_name(chain):
    return f"{chain['node']}/{chain['about']['name']}"


def own_chain():
    chain = read_json(CHAIN)
    return chain if chain and chain["store"] == STORE["name"] else None


def forget_chains():
    """For a time in which the log was off: it has a hole that its files do not show."""
    with suppress(FileNotFoundError):
        os.remove(CHAIN)
        sync(HOME)
    with suppress(*FAILURES):
        note(unlogged=[*state().get("unlogged", [])[-50:], *(each["position"] for each in bases())])


def send_base(era=lambda: 0):
    """Sends the newest one unless the store has it, and makes one if none fits the log."""
    with alone("base"):
        ENGINE.refuse_unless_logging()
        newest = newest_base()
        if newest is None or ENGINE.has_crashed(newest["position"]):
            run(f"{PROGRAMS}/backups", "now")
            newest = newest_base()
        if newest is None:
            raise Refused("The log of the database does not continue its newest backup.")
        old = own_chain()
        if old is not None and old["position"] == newest["position"]:
            return
        chain = {"format": 1, "engine": ENGINE.name, "node": SETTINGS["node"], "store": STORE["name"], **newest}
        paths = sorted(glob.glob(f"{glob.escape(chain.pop('folder'))}/*.zst"))
        chain["parts"] = {os.path.basename(path)[: -len(".zst")]: send_part(chain, path) for path in paths}
        # The old chain has to reach the beginning of the new one, also if nothing was written since its last snapshot.
        if is_continued(old) and era() > 0:
            send_log(era())
        with alone("log"):
            write_json(CHAIN, chain)
            ENGINE.purge(chain["position"])


def newest_base():
    found = bases()
    ENGINE.await_log()
    return next(filter(is_continued, found), None)


def send_part(chain, path):
    """Unpacked: two compressed backups have nothing in common, and restic compresses what is new."""
    with subprocess.Popen(["zstd", "-q", "-dc", path], stdout=subprocess.PIPE) as unpacking:
        tags = {"kind": "base", "base": base_name(chain), "at": chain["about"]["at"]}
        name = os.path.basename(path)[: -len(".zst")]
        summary = back_up("all", tags, "--force", "--stdin", "--stdin-filename", name, stdin=unpacking.stdout)
    if unpacking.returncode != 0:
        raise Refused(f"{path} is damaged. Make a new backup: relais backup now")
    return summary["snapshot_id"]


def check_base_in_store():
    """The store may have been emptied, or have lost its last files with its power."""
    chain = own_chain()
    ids = restic("all", "list", "snapshots", reads=True, limit=900).split() if chain else []
    if chain and not all(any(each.startswith(part) for each in ids) for part in chain["parts"].values()):
        with alone("log"):
            if own_chain() == chain:
                os.remove(CHAIN)


def refuse_old_log() -> None:
    """For a node that begins to send. Its chain may be as old as the snapshot from which the machine was restored."""
    ENGINE.refuse_unless_logging()
    chain = own_chain()
    if not is_continued(chain) or ENGINE.has_crashed(chain["position"]):
        raise Broken("The store has no backup from this node that its log continues.")
    ENGINE.await_log()
    check_base_in_store()
    if own_chain() is None:
        raise Broken("The store no longer has this node's backup of the database.")


def look_at_log():
    """Returns this node's chain, the files of its log, and a digest that changes with them."""
    chain = own_chain()
    if chain is None:
        raise Broken("The store has no backup of the database from this node yet.")
    files = ENGINE.log_files(chain["position"])
    last = os.stat(files[-1])
    return chain, files, f"{base_name(chain)} {files[-1]} {last.st_size} {last.st_mtime_ns}"


def send_log(era):
    """Era 0 is for a node whose turn it is not: it sends now and then, so that it has little to catch up on."""
    with alone("log"):
        at = int(time.time())
        chain, files, digest = look_at_log()
        ENGINE.describe_tables()
        write_json(SENT, {**chain, "files": files})
        tags = {"kind": "log", "at": at, "era": era, "base": base_name(chain), "since": begins_at(chain)}
        made = back_up_changes("log", tags, "--", SENT, *ENGINE.paths_to_send(files), limit=6 * 3600)
        if era > 0:
            note(log={"at": at, "digest": digest})
        return made


def keep_room():
    """While the store is away the log grows. The site is worth more than its backups."""
    if free_bytes(ENGINE.log_folder()) > 2 * SPARE:
        return
    with alone("log"):
        newest = next(filter(is_continued, bases()), None)
        if newest is not None:
            ENGINE.purge(newest["position"])
        if free_bytes(ENGINE.log_folder()) < SPARE:
            ENGINE.purge(None)
            raise Refused(f"The disk of {ENGINE.log_folder()} is nearly full, so the log was deleted there.")


def database_state():
    """Returns standby or serving, unless this node may lack entries."""
    role = run(f"{PROGRAMS}/backups", "role", limit=30).strip()
    if role not in ("standby", "serving"):
        raise Refused(f"The database is not ready ({role}).")
    return role


class NoDatabase:
    name = None

    def forget_if_unlogged(self):
        pass
