"""Backups of the SQLite databases that a migration may change.

A backup is a folder ID/TIME with the copies 0.db, 1.db and so on. Its list.json is written last.
"""

import json
import os
import shutil
import stat
import time
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from relais.contracts.migration import SqliteCopies
from relais.system.files import sync_path, write_file
from relais.system.output import log
from relais.system.paths import PROGRAMS
from relais.system.process import Options, run

BACKUPS = Path("/var/backups/relais-migrations")
COPY = f"{PROGRAMS}/copy-database"
HEADER = b"SQLite format 3\0"
SPARE_BYTES = 1 << 30


class Database(NamedTuple):
    path: str
    # The replicated folder that has it.
    top: str

    def account(self) -> tuple[int, int]:
        """In a volume with several owners, only root reaches all files. SQLite then gives a journal its owner."""
        top = os.stat(self.top)
        is_foreign = os.path.lexists(self.path) and os.lstat(self.path).st_uid != top.st_uid
        return (0, 0) if is_foreign else (top.st_uid, top.st_gid)

    def run(self, *words: str) -> str:
        user, group = self.account()
        return run(*words, options=Options(user, group))


def back_up(name: str, *folders: str) -> None:
    """Prints nothing without a database. A visitor may upload a damaged one, which must not prevent deploys."""
    databases = []
    for each in (Database(path, top) for top in folders for path in find_databases(top)):
        if each.run(COPY, "check", each.path).strip() == "whole":
            databases.append(each)
        else:
            log(f"{each.path!r} is damaged, and has no backup.")
    if databases:
        print(json.dumps(SqliteCopies(name=copy(name, databases), databases=[each.path for each in databases])))


def find_databases(top: str) -> Iterator[str]:
    for folder, inner, names in os.walk(top):
        inner[:] = sorted(each for each in inner if each != ".stversions")
        for path in (f"{folder}/{each}" for each in sorted(names)):
            with suppress(FileNotFoundError):
                about = os.lstat(path)
                # Its size is a multiple of the page size: sqlite.org/fileformat.html
                if stat.S_ISREG(about.st_mode) and about.st_size % 512 == 0:
                    with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
                        if file.read(len(HEADER)) == HEADER:
                            yield path


def copy(name: str, databases: Sequence[Database]) -> str:
    while (backup := BACKUPS / name / time.strftime("%Y-%m-%d-%H%M%S", time.gmtime())).exists():
        time.sleep(0.2)
    os.umask(0o066)
    backup.mkdir(parents=True)
    try:
        needed = SPARE_BYTES + sum(os.path.getsize(each.path) for each in databases)
        if shutil.disk_usage(backup).free < needed:
            raise OSError(f"{BACKUPS} needs {needed / 1e9:.1f} GB free for a backup of SQLite")
        for at, each in enumerate(databases):
            file = backup / f"{at}.db"
            file.touch()
            os.chown(file, *each.account())
            each.run(COPY, "keep", each.path, str(file))
        write_file(backup / "list.json", json.dumps(databases))
        for folder in backup.parent, BACKUPS, BACKUPS.parent:
            sync_path(folder)
    except BaseException:
        shutil.rmtree(backup)
        raise
    return backup.name


def mark_passed(name: str, backup: str) -> None:
    """Those before the last two successful migrations stay, and all others."""
    (BACKUPS / name / backup / "passed").touch()
    for mark in sorted(each for each in (BACKUPS / name).glob("*/passed") if each.parent.name != backup)[:-1]:
        shutil.rmtree(mark.parent)


def restore(name: str, backup: str, path: str) -> None:
    """SQLite itself replaces the content, so the application may keep running."""
    databases = [Database(*each) for each in json.loads((BACKUPS / name / backup / "list.json").read_text())]
    database = next((each for each in databases if each.path == path), None)
    if database is None:
        raise OSError(f"this backup has only {', '.join(repr(each.path) for each in databases)}")
    file = BACKUPS / name / backup / f"{databases.index(database)}.db"
    # SQLite takes an empty file for an empty database.
    with open(file, "rb") as content:
        if content.read(len(HEADER)) != HEADER:
            raise OSError(f"{file} is damaged")
    # A container may have put a link there, or in the place of a folder above it.
    real = os.path.realpath(database.top) + path.removeprefix(database.top)
    if os.path.realpath(path) != real:
        raise OSError(f"{path!r} is behind a link now")
    is_there = os.path.exists(path)
    if is_there:
        print(f"Its present content is in the backup {copy(name, [database])}.")
    os.chown(file, *database.account())
    options = ("-init", "/dev/null", "-bail", "-nofollow")
    database.run("sqlite3", *options, real, ".timeout 30000", f".restore file:{os.path.realpath(file)}?immutable=1")
    if not is_there:
        above = os.stat(os.path.dirname(real))
        os.lchown(real, above.st_uid, above.st_gid)
    print(f"{path} is restored.")
