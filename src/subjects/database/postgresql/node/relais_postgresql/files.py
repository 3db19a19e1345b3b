"""Writes the notes of relais. Some of their folders belong to the user postgres."""

import contextlib
import os


def write_text(path: str, text: str) -> None:
    """Whole or not at all, also after a power cut. Follows no link. In /run, a sync costs nothing."""
    with contextlib.suppress(FileNotFoundError):
        os.remove(f"{path}.new")
    with open(f"{path}.new", "x") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    os.replace(f"{path}.new", path)
    sync_folder(os.path.dirname(path))


def sync_folder(path: str) -> None:
    folder = os.open(path, os.O_RDONLY)
    try:
        os.fsync(folder)
    finally:
        os.close(folder)
