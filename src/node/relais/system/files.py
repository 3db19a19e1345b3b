"""Reads and writes whole files. A reader never sees half of one."""

import json
import os
from _thread import get_ident
from contextlib import suppress
from typing import Any

Path = str | os.PathLike[str]


def read_text(path: Path) -> str:
    """Returns nothing for a missing file, or one of a process that has ended. Other errors are raised."""
    try:
        with open(path, encoding="utf-8", errors="surrogateescape", newline="") as file:
            return file.read()
    except (FileNotFoundError, NotADirectoryError, ProcessLookupError):
        return ""


def read_or_empty(path: Path) -> str:
    """Returns nothing for any file that can't be read."""
    try:
        return read_text(path)
    except OSError:
        return ""


def read_link(path: Path) -> str:
    """Returns nothing for anything but a link that can be read."""
    try:
        return os.readlink(path)
    except OSError:
        return ""


def read_json(path: Path, default: Any = None) -> Any:
    """Returns the default for a missing or empty file. Raises ValueError for a damaged one."""
    text = read_text(path)
    return json.loads(text) if text else default


def write_file(
    path: Path,
    content: str | bytes,
    *,
    mode: int | None = None,
    owner: tuple[int, int] | None = None,
    is_durable: bool = True,
) -> None:
    """Replaces it at once. Without a mode, the umask decides. Files in /run and caches need not be durable."""
    folder, name = os.path.split(path)
    draft = os.path.join(folder, f".{name[:200]}.{os.getpid()}-{get_ident():x}")
    remove(draft)
    try:
        with open(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o666 if mode is None else 0o600), "wb") as file:
            file.write(content.encode(errors="surrogateescape") if isinstance(content, str) else content)
            file.flush()
            if owner is not None:
                os.fchown(file.fileno(), *owner)
            if mode is not None:
                os.fchmod(file.fileno(), mode)
            if is_durable:
                os.fsync(file.fileno())
        os.replace(draft, path)
    except BaseException:
        remove(draft)
        raise
    if is_durable:
        sync_path(folder or ".")


def touch(path: Path) -> None:
    """Makes an empty file, or empties one. It has the present time afterwards."""
    os.close(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o666))


def remove(path: Path) -> None:
    with suppress(FileNotFoundError):
        os.unlink(path)


def sync_path(path: Path) -> None:
    """A file, or the names in a folder, survive a power cut afterwards."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)
