"""Looks at a live file without SQLite."""

import os
import time
from contextlib import suppress

from relais.system.files import read_text, sync_path
from relais.system.sqlite_files import FIRST_MARKER


def stat_of(path: str) -> os.stat_result | None:
    with suppress(OSError):
        return os.stat(path)
    return None


def size_of(path: str) -> int:
    return found.st_size if (found := stat_of(path)) else 0


def look(path: str) -> str:
    """Size and time of SQLite's files. An empty write-ahead log counts as missing."""
    files = (stat_of(path + ending) for ending in ("", "-wal", "-journal"))
    return " ".join(f"{each.st_size}:{each.st_mtime:.15g}" if each and each.st_size else "-" for each in files)


def written_at(seen: str) -> float:
    """When the database or its log was last written, from the result of `look`."""
    return max(float(each.partition(":")[2] or 0) for each in seen.split(" ")[:2])


def is_recent(path: str) -> bool:
    """Whether there was a write just now. Another one within the same tick of the clock would not change the time."""
    return any(each and abs(time.time() - each.st_mtime) < 0.1 for each in map(stat_of, (path, f"{path}-wal")))


def is_absent(path: str) -> bool:
    """No answer, such as that of a disk with errors, is not a no."""
    try:
        os.lstat(path)
    except OSError as error:
        return isinstance(error, FileNotFoundError | NotADirectoryError)
    return False


def rights_of(path: str) -> int:
    return found.st_mode & 0o777 if (found := stat_of(path)) else 0o600


def marker_of(path: str) -> str:
    """Identifies Syncthing's marker above a file. Without one, its disk may not be mounted."""
    while path := path.rpartition("/")[0]:
        if marker := stat_of(f"{path}/.stfolder"):
            return read_text(f"{path}/.stfolder/{FIRST_MARKER}") or str(marker.st_ino)
    return ""


def sync_files(*paths: str) -> None:
    for path in paths:
        with suppress(FileNotFoundError):
            sync_path(path)


def sync_database(path: str) -> None:
    """SQLite does not sync the end of its journal."""
    sync_files(f"{path}-wal", path, os.path.dirname(path))


def make_folder(path: str) -> bool:
    """Returns whether it is new."""
    try:
        os.mkdir(path)
    except FileExistsError:
        return False
    sync_path(os.path.dirname(path))
    return True


def list_folder(folder: str) -> list[str]:
    try:
        return [f"{folder}/{name}" for name in sorted(os.listdir(folder)) if not name.startswith(".")]
    except (FileNotFoundError, NotADirectoryError):
        return []
