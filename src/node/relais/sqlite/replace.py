"""Replaces the content of a database, so that a program with an open file sees the new one."""

import fcntl
import os
import signal
import sqlite3
import sys
from typing import NoReturn

from relais.sqlite.images import BLOCK, Image, image_with_part, write
from relais.sqlite.opening import act_as_owner_of, address_of
from relais.system.files import remove, sync_path, touch

# The exit code if nothing was changed.
UNTOUCHED = 3


def place(base: str, part: str, database: str, seen: str) -> None:
    act_as_owner_of(database if os.path.exists(database) else os.path.dirname(database))
    try:
        image = image_with_part(base, part)
    except FileNotFoundError:
        leave("A newer snapshot has just replaced this one.")
    if os.path.exists(database) and write_alone(image, database, seen):
        return
    whole = f"{database}.relais-new"
    touch(whole)
    write(image, whole)
    sync_path(whole)
    if not os.path.exists(database) or not restore(whole, database, seen):
        remove_logs(database)
        os.rename(whole, database)
        sync_path(os.path.dirname(os.path.abspath(database)))
    remove(whole)


def write_alone(image: Image, database: str, seen: str) -> bool:
    """While no program has the file open. One that opens it waits until this is done: fcntl(2), F_SETLEASE."""
    file = os.open(database, os.O_RDWR)
    differing = sum(len(block) for at, block in image.blocks() if os.pread(file, len(block), at) != block)
    signal.signal(signal.SIGIO, signal.SIG_IGN)
    try:
        # The kernel ends a lease after 45 s.
        if differing > 256 * BLOCK:
            return False
        fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_WRLCK)
    except OSError:
        return False
    refuse_changed(database, seen)
    if image.size > os.fstat(file).st_size:
        os.posix_fallocate(file, 0, image.size)
    remove_logs(database)
    write(image, file)
    os.fsync(file)
    os.close(file)
    return True


def restore(copy: str, database: str, seen: str) -> bool:
    """SQLite itself does it. Returns whether the file could be written as a database."""
    source = sqlite3.connect(address_of(copy, "immutable=1"), uri=True)
    target = sqlite3.connect(os.fsencode(database), timeout=5, isolation_level=None)
    looks: list[int] = []

    def look(code: int, *_: int) -> None:
        # Without this, .backup() would wait for ever.
        if code in (sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED):
            leave(f"{database} is written at the moment.")
        # From the first page on, nobody else can write. Until the last one, SQLite can still go back.
        if not looks:
            looks.append(code)
            refuse_changed(database, seen, ("", "-wal"))

    try:
        source.backup(target, pages=1, progress=look)
    except sqlite3.DatabaseError as error:
        # Also where the pages have another size. All else may pass, such as the lock of another program.
        if any(words in str(error) for words in ("readonly", "not a database", "malformed")):
            return False
        raise
    return True


def refuse_changed(database: str, seen: str, endings: tuple[str, ...] = ("", "-wal", "-journal")) -> None:
    """`seen` is `SIZE:TIME` or `-`, for the file, its log and its journal."""
    for path, then in zip((database + ending for ending in endings), seen.split(), strict=False):
        size, at = (float(each) for each in then.split(":")) if then != "-" else (0, 0)
        now = os.stat(path) if os.path.exists(path) else None
        if (now.st_size if now else 0) != size or (now and size and abs(now.st_mtime - at) > 0.001):
            leave(f"{path} was written just now.")


def leave(why: str) -> NoReturn:
    print(why, file=sys.stderr)
    sys.exit(UNTOUCHED)


def remove_logs(database: str) -> None:
    for ending in ("-wal", "-shm", "-journal"):
        remove(database + ending)
