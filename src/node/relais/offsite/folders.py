"""Looks at the folders that are sent: whether they have changed, and what must be left out."""

import glob
import hashlib
import os
import re
import stat
from collections.abc import Iterator
from contextlib import suppress
from typing import NamedTuple

from relais.contracts.offsite import SentFolder
from relais.offsite.disk import read_existing, read_record, stats
from relais.offsite.programs import FAILURES, Refused, call
from relais.offsite.state import ETC, PROGRAMS, ROOT, SETTINGS, alone, note, note_trouble, recall
from relais.system.patterns import escape, matcher, patterns_in

OF_SYNCTHING = (".stfolder", ".stignore", ".syncthing.*.tmp")
DEPLOYED = re.compile(rf"{re.escape(ROOT)}/srv/relais/[^/]+/(versions|brought)/")
OF_KIND = {"copied": OF_SYNCTHING, "mirrored": ("/lost+found",)}
PROCESS_NAMES = {"mariadb": "mariadbd\n", "postgresql": "postgres\n"}
# For each path: inode and time when it was read, and whether it is a database.
was_read: dict[str, tuple[tuple[int, int], bool]] = {}


class FilesState(NamedTuple):
    # It changes with any file.
    digest: str
    file_count: int
    size: int
    # Those of SQLite.
    databases: dict[str, os.stat_result]
    owners: set[tuple[int, int]]
    # The folders of database servers, and of mirrored volumes.
    live: list[str]
    # The folders that have a file.
    with_files: set[str]


def look_at_files() -> FilesState:
    fill_folders()
    digest = hashlib.sha256()
    count = size = 0
    databases, with_files = {}, set()
    live = [*live_folders(), *(os.path.realpath(each["path"]) for each in mirrored_folders())]
    # A single server sends /usr/local, but not the programs of relais. So their many modules must not count.
    left_out = [escape(each) for each in (*live, f"{PROGRAMS}/python")]
    # A restore makes their accounts. The plain folder of a spare has the same owner.
    tops = [top for each in mirrored_folders() if "volume" in each for top in stats(each["path"])]
    owners = {(each.st_uid, each.st_gid) for each in tops}
    for folder in present_folders():
        for path, found in walk(folder["path"], [*excepted(folder), *left_out]):
            mark = (found.st_size, found.st_mtime_ns, found.st_mode, found.st_uid)
            owners.add((found.st_uid, found.st_gid))
            # A reader of a database makes and deletes these, and so changes the time of their folder.
            if path.endswith("-shm") or (path.endswith("-wal") and found.st_size == 0):
                continue
            digest.update(os.fsencode(path) + repr(mark[2:] if stat.S_ISDIR(found.st_mode) else mark).encode())
            if stat.S_ISREG(found.st_mode):
                count, size = count + 1, size + found.st_size
                with_files.add(os.path.dirname(path))
                if not is_deployed(path, found) and is_database(path, found):
                    databases[path] = found
    for path in (f"{ROOT}/var/lib/relais/applied.json", *glob.glob(f"{ETC}/*")):
        with suppress(FileNotFoundError):
            digest.update(repr(os.stat(path).st_mtime_ns).encode())
    return FilesState(digest.hexdigest(), count, size, databases, owners, live, with_files)


def fill_folders() -> None:
    """A program that fails does not keep the other files from being sent."""
    failures = []
    for program in (each["filledBy"] for each in SETTINGS["folders"] if "filledBy" in each):
        try:
            with alone("fill"):
                call(program, limit_s=3600)
        except FAILURES as why:
            failures.append(str(why))
    note_trouble("fill", failures[0] if failures else None)


def live_folders() -> list[str]:
    """The data of the database server, wherever they are. Those of a server that has stopped are known from before."""
    engines = (SETTINGS.get("engine"), SETTINGS.get("secondEngine"))
    programs = [program for engine, program in PROCESS_NAMES.items() if engine in engines]
    known: set[str] = set(recall("live", []))
    for process in glob.glob("/proc/[0-9]*") if programs else []:
        with suppress(OSError):
            # Both work in their data folder. That of a container is another one than its name says.
            if read_existing(f"{process}/comm") in programs:
                folder = os.readlink(f"{process}/cwd")
                known.update([folder] if os.path.samefile(f"{process}/cwd", folder) else [])
    folders = sorted(each for each in known if stats(f"{each}/ibdata1") or stats(f"{each}/PG_VERSION"))
    note(live=folders)
    spaces = (link for each in folders for link in glob.glob(f"{glob.escape(each)}/pg_tblspc/*/PG_*"))
    # The program save-docker has a copy of these.
    has_docker = any(each["path"] == "/var/lib/relais-docker" for each in SETTINGS["folders"])
    of_docker = read_record(f"{ROOT}/var/lib/relais/docker.json", {}).get("live", []) if has_docker else []
    return [*folders, *(os.path.realpath(each) for each in (*spaces, *of_docker))]


def present_folders() -> list[SentFolder]:
    """An empty folder is not sent in the place of a disk that is not mounted."""
    folders = []
    for folder in SETTINGS["folders"]:
        path = folder["path"]
        if folder["kind"] == "copied" and not os.path.isdir(f"{path}/.stfolder"):
            raise Refused(f"{path} is empty or not mounted.")
        if folder["kind"] == "also" and not os.path.exists(path):
            raise Refused(f"{path} is not there.")
        if folder["kind"] != "mirrored" and os.path.exists(path):
            folders.append(folder.copy())
            folders[-1]["path"] = os.path.realpath(path)
    return folders


def mirrored_folders() -> list[SentFolder]:
    """Their live files are never read: see volumes.py."""
    return [each for each in list_folders() if each.get("kind") == "mirrored"]


def list_folders() -> list[SentFolder]:
    """With the homes that `/home/*` has brought onto a volume since the last apply."""
    folders = SETTINGS.get("folders", [])
    if (name := SETTINGS.get("volumeOfHomes")) is None:
        return folders
    homes = re.findall(r"(?m)^/home/[^/\n]+$", read_existing(f"{ROOT}/var/lib/relais-volumes/{name}/folders"))
    further = sorted(set(homes) - {each["path"] for each in folders})
    return [*folders, *(SentFolder(path=path, kind="mirrored", volume=name) for path in further)]


def excepted(folder: SentFolder) -> list[str]:
    """Patterns as restic reads them. Other folders of the list are left to their own turn."""
    names = [*folder.get("except", []), *OF_KIND.get(folder["kind"], ())]
    return patterns_in(folder["path"], names)


def walk(top: str, patterns: list[str]) -> Iterator[tuple[str, os.stat_result]]:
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


def is_deployed(path: str, found: os.stat_result) -> bool:
    """Nothing writes there, so a plain copy is whole. SQLite would change the folder when it opens a database."""
    return found.st_uid == 0 and bool(DEPLOYED.match(path))


def is_database(path: str, found: os.stat_result) -> bool:
    """Looks at its content: sqlite.org/fileformat.html. Its size is a multiple of its pages."""
    if found.st_size == 0 or found.st_size % 512 != 0:
        return False
    version = (found.st_ino, found.st_mtime_ns)
    if path not in was_read or was_read[path][0] != version:
        with suppress(FileNotFoundError):
            file = os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
            try:
                was_read[path] = (version, os.read(file, 16) == b"SQLite format 3\0")
            finally:
                os.close(file)
    return path in was_read and was_read[path][1]
