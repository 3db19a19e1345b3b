"""Recognises SQLite's live files. Syncthing never copies them, and these programs never move them."""

import re
from pathlib import Path


def is_sqlite_file(path: Path) -> bool:
    """Returns True for a database and for its logs, also for a new database that has no content yet."""
    database = Path(re.sub(r"-(?:wal|shm|journal)\Z", "", str(path)))
    if database.is_symlink() or not database.is_file():
        return False
    try:
        with database.open("rb") as file:
            head = file.read(16)
    except OSError:
        return False
    is_named = database.suffix.lower() in {".db", ".db3", ".sqlite", ".sqlite3"}
    return head == b"SQLite format 3\0" or (is_named and not head)
