"""Reads folders, and changes files so that the change survives a power cut."""

import os
import shutil
from collections.abc import Iterator
from pathlib import Path

from relais.system.files import sync_path
from relais.uploads.settings import Folder


def replace_text(path: Path, text: str) -> None:
    """After a power cut, the file has the old text or the new one."""
    # Syncthing does not copy a file with such a name. It would copy the draft of system.files.write_file.
    draft = path.with_name(f".syncthing.{path.name}.relais.tmp")
    draft.write_bytes(os.fsencode(text))
    sync_path(draft)
    draft.replace(path)
    sync_path(path.parent)


def make_folders(path: Path) -> None:
    """Like `mkdir -p`."""
    if not path.is_dir():
        make_folders(path.parent)
        path.mkdir(exist_ok=True)
        sync_path(path.parent)


def move_file(source: Path, target: Path, expected: os.stat_result) -> bool:
    """Moves a file or a link, also to another disk. Returns False, and moves nothing, if it has changed meanwhile."""
    make_folders(target.parent)
    if os.path.lexists(target):
        raise FileExistsError(target)
    try:
        # A new link changes the ctime, so the comparison comes first.
        if not is_unchanged(source, expected):
            return False
        os.link(source, target, follow_symlinks=False)
        expected = target.lstat()
    except OSError:
        try:
            shutil.copy2(source, target, follow_symlinks=False)
        except OSError:
            target.unlink(missing_ok=True)
            raise
    if not target.is_symlink():
        sync_path(target)
    sync_path(target.parent)
    if not is_unchanged(source, expected):
        target.unlink()
        return False
    source.unlink()
    sync_path(source.parent)
    return True


def inspect(path: Path) -> os.stat_result | None:
    """Returns None only if there is no such file. Any other error is raised."""
    try:
        return path.lstat()
    except (FileNotFoundError, NotADirectoryError):
        return None


def is_unchanged(path: Path, expected: os.stat_result) -> bool:
    """Returns whether nobody has written or replaced the file."""
    now = inspect(path)
    return now is not None and all(
        getattr(now, field) == getattr(expected, field) for field in ("st_ino", "st_ctime_ns", "st_size")
    )


def walk(folder: Folder, top: str = "") -> Iterator[tuple[str, os.DirEntry[str]]]:
    """Yields what is copied below `top`, with names relative to the folder. A folder is read after it was yielded."""
    waiting = [top]
    while waiting:
        parent = waiting.pop()
        try:
            entries = list(os.scandir(folder.path / parent))
        except (FileNotFoundError, NotADirectoryError, PermissionError):
            continue  # It is gone, or Syncthing can't copy it either.
        for entry in entries:
            name = f"{parent}/{entry.name}" if parent else entry.name
            if folder.is_copied(name):
                yield name, entry
                if entry.is_dir(follow_symlinks=False):
                    waiting.append(name)
