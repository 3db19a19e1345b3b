"""Writes cached changes to the disk, with calls that Python lacks: sync_file_range(2) and syncfs(2)."""

import ctypes
import os

from relais.system.inotify import checked, libc

SYNC_FILE_RANGE_WRITE = 2


def start_writing(descriptor: int) -> None:
    """Does not wait. Files that are started together share one commit of the journal."""
    libc.sync_file_range(descriptor, ctypes.c_int64(0), ctypes.c_int64(0), SYNC_FILE_RANGE_WRITE)


def sync_file_system(folder: str | os.PathLike[str]) -> None:
    """Writes everything to the disk that has this folder."""
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        checked(libc.syncfs(descriptor))
    finally:
        os.close(descriptor)
