"""Opens a live file as its programs would."""

import os
from contextlib import suppress
from urllib.parse import quote


def address_of(path: str, options: str) -> str:
    """sqlite.org/uri.html"""
    return f"file:{quote(os.fsencode(path))}?{options}"


def act_as_owner_of(path: str | None) -> None:
    """Under `as-owner`, new files get the owner of this one, and all rights stay: setfsuid(2). None ends that.

    SQLite would give its logs to the owner of the database a moment after it has made them. A program that opens the
    database in that moment can't write it.
    """
    if "RELAIS_OWNER" not in os.environ:
        return
    import ctypes

    with suppress(FileNotFoundError):
        found, libc = None if path is None else os.stat(path), ctypes.CDLL(None)
        libc.setfsgid(found.st_gid if found else 0)
        libc.setfsuid(found.st_uid if found else 0)
