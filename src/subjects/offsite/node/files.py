# ---- Files ----
# For a restore: what the machine was like, and where the copies of SQLite's databases belong.
ABOUT = f"{HOME}/about/about.json"
# A folder for each user, since a database is opened only by its owner.
SQLITE = f"{ROOT}/var/lib/relais-offsite-sqlite"
# They are sent with the others, but their changes are no reason to send.
QUIET = ("/etc", "/var/lib/relais", "/var/spool/cron")
NEVER = (f"{ETC}/password", f"{ETC}/key", f"{ETC}/s3.json", f"{ROOT}/var/lib/relais/history/*/snapshot", PROGRAMS)
OF_SYNCTHING = (".stfolder", ".stignore", ".syncthing.*.tmp")
# As restic 0.18 and 0.14 report it.
DELETED_MEANWHILE = r'no such file|"Err":2\b'
# For each path: inode and time when it was read, and whether it is a database.
was_read = {}


def look_at_files():
    """Returns a digest that changes with any file, the databases of SQLite, and the owners."""
    fill_folders()
    digest, databases, owners = hashlib.sha256(), {}, set()
    count = size = 0
    live, with_files = live_folders(), set()
    for folder in present_folders():
        for path, found in walk(folder["path"], [*excepted(folder), *map(escape, live)]):
            mark = (found.st_size, found.st_mtime_ns, found.st_mode, found.st_uid)
            owners.add((found.st_uid, found.st_gid))
            # A reader of a database makes and deletes these, and so changes the time of their folder.
            if path.endswith("-shm") or path.endswith("-wal") and found.st_size == 0:
                continue
            digest.update(os.fsencode(path) + repr(mark[2:] if stat.S_ISDIR(found.st_mode) else mark).encode())
            if stat.S_ISREG(found.st_mode):
                count, size = count + 1, size + found.st_size
                with_files.add(os.path.dirname(path))
                if is_database(path, found):
                    databases[path] = found
    for path in (f"{ROOT}/var/lib/relais/applied.json", *glob.glob(f"{ETC}/*")):
        with suppress(FileNotFoundError):
            digest.update(repr(os.stat(path).st_mtime_ns).encode())
    found = {"databases": databases, "owners": owners, "live": live, "withFiles": with_files}
    return {"digest": digest.hexdigest(), "count": count, "bytes": size, **found}


def live_folders() -> list[str]:
    """The data of the database server, wherever they are. Those of a server that has stopped are known from before."""
    programs = [{"mariadb": "mariadbd\n", "postgresql": "postgres\n"}[each.name] for each in ENGINES]
    folders = set(state().get("live", []))
    for process in glob.glob("/proc/[0-9]*") if programs else []:
        with suppress(OSError):
            # Both work in their data folder. That of a container is another one than its name says.
            if read_text(f"{process}/comm") in programs:
                folder = os.readlink(f"{process}/cwd")
                folders.update([folder] if os.path.samefile(f"{process}/cwd", folder) else [])
    folders = sorted(each for each in folders if stats(f"{each}/ibdata1") or stats(f"{each}/PG_VERSION"))
    note(live=folders)
    spaces = (link for each in folders for link in glob.glob(f"{glob.escape(each)}/pg_tblspc/*/PG_*"))
    # The program save-docker has a copy of these.
    has_docker = any(each["path"] == "/var/lib/relais-docker" for each in SETTINGS["folders"])
    of_docker = read_json(f"{ROOT}/var/lib/relais/docker.json", {}).get("live", []) if has_docker else []
    return [*folders, *map(os.path.realpath, [*spaces, *of_docker])]


def fill_folders() -> None:
    """A program that fails does not keep the other files from being sent."""
    failures = []
    for program in (each["filledBy"] for each in SETTINGS["folders"] if "filledBy" in each):
        try:
            with alone("fill"):
                run(program, limit=3600)
        except FAILURES as why:
            failures.append(str(why))
    note_trouble("fill", failures[0] if failures else None)


def present_folders():
    """An empty folder is not sent in the place of a disk that is not mounted."""
    folders = []
    for folder in SETTINGS["folders"]:
        path = folder["path"]
        if folder["kind"] == "copied" and not os.path.isdir(f"{path}/.stfolder"):
            raise Refused(f"{path} is empty or not mounted.")
        if folder["kind"] == "also" and not os.path.exists(path):
            raise Refused(f"{path} is not there.")
        if os.path.exists(path):
            folders.append({**folder, "path": os.path.realpath(path)})
    return folders


def excepted(folder):
    """Patterns as restic reads them. Other folders of the list are left to their own turn."""
    names = [*folder.get("except", []), *(OF_SYNCTHING if folder["kind"] == "copied" else [])]
    return [escape(folder["path"]) + (name if name.startswith("/") else f"/**/{name}").rstrip("/") for name in names]


def escape(path):
    return re.sub(r"([\\*?\[])", r"\\\1", path)


