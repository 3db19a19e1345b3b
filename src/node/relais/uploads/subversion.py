"""Repairs Subversion repositories before a takeover. `db/current` may name a revision whose files have not arrived."""

import fcntl
import re
import sqlite3
import time
from collections.abc import Iterator
from contextlib import closing, suppress
from pathlib import Path

from relais.uploads.disk import inspect
from relais.uploads.repositories import MAX_WAIT_S, RECENT_S, Rewound, rewrite

CURRENT = "current"
# A longer gap has another cause than a late copy, and needs a person.
MAX_REWOUND = 100


def repair_revisions(folders: list[Path]) -> Iterator[Rewound]:
    """Each folder is the `db` of a repository. No program may use them. No file of a revision is removed."""
    for db in folders:
        try:
            wanted = _read_current(db)
            placed = _find_last_whole(db, wanted)
            if placed < wanted:
                rewrite(db / CURRENT, f"{placed}\n")
                print(f"{db.parent} lacks files of r{placed + 1}. It was set from r{wanted} to r{placed}.", flush=True)
                yield Rewound(str(db), CURRENT, str(wanted), str(placed), str(time.time()), "")
            _trim_cache(db, placed)
        except (OSError, ValueError, sqlite3.Error) as error:
            print(f"{db.parent} was not checked to its end: {error}. To check it: svnadmin verify", flush=True)


def advance_revision(rewound: Rewound) -> bool:
    """Undoes a rewind when the files have come, unless somebody has committed since. Returns False while it waits."""
    db, wanted, placed = Path(rewound.repository), int(rewound.wanted), int(rewound.placed)
    if time.time() > float(rewound.since) + MAX_WAIT_S or not db.is_dir():
        return True
    with suppress(OSError, ValueError), (db / "write-lock").open("r+b") as lock:
        # A commit holds the same lock.
        fcntl.lockf(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        if _read_current(db) != placed:
            return True
        if _find_last_whole(db, wanted) == wanted:
            rewrite(db / CURRENT, f"{wanted}\n")
            print(f"{db.parent} is at r{wanted} again: its files have arrived.", flush=True)
            return True
    return False


def _read_current(db: Path) -> int:
    return int((db / CURRENT).read_bytes())


def _find_last_whole(db: Path, newest: int) -> int:
    """Returns the revision before the first recent one that lacks a file. Later ones are deltas against that."""
    layout = re.search(rb"(?m)^layout sharded ([1-9]\d*)$", (db / "format").read_bytes())
    since, whole = (db / CURRENT).stat().st_mtime - RECENT_S, newest
    for revision in range(newest, 0, -1):
        shard = str(revision // int(layout[1])) if layout else ""
        files = [inspect(db / part / shard / str(revision)) for part in ("revs", "revprops")]
        if (db / "revs" / f"{shard}.pack").exists() or any(each and each.st_mtime < since for each in files):
            break
        if not all(each and each.st_size for each in files):
            whole = revision - 1
        if newest - whole > MAX_REWOUND:
            message = f"r{revision} of {newest} lacks a file"
            raise ValueError(message)
    return whole


def _trim_cache(db: Path, newest: int) -> None:
    """As `svnadmin recover` does. A commit of the same content would otherwise refer to a lost revision."""
    if (db / "rep-cache.db").is_file():
        with closing(sqlite3.connect(db / "rep-cache.db", isolation_level=None)) as cache:
            cache.execute("delete from rep_cache where revision > ?", [newest])
