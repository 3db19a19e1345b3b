# ---- Cleaning the store up ----
def needless(log, everything, keep_days):
    """Returns the ids to forget in "log" and in "all". Both lists have the oldest snapshot first."""
    stays = staying(of_kind("files", everything), keep_days)
    last_full = {name for each in stays for name in each.get("keeps", "").split("+")}
    stays += [each for each in everything if each["id"][:8] in last_full]
    for suffix in ("", "-mariadb", "-postgresql"):
        logs, bases = staying(of_kind(f"log{suffix}", log), keep_days), of_kind(f"base{suffix}", everything)
        # A base is sent before the first log that names it.
        newest = {}
        for each in sorted(bases, key=lambda each: each["at"]):
            newest.setdefault(each["node"], {})[each["base"]] = True
        needed = {each["base"] for each in logs} | {name for names in newest.values() for name in list(names)[-2:]}
        stays += [*logs, *(each for each in bases if each["base"] in needed)]
    ids = {each["id"] for each in stays}
    return [[each["id"] for each in found if each["id"] not in ids] for found in (log, everything)]


def staying(found, keep_days):
    """The last of each hour and base, for as many days as have snapshots: a clock that jumps costs one day at most."""
    days = list(dict.fromkeys(each["at"] // 86400 for each in reversed(found) if each["era"] > 0))[: keep_days + 1]
    last = {}
    for each in found:
        if each["era"] == 0:
            last[each["node"]] = each
        elif each["at"] // 86400 in days:
            last[each["at"] // 3600, each["node"], each.get("base")] = each
    # The parents of the next ones, and what a restore may be reading.
    return [*last.values(), *found[-10:]]


def clean():
    """Every hour. To free the room of files and bases reads all their folders, so that is done once a day."""
    try:
        of_log, of_all = needless(snapshots("log"), snapshots("all"), SETTINGS["keepDays"])
        prunes = abs(time.time() - state().get("prunedAt", 0)) > 86400 or "room" in state().get("troubles", {})
        for repository, ids in (("log", of_log), ("all", of_all)):
            with alone(repository):
                remove_locks(repository)
                if ids:
                    forget(repository, ids, prunes or repository == "log")
        if prunes and of_all:
            note(prunedAt=int(time.time()))
        note_trouble("clean", None)
    except FAILURES as why:
        note_trouble("clean", f"Old backups are not deleted from the store: {why}")
        raise


def forget(repository, ids, prunes):
    if STORE["kind"] == "arbiter":
        # The key of a node can't delete. The arbiter decides by its own clock, and has the password only for that.
        text = "".join(f"{line}\n" for line in (read_text(f"{ETC}/password").strip(), *ids))
        words = [*ssh(), "prune" if prunes else "forget", repository]
        done = subprocess.run(words, input=text, capture_output=True, text=True, errors="replace", timeout=6 * 3600)
        if done.returncode != 0:
            raise Refused(explain(done.stderr.splitlines(), repository))
        return
    for at in range(0, len(ids), 500):
        restic(repository, "forget", "--quiet", *ids[at : at + 500])
    if prunes:
        restic(repository, "prune", "--quiet")


def remove_locks(repository, gone=()):
    """restic removes those of ended processes here, and those older than 30 minutes.
    Without waiting for that, those of nodes that have left the cluster go, unless one of them was deleting.
    """
    ids = restic(repository, "list", "locks", reads=True, limit=120).split()
    if not ids:
        return
    locks = []
    for each in ids if gone else []:
        # That of a run under way may have ended by now.
        with suppress(Refused):
            locks.append(json.loads(restic(repository, "cat", "lock", each, reads=True, limit=30)))
    is_left = len(locks) == len(ids) and all(lock["hostname"] in gone and not lock["exclusive"] for lock in locks)
    # A full arbiter refuses that, and removes old locks itself when it cleans up.
    with suppress(Refused):
        restic(repository, "unlock", *(["--remove-all"] if is_left else []), limit=120)


def look_at_store():
    """Notes its room, and compares the clocks. S3 tells neither."""
    room = None
    if STORE["kind"] == "arbiter":
        room = json.loads(run(*ssh(), "room", limit=120))
        ahead = round((time.time() - room.pop("now")) / 60)
        why = f"The clock is {abs(ahead)} minutes {'ahead of' if ahead > 0 else 'behind'} that of the arbiter."
        note_trouble("clock", why if abs(ahead) >= 5 else None)
    elif STORE["kind"] == "sftp":
        with suppress(*FAILURES, TypeError):
            words = ["sftp", "-b", "-", "-D", " ".join([*ssh(), "-s", "sftp"])]
            printed = run(*words, input=f"df {STORE['path']}\n", limit=120)
            room = {"free": 1024 * int(re.search(r"^\s*\d+\s+\d+\s+(\d+)", printed, re.M)[1])}
    note(room=room)
    if room is not None:
        needed = 2 * SPARE + sum((own_chain(each) or {}).get("about", {}).get("bytes", 0) for each in ENGINES)
        why = f"The store is nearly full: it has {room['free'] / 1e9:.1f} GB free."
        note_trouble("room", why if room["free"] < needed else None)
