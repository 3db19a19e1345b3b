"""Recognises SQLite's files, and passes the names of new ones to the program that takes their snapshots."""

import hashlib
import os
from contextlib import suppress

ENDINGS = ("db", "db3", "sqlite", "sqlite3")
# In the state of a folder's owner. Each file in there has the path of a file, or of a folder to search. Who notices
# all changes has a lock on its file `.lock`.
NOTICED = "noticed"
# In a marker of Syncthing that was made again for the same files. It has the inode of the first one.
FIRST_MARKER = "first-inode"


def is_database(path: str | os.PathLike[str]) -> bool:
    """pread(2) takes nothing out of a pipe."""
    with suppress(OSError):
        file = os.open(path, os.O_RDONLY | os.O_NONBLOCK | os.O_NOFOLLOW)
        try:
            return os.pread(file, 16, 0) == b"SQLite format 3\0"
        finally:
            os.close(file)
    return False


def is_named(path: str) -> bool:
    return path.rpartition(".")[2].lower() in ENDINGS


def notice_of(state: str | os.PathLike[str], path: str) -> str:
    return os.path.join(state, NOTICED, hashlib.sha256(os.fsencode(path)).hexdigest())
