"""For programs that run under `as-owner`, as root of a stack's volumes."""

import ctypes
import os
from contextlib import suppress


def act_as_owner_of(path: str | None) -> None:
    """New files get the owner of this one, and all rights stay: setfsuid(2). None ends that.

    SQLite would give its logs to the owner of the database a moment after it has made them. A program that opens the
    database in that moment can't write it.
    """
    with suppress(FileNotFoundError):
        found, libc = None if path is None else os.stat(path), ctypes.CDLL(None)
        libc.setfsgid(found.st_gid if found else 0)
        libc.setfsuid(found.st_uid if found else 0)
