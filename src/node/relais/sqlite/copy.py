"""The program `copy-database` copies an SQLite database while programs read and write it. It runs as its owner.

take DATABASE BASE COPY         prints what is in COPY: `part`, the pages that differ from BASE, or `whole`
place BASE PART DATABASE SEEN   gives the database that content. If it was written since SEEN, the exit code is 3
keep DATABASE COPY              copies all of it
check DATABASE                  prints `damaged` or `whole`
hold MARK DATABASE…             has programs wait before they write, until MARK is gone

BASE of `take`, and PART, may be empty. SQLite's own backup begins again whenever a program has written
(sqlite.org/c3ref/backup_finish.html). With two entries a second it never ends. So a copy is one read here.
"""

import fcntl
import math
import os
import sqlite3
import struct
import sys
import time
from collections.abc import Callable

from relais.sqlite.images import DONE, FAILED, LATE, MUCH, Image, image_of, live_image, write, write_part
from relais.sqlite.opening import act_as_owner_of, address_of
from relais.sqlite.replace import place
from relais.system.files import sync_path, touch

# Without a write-ahead log, programs wait while somebody reads.
LONGEST_WAIT_S = 2
# For a transaction that is under way when writes are held. Nobody holds them for longer than visitors wait.
LONGEST_TRANSACTION_S, LONGEST_HOLD_S = 5, 150
# It gets the time at which it has to give up.
Work = Callable[[Image, float], int]


def main() -> None:
    tasks: dict[str, Callable[..., None]] = {"take": take, "place": place, "keep": keep, "check": check, "hold": hold}
    if len(sys.argv) < 3 or sys.argv[1] not in tasks:
        sys.exit(__doc__)
    try:
        tasks[sys.argv[1]](*sys.argv[2:])
    except (sqlite3.Error, OSError) as error:
        sys.exit(f"{sys.argv[2]}: {error}")


# ---- Reading a database that programs write ----
def work_on(path: str, make_image: Callable[[str], Image], work: Work, limit_s: float) -> int:
    """In a process of its own: one that closes the file loses SQLite's locks (sqlite.org/howtocorrupt.html, 2.2)."""
    child = os.fork()
    if child == 0:
        code = FAILED
        try:
            code = work(make_image(path), time.monotonic() + limit_s)
        except (OSError, struct.error) as error:
            print(f"{path}: {error}", file=sys.stderr, flush=True)
        finally:
            os._exit(code)
    code = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    if code not in (DONE, LATE, MUCH):
        sys.exit(FAILED)
    return code


def read(path: str, work: Work, *, is_whole: bool = False) -> int:
    act_as_owner_of(path)
    source = sqlite3.connect(os.fsencode(path), timeout=30, isolation_level=None)
    has_log = source.execute("pragma journal_mode").fetchone()[0] == "wal"
    act_as_owner_of(None)
    for turn in range(4):
        if not has_log and (is_whole or turn > 0):
            # What is read here is worth nothing yet, but then most of it is in memory, and in the copy:
            # programs wait for a comparison alone.
            work_on(path, lambda _: image_of(os.open(path, os.O_RDONLY)), work, math.inf)
        source.execute("begin")
        source.execute("select count(*) from sqlite_master").fetchone()
        code = work_on(path, live_image, work, math.inf if has_log else LONGEST_WAIT_S)
        source.execute("commit")
        if code != LATE:
            return code
    sys.exit(
        f"{path} takes more than {LONGEST_WAIT_S} s to read, and its programs would have to wait. "
        "With a write-ahead log they need not."
    )


def keep(database: str, copy: str) -> None:
    read(database, lambda image, end: write(image, copy, end), is_whole=True)
    sync_path(copy)


def take(database: str, base: str, copy: str) -> None:
    if base and read(database, lambda image, end: write_part(image, base, copy, end)) == DONE:
        sync_path(copy)
        print("part")
        return
    touch(copy)
    keep(database, copy)
    print("whole")


def check(database: str) -> None:
    """A lock, or a part of SQLite that only its program has, is not damage."""
    act_as_owner_of(database)
    try:
        source = sqlite3.connect(address_of(database, "mode=rw"), uri=True)
        (result,) = source.execute("pragma quick_check(1)").fetchone()
        is_damaged = result.startswith("*** in database")
    except sqlite3.DatabaseError as error:
        is_damaged = getattr(error, "sqlite_errorname", "").startswith(("SQLITE_CORRUPT", "SQLITE_NOTADB"))
    print("damaged" if is_damaged else "whole")


# ---- Letting nobody write ----
def hold(mark: str, *databases: str) -> None:
    """Returns once writes wait. Reading goes on. A lock ends with its process, so this one stays behind."""
    reading, errors = os.pipe()
    if os.fork():
        os.close(errors)
        sys.stdout.buffer.write(os.fdopen(reading, "rb").read())
        return
    os.setsid()
    nothing = os.open(os.devnull, os.O_RDWR)
    for stream in range(3):
        os.dup2(nothing, stream)
    # A process that deletes the mark waits until this lock ends.
    fcntl.flock(os.open(mark, os.O_RDONLY), fcntl.LOCK_SH)
    end = time.monotonic() + LONGEST_TRANSACTION_S
    held = [lock(database, max(0, end - time.monotonic()), errors) for database in databases]
    os.close(errors)
    end = time.monotonic() + LONGEST_HOLD_S
    while held and os.path.exists(mark) and time.monotonic() < end:
        time.sleep(0.05)
    for source in filter(None, held):
        source.close()
    os._exit(DONE)


def lock(database: str, limit_s: float, errors: int) -> sqlite3.Connection | None:
    act_as_owner_of(database)
    try:
        source = sqlite3.connect(address_of(database, "mode=rw"), uri=True, timeout=limit_s, isolation_level=None)
        source.execute("begin immediate")
    except sqlite3.Error as error:
        os.write(errors, os.fsencode(f"{database}: programs may still write: {error}\n"))
        return None
    return source
