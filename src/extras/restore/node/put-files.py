# ---- Accounts: their numbers differ between machines, so names count ----
def old_entries(name):
    """Lines of passwd(5) or group(5) by their numbers. The first name of a number counts, as for ls(1)."""
    lines = [line.split(":") for line in old_text(f"/etc/{name}").splitlines()]
    return {int(fields[2]): fields for fields in reversed(lines) if len(fields) > 3 and not is_of_stack(fields)}


def is_of_stack(fields: list[str]) -> bool:
    """The apply makes these again, with the number that their containers have."""
    return fields[0].startswith("compose-")


def is_known(look_up, key):
    with suppress(KeyError):
        return bool(look_up(key))
    return False


def make_accounts(names):
    """Those that own files, and those that run programs. Nobody can log in to them yet."""
    users, groups = old_entries("passwd"), old_entries("group")
    owners = about()["owners"]
    wanted = [each for uid, each in users.items() if each[0] in names or any(uid == owner for owner, _ in owners)]
    wanted = [each for each in wanted if not is_known(pwd.getpwnam, each[0])]
    for gid in sorted({*(gid for _, gid in owners), *(int(each[3]) for each in wanted)} & set(groups)):
        if not is_known(grp.getgrnam, groups[gid][0]):
            number = [] if is_known(grp.getgrgid, gid) else [f"--gid={gid}"]
            run("groupadd", *(["--system"] if gid < 1000 else []), *number, "--", groups[gid][0])
    for name, _, uid, gid, comment, home, shell in wanted:
        number = [] if is_known(pwd.getpwuid, int(uid)) else [f"--uid={uid}"]
        kind = ["--system"] if int(uid) < 1000 else ["--create-home"]
        more = [each[0] for each in groups.values() if name in each[3].split(",") and is_known(grp.getgrnam, each[0])]
        words = [f"--gid={groups[int(gid)][0]}", f"--groups={','.join(more)}", f"--comment={comment}"]
        run("useradd", *kind, *number, *words, f"--home-dir={home}", f"--shell={shell}", "--", name)


def new_numbers():
    """For users and for groups: old number → new one."""
    kinds = (("passwd", pwd.getpwnam), ("group", grp.getgrnam))
    return [
        {number: look_up(each[0])[2] for number, each in old_entries(name).items() if is_known(look_up, each[0])}
        for name, look_up in kinds
    ]


def is_volume(path: str) -> bool:
    """Containers know their files by number."""
    return f"{path}/".startswith(folders_of_docker()) or path.startswith(f"{ROOT}/srv/volumes/")


@functools.cache
def folders_of_docker() -> tuple[str, ...]:
    noted = json.loads(old_text("/var/lib/relais/docker.json") or "{}")
    return tuple(f"{ROOT}{each}/" for each in noted.get("byNumber", []))


def give_to_owners(top, numbers, is_wanted=None):
    uids, gids = numbers
    for path in filter(is_wanted, paths_in(top)):
        found = os.lstat(path)
        owner = (uids.get(found.st_uid, found.st_uid), gids.get(found.st_gid, found.st_gid))
        if owner != (found.st_uid, found.st_gid):
            os.lchown(path, *owner)
            # Another owner takes the set-id bits away.
            if found.st_mode & 0o6000:
                os.chmod(path, stat.S_IMODE(found.st_mode))
        # An ACL has numbers of users (2) and groups (8), too: linux/posix_acl_xattr.h
        for name, acl in acls_of(path).items():
            entries = struct.iter_unpack("<HHI", acl[4:])
            new = sorted((tag, {2: uids, 8: gids}.get(tag, {}).get(who, who), may) for tag, may, who in entries)
            os.setxattr(path, name, acl[:4] + b"".join(struct.pack("<HHI", tag, may, who) for tag, who, may in new))


def paths_in(top):
    yield top
    for folder, folders, files in os.walk(top) if is_folder(top) else []:
        yield from (f"{folder}/{name}" for name in (*folders, *files))


