"""Recognises SQLite's live files. Syncthing never copies them, and these programs never move them."""

import os
import re
from contextlib import ExitStack, suppress
from pathlib import Path

from relais.system.files import write_file
from relais.system.locks import locked
from relais.system.sqlite_files import NOTICED, is_database, is_named, notice_of

MOST_REMEMBERED = 10_000


def is_sqlite_file(path: Path) -> bool:
    """Returns True for a database and for its logs, also for a new database that has no content yet."""
    database = Path(re.sub(r"-(?:wal|shm|journal)\Z", "", str(path)))
    with suppress(OSError):
        if database.is_file() and not database.is_symlink():
            return is_database(database) or (is_named(database.name) and database.stat().st_size == 0)
    return False


class Notices:
    """Names each new database to the program that takes snapshots. Its own search has to read all files."""

    def __init__(self, state: Path) -> None:
        self._state, self._lock = state, ExitStack()
        self._named: set[tuple[str, int, bool]] = set()
        with suppress(OSError):
            (state / NOTICED).mkdir(exist_ok=True)
            self._lock.enter_context(locked(state / NOTICED / ".lock"))

    def add(self, folder: Path, names: set[str] | None) -> None:
        """None stands for changes that nobody has seen."""
        if len(self._named) > MOST_REMEMBERED:
            self._named = set()
        if names is None:
            self._write(str(folder))
        for path in (f"{folder}/{name}" for name in names or ()):
            with suppress(OSError):
                found = os.lstat(path)
                state = (path, found.st_ino, is_database(path))
                if found.st_size and (state[2] or is_named(path)) and state not in self._named:
                    self._named.add(state)
                    self._write(path)

    def give_up(self) -> None:
        """Each move then searches the folders."""
        self._lock.close()

    def _write(self, path: str) -> None:
        try:
            write_file(notice_of(self._state, path), path, is_durable=False)
        except OSError:
            self.give_up()
