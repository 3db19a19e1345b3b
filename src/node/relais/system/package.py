"""The version of this package that a process runs. install.py has the folders."""

import fcntl
import os
import sys
from contextlib import suppress

# A program has resolved the link `current` at its start, so it never mixes two versions.
FOLDER = os.path.dirname(os.path.dirname(os.path.dirname(__file__)))


def keep_installed() -> None:
    """No apply deletes this version until the process ends."""
    with suppress(OSError):
        fcntl.flock(os.open(FOLDER, os.O_RDONLY), fcntl.LOCK_SH | fcntl.LOCK_NB)


def is_replaced() -> bool:
    """Whether an apply or a rollback has switched to other modules, or `relais leave` has removed these."""
    first = "relais/__init__.py"
    try:
        # Versions that differ only in their programs share the files of their modules.
        return not os.path.samefile(f"{FOLDER}/{first}", f"{os.path.dirname(FOLDER)}/current/{first}")
    except FileNotFoundError:
        return os.path.basename(os.path.dirname(FOLDER)) == "python"
    except OSError:
        return False


class Inputs:
    """What a daemon has read at its start. It ends when that has changed, and systemd starts it again."""

    def __init__(self, *settings: str | os.PathLike[str]) -> None:
        self.paths = (sys.argv[0], *settings)
        self.stamps = self.read_stamps()

    def has_changed(self) -> bool:
        return is_replaced() or self.read_stamps() != self.stamps

    def read_stamps(self) -> list[tuple[int, int] | None]:
        return [read_stamp(path) for path in self.paths]


def read_stamp(path: str | os.PathLike[str]) -> tuple[int, int] | None:
    try:
        found = os.stat(path)
    except OSError:
        return None
    return found.st_ino, found.st_mtime_ns