# ---- The command settings ----
def settings(order):
    if not is_done("settings"):
        make_accounts([*order["users"], *users_of_units(order["keep"])])
        for path in order["keep"]:
            copy_old(path)
        # An old machine that starts again can't send any more, once a new one has.
        # A rehearsal does not get the name of the site, so the store refuses it even if it is told to send.
        if not is_rehearsal():
            count = 1 + max(each["restores"] for each in offsite.snapshots("all"))
            write_text(offsite.SITE_FILE, f"{offsite.site()}\n{count}\n")
        for engine in old_engines():
            engine.take_settings(order["addresses"])
        for path in recorded("bound"):
            rebind(path, order)
        run("systemctl", "daemon-reload")
        note_done("settings")


def users_of_units(paths):
    units = (each for path in paths if path.startswith("/etc/systemd/") for each in paths_in(OLD + path))
    return re.findall(r"^User=(\S+)", "\n".join(map(read_text, filter(os.path.isfile, units))), re.M)


def copy_old(path, change=None):
    """A file or a folder of the old machine, if it had that."""
    if not os.path.lexists(OLD + path):
        return
    make_folder(os.path.dirname(path))
    copy = f"{os.path.dirname(path)}/.relais-restore"
    run("rm", "-rf", "--", copy)
    run("cp", "-aT", "--", OLD + path, copy)
    give_to_owners(copy, new_numbers())
    if change is not None and not os.path.islink(copy) and change(read_text(copy)) != read_text(copy):
        write_text(copy, change(read_text(copy)))
    if os.path.lexists(path):
        set_aside(path)
    os.rename(copy, path)


def write_text(path, text):
    """Owner and mode stay."""
    with open(path, "w") as file:
        file.write(text)


# ---- The command files ----
def files(order):
    folders = about()["settings"]["folders"]
    places = about().get("places", {})
    real = {each["path"]: places.get(each["path"], each["path"]) for each in folders}
    is_inside = lambda path, top: path.startswith(f"{top}/") and real[path] == real[top] + path[len(top) :]
    copied = [each["path"] for each in folders if each["kind"] == "copied"]
    for folder in folders:
        path = folder["path"]
        is_valkey = path in VALKEY
        # The other nodes get Valkey's data and copied SQLite databases from the first one, as in any first apply.
        if any(is_inside(path, top) for top in real) or is_valkey and not order["isFirst"] or is_done(f"files {path}"):
            continue
        if is_valkey:
            succeeds("systemctl", "stop", VALKEY[path])
        inner = [each for each in real if is_inside(each, path)]
        put_folder(folder, real[path], inner, [] if order["isFirst"] else copied)


VALKEY = {"/var/lib/valkey": "valkey-server.service", "/var/lib/redis": "redis-server.service"}


def put_folder(folder, real, inner, without_databases):
    """It is fetched into its place, which may be a disk of its own, under a hidden name."""
    path = folder["path"]
    stage = f"{path}/.relais-restore"
    if not is_done(f"room {path}"):
        say(f"fetches {path}")
        was_there = os.path.isdir(path)
        make_folder(path)
        shutil.rmtree(stage, ignore_errors=True)
        os.mkdir(stage, 0o700)
        fetch_folder(state()["files"]["id"], real, stage)
        for place, snapshot in about().get("emptied", {}).items():
            if f"{place}/".startswith(f"{real}/"):
                fetch_last_full(place, snapshot, stage)
        # Snapshots of earlier versions have the live files of the database.
        live = live_folders()
        for place in live:
            shutil.rmtree(stage + place, ignore_errors=True)
        if real in about()["sqlite"]:
            put_sqlite(about()["sqlite"][real], stage + real, path)
        if os.path.isfile(stage + real):
            give_to_owners(stage + real, new_numbers())
            run("mv", "-T", "--", stage + real, waiting_file(path))
            shutil.rmtree(stage)
            os.rmdir(path)
            note_done(f"room {path}", os.path.dirname(path))
            return put_file(path)
        if not os.path.isdir(stage + real):
            shutil.rmtree(stage)
            if not was_there:
                os.rmdir(path)
            return note_done(f"files {path}")
        for place, entry in about()["sqlite"].items():
            is_left_out = any(f"{path}{place[len(real):]}".startswith(f"{each}/") for each in without_databases)
            if place.startswith(f"{real}/") and not is_left_out:
                put_sqlite(entry, stage + place, place)
        give_to_owners(stage + real, new_numbers(), lambda each: not is_volume(path + each[len(stage + real) :]))
        if path == "/usr/local":
            make_room_for(stage + real, path)
        else:
            make_room(path, live)
        for each in (*inner, path):
            note_done(f"room {each}", path)
    if os.path.isfile(waiting_file(path)) or os.path.isfile(path):
        return put_file(path)
    move_into(stage + real, path)
    # The marks of a site's versions have to be younger than their files, or these count as changed by hand.
    marks = glob.glob("/srv/relais/*/versions/*.complete") if path == "/srv/relais" else []
    for mark in sorted(marks, key=os.path.getmtime):
        time.sleep(0.02)
        os.utime(mark)
    note_done(f"files {path}", path)
    shutil.rmtree(stage)