def matcher(patterns):
    signs = {"/**/": "/(?:.*/)?", "**": ".*", "*": "[^/]*", "?": "[^/]"}
    translate = lambda sign: signs.get(sign[0]) or re.escape(sign[0][-1])
    texts = [re.sub(r"/\*\*/|\*\*|\\.|.", translate, pattern) for pattern in patterns]
    return re.compile("|".join(texts) or "(?!)", re.DOTALL).fullmatch


def walk(top, patterns):
    is_excepted = matcher(patterns)
    own_turn = {os.path.realpath(each["path"]) for each in SETTINGS["folders"]} - {top}
    waiting = [top]
    while waiting:
        path = waiting.pop()
        # Programs delete files all the time. Any other error ends the run.
        with suppress(FileNotFoundError, NotADirectoryError):
            found = os.lstat(path)
            yield path, found
            if stat.S_ISDIR(found.st_mode):
                inside = (f"{path}/{name}" for name in sorted(os.listdir(path)))
                waiting.extend(each for each in inside if each not in own_turn and not is_excepted(each))


def is_database(path, found):
    """Looks at its content: sqlite.org/fileformat.html. Its size is a multiple of its pages."""
    if found.st_size == 0 or found.st_size % 512 != 0:
        return False
    if was_read.get(path, (None,))[0] != (found.st_ino, found.st_mtime_ns):
        with suppress(FileNotFoundError):
            file = os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
            try:
                was_read[path] = ((found.st_ino, found.st_mtime_ns), os.read(file, 16) == b"SQLite format 3\0")
            finally:
                os.close(file)
    return was_read.get(path, (None, False))[1]


def copy_databases(databases):
    """A file that is copied while a program writes it is corrupt. Returns the copies by path, and what failed."""
    before, copies, failures = read_json(ABOUT, {}).get("sqlite", {}), {}, []
    for path, found in databases.items():
        keeper = keeper_of(path)
        folder = f"{SQLITE}/{keeper.pw_uid if keeper else found.st_uid}"
        copy = f"{folder}/{hashlib.sha256(os.fsencode(path)).hexdigest()[:32]}.db"
        seen = [[each.st_size, each.st_mtime_ns] for each in (found, *stats(f"{path}-wal")) if each.st_size > 0]
        entry = {"copy": copy, "seen": seen, "uid": found.st_uid, "gid": found.st_gid, "mode": found.st_mode & 0o777}
        try:
            if before.get(path) != entry or not os.path.exists(copy):
                copy_database(path, found, copy)
            copies[path] = entry
        except FAILURES as why:
            failures.append(f"{path} can't be copied: {why}")
            copies.update({path: before[path]} if path in before else {})
    for old in set(glob.glob(f"{SQLITE}/*/*")) - {each["copy"] for each in copies.values()}:
        os.remove(old)
    return copies, failures


def stats(path):
    return [os.lstat(path)] if os.path.lexists(path) else []


def keeper_of(path: str) -> pwd.struct_passwd | None:
    """The user who copies a volume whose files have several owners. Only that one reaches them."""
    for file in glob.glob(f"{ROOT}/etc/relais/files/*.owners"):
        with suppress(FileNotFoundError, KeyError):
            if path.startswith(f"{os.path.realpath(read_text(file).strip())}/"):
                return pwd.getpwnam(os.path.basename(file).removesuffix(".owners"))
    return None


def copy_database(path, found, copy):
    keeper = keeper_of(path)
    os.makedirs(os.path.dirname(copy), 0o700, exist_ok=True)
    os.chmod(SQLITE, 0o711)
    os.chown(os.path.dirname(copy), *((keeper.pw_uid, keeper.pw_gid) if keeper else (found.st_uid, -1)))
    if free_bytes(SQLITE) < found.st_size + SPARE:
        raise Refused(f"{SQLITE} has no room for a copy.")
    owner = ["setpriv", f"--reuid={found.st_uid}", f"--regid={found.st_gid}", "--clear-groups"]
    as_owner = [f"{PROGRAMS}/as-owner", keeper.pw_name] if keeper else owner if os.getuid() == 0 else []
    run(*as_owner, f"{PROGRAMS}/offsite-sqlite", "take", path, "", f"{copy}.new", limit=3600)
    # about.json says next that this copy is up to date.
    sync(f"{copy}.new")
    os.replace(f"{copy}.new", copy)
    sync(os.path.dirname(copy))


