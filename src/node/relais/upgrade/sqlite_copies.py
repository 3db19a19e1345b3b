"""Copies of the SQLite databases that an upgrade is about to change. Their programs may keep running.

keep FOLDER      copies those of the files on standard input that are databases, and prints their paths
restore FOLDER   gives each of them that content again. Its present one stays next to the copy
"""

import json
import os
import re
import shutil
import stat
import sys
from contextlib import suppress

from relais.system.files import read_json, sync_path, write_file
from relais.system.process import Options, run

HEADER = b"SQLite format 3\0"
# As the owner of the database, who could put a link in its place.
COPY = """import sqlite3, sys
source, target = (sqlite3.connect(each, timeout=60) for each in sys.argv[1:])
source.backup(target)
target.close()"""


def main() -> None:
    verb, folder = sys.argv[1:]
    try:
        {"keep": keep, "restore": restore}[verb](folder)
    except OSError as error:
        sys.exit(str(error))


def keep(folder: str) -> None:
    changed = {re.sub(r"-(wal|shm|journal)$", "", each) for each in sys.stdin.read().splitlines()}
    paths = sorted(filter(is_database, changed))
    shutil.rmtree(folder, ignore_errors=True)
    os.mkdir(folder)
    os.chmod(folder, 0o711)
    for at, path in enumerate(paths):
        os.mkdir(own := f"{folder}/{at}", 0o700)
        found = os.lstat(path)
        os.chown(own, found.st_uid, found.st_gid)
        copy(path, f"{own}/before.db", path)
        sync_path(own)
    write_file(f"{folder}/list.json", json.dumps(paths), mode=0o600)
    print(json.dumps(paths))


def restore(folder: str) -> None:
    for at, path in enumerate(read_json(f"{folder}/list.json")):
        # SQLite takes a missing file for an empty database.
        if not is_database(before := f"{folder}/{at}/before.db"):
            raise OSError(f"{before} is damaged")
        # An earlier run may have restored it already.
        if not is_database(replaced := f"{folder}/{at}/replaced.db"):
            copy(path, f"{replaced}.new", path)
            os.rename(f"{replaced}.new", replaced)
            sync_path(f"{folder}/{at}")
        copy(before, path, path)


def is_database(path: str) -> bool:
    with suppress(FileNotFoundError, NotADirectoryError):
        if stat.S_ISREG(os.lstat(path).st_mode):
            with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
                return file.read(len(HEADER)) == HEADER
    return False


def copy(source: str, target: str, database: str) -> None:
    found = os.lstat(database)
    run("python3", "-I", "-c", COPY, source, target, options=Options(found.st_uid, found.st_gid))