def fetch_folder(snapshot: str, real: str, stage: str) -> None:
    restic("all", "restore", snapshot, "--target", stage, f"--include={offsite.escape(real)}", reads=True)


def fetch_last_full(place: str, snapshot: str, stage: str) -> None:
    say(f"fetches {place} from the last backup in which it had files")
    fetch_folder(snapshot, place, stage)
    for path, entry in json.loads(restic("all", "dump", snapshot, offsite.ABOUT, reads=True))["sqlite"].items():
        if path.startswith(f"{place}/") and not os.path.exists(stage + path):
            put_sqlite({**entry, "snapshot": snapshot}, stage + path, path)


def live_folders() -> list[str]:
    """Where the database server has its data here, once it has its settings."""
    places = [engine.place() for engine in old_engines()] if is_done("settings") else []
    spaces = [each for place in places for each in glob.glob(f"{glob.escape(place)}/pg_tblspc/*/PG_*")]
    return [*places, *(f"{place}.relais-restore" for place in places), *map(os.path.realpath, spaces)]


def waiting_file(path: str) -> str:
    """`also:` may name a single file. It waits next to its place, because it was fetched into a folder there."""
    return f"{os.path.dirname(path)}/.relais-restore-{os.path.basename(path)}"


def put_file(path: str) -> None:
    if os.path.isfile(waiting_file(path)):
        if os.path.lexists(path):
            set_aside(path)
        os.rename(waiting_file(path), path)
    note_done(f"files {path}", path)


def put_sqlite(entry, path, place):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    snapshot = entry.get("snapshot", state()["files"]["id"])
    words = offsite.restic_words("all", "dump", snapshot, entry["copy"], reads=True)
    offsite.pipe(words, ["dd", f"of={path}", "bs=1M", "conv=excl"])
    try:
        skip_numbers(path)
    except sqlite3.Error as why:
        say(f"{place} is back as it was, but SQLite can't use it: {why}")
    os.chown(path, entry["uid"], entry["gid"])
    os.chmod(path, entry["mode"])


def skip_numbers(path: str) -> None:
    """Only tables with AUTOINCREMENT promise that no number is given twice."""
    with closing(sqlite3.connect(path)) as database, database:
        if not database.execute("SELECT 1 FROM sqlite_master WHERE name = 'sqlite_sequence'").fetchall():
            return
        counters = database.execute("SELECT rowid, seq FROM sqlite_sequence WHERE typeof(seq) = 'integer'").fetchall()
        for row, last in counters:
            skipped = last + numbers_to_skip(last, 1 << 62)
            database.execute("UPDATE sqlite_sequence SET seq = ? WHERE rowid = ?", (skipped, row))


# ---- The command pack ----
def pack(order):
    """For each file a line of JSON, and its bytes. See site-content.pl for the folder of a site."""
    if not os.path.islink(order["link"]):
        sys.exit(0)
    site, name = os.path.dirname(order["link"]), os.path.basename(os.readlink(order["link"]))
    top = next((each for each in (f"{site}/versions/{name}", f"{site}/brought/{name}") if is_folder(each)), None)
    if top is None:
        raise Refused(f"{site} does not have the files that relais had copied there.")
    for path in paths_in(top):
        found = os.lstat(path)
        if stat.S_ISREG(found.st_mode) and path != f"{top}/.htversion":
            head = {"path": path[len(top) + 1 :], "bytes": found.st_size, "mode": found.st_mode, "at": found.st_mtime}
            sys.stdout.buffer.write(f"{json.dumps(head)}\n".encode())
            with open(path, "rb") as file:
                shutil.copyfileobj(file, sys.stdout.buffer)
    sys.stdout.buffer.flush()
    sys.exit(0)