def send_files(era, seen=None):
    with alone("all"):
        at = int(time.time())
        seen = seen or look_at_files()
        copies, failures = copy_databases(seen["databases"])
        last_id, last = last_sent(era)
        places = filled_and_emptied(seen["withFiles"], last_id, last)
        for place in places["emptied"].keys() - last.get("emptied", {}).keys():
            places["emptied"][place] = fullest_snapshot(place) or places["emptied"][place]
        write_json(ABOUT, {**describe_machine(seen, copies), **places})
        folders = present_folders()
        # Where there is no copy, the file itself is better than nothing.
        live = [escape(path) + ending for path in copies for ending in ("", "-wal", "-shm", "-journal")]
        live += map(escape, seen["live"])
        left_out = [*NEVER, *live, *(pattern for folder in folders for pattern in excepted(folder))]
        paths = [*(each["path"] for each in folders), *(ROOT + each for each in QUIET), SQLITE, os.path.dirname(ABOUT)]
        # With the numbers of inodes, a node would read every file again that another node has sent.
        words = ["--ignore-inode", *(f"--exclude={each}" for each in left_out), "--", *filter(os.path.exists, paths)]
        keeps = "+".join(sorted(set(places["emptied"].values())))
        tags = {"kind": "files", "at": at, "era": era, **({"keeps": keeps} if keeps else {})}
        made = back_up_changes("all", tags, *words, forgives=DELETED_MEANWHILE)
        note(files={"at": at, "digest": seen["digest"], "count": seen["count"], "bytes": seen["bytes"]})
        note(places={"era": era, "id": made, **places})
        emptied = f"{', '.join(places['emptied'])} had files, and is empty now."
        note_trouble("emptied", emptied if keeps else None)
        note_trouble("sqlite", failures[0] if failures else None)
        return made


def last_sent(era: int) -> tuple[str, dict]:
    """The id of the newest snapshot of the files, and what it says of its places. Another node may have sent it."""
    known = state().get("places", {})
    if era > 0 and known.get("era") == era:
        return known["id"], known
    for last in [each for each in of_kind("files", snapshots("all")) if each["era"] > 0][-1:]:
        # A damaged snapshot must not prevent the next one.
        with suppress(Refused, ValueError):
            return last["id"], json.loads(restic("all", "dump", last["id"], ABOUT, reads=True))
    return "", {}


def filled_and_emptied(with_files: set[str], last_id: str, last: dict) -> dict:
    """The admin's folders and the disks in them. One that has lost its files names the last snapshot that has them."""
    own = [each["path"] for each in SETTINGS["folders"] if each["kind"] == "also" or not SETTINGS["addresses"]]
    tops = [os.path.realpath(path) for path in own if path != "/var/lib/php/sessions"]
    is_in = lambda path, top: f"{path}/".startswith(f"{top}/")
    before = {**dict.fromkeys(last.get("filled", []), last_id[:8]), **last.get("emptied", {})}
    disks = re.findall(r"^\S+ (/\S+)", read_text("/proc/mounts"), re.M)
    places = sorted(place for place in {*tops, *disks, *before} if any(is_in(place, top) for top in tops))
    filled = [place for place in places if os.path.isfile(place) or any(is_in(each, place) for each in with_files)]
    emptied = {place: before[place] for place in places if place in before and place not in filled}
    return {"filled": filled, "emptied": emptied}


def fullest_snapshot(place: str) -> str:
    """Among the last ones: the folder may have been emptied while restic read it. Empty if none has a file there."""
    best, most = "", 0
    for each in reversed([each for each in of_kind("files", snapshots("all")) if each["era"] > 0][-3:]):
        # A damaged snapshot must not prevent the next one.
        with suppress(Refused):
            count = restic("all", "ls", "--json", "--recursive", each["id"], place, reads=True).count('"type":"file"')
            best, most = (each["id"][:8], count) if count > most else (best, most)
    return best


def own_addresses():
    """Those of the first interface that has any: a restore asks there whether a single server still runs."""
    found = [line.split() for line in run("ip", "-o", "address", "show", "scope", "global").splitlines()]
    return [each[3].split("/")[0] for each in found if each[1] == found[0][1]]


def packaged_jobs() -> list[str]:
    """Files for cron that belong to a package. A restore may not install one that came only as a recommendation."""
    lists = "".join(map(read_text, glob.glob(f"{ROOT}/var/lib/dpkg/info/*.conffiles")))
    return sorted(re.findall(r"^/etc/cron\.\w+/.+", lists, re.M))


def describe_machine(seen, copies):
    """Accounts and packages are in the snapshot's /etc, or here."""
    before = read_json(ABOUT, {})
    installed_at = [each.st_mtime_ns for each in stats("/var/lib/dpkg/status")]
    is_same = before.get("installedAt") == installed_at
    return {
        "format": 1,
        "settings": SETTINGS,
        "store": STORE,
        "debian": dict(re.findall(r'^(\w+)="?([^"\n]*)', read_text("/etc/os-release"), re.M)).get("VERSION_ID", ""),
        "architecture": os.uname().machine,
        "ownAddresses": own_addresses(),
        "installedAt": installed_at,
        "packages": before["packages"] if is_same else run("apt-mark", "showmanual").split(),
        "packagedJobs": before["packagedJobs"] if is_same and "packagedJobs" in before else packaged_jobs(),
        "places": {each["path"]: os.path.realpath(each["path"]) for each in SETTINGS["folders"]},
        "owners": sorted(seen["owners"]),
        "sqlite": copies,
        "count": seen["count"],
        "bytes": seen["bytes"],
    }
