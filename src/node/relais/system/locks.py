"""Locks between processes: flock(2). The kernel releases one when its process ends."""

import fcntl
import os
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def locked(path: str | os.PathLike[str], *, waits: bool = True) -> Iterator[None]:
    """Makes the file if necessary. Without waiting, raises BlockingIOError if another process has the lock."""
    descriptor = os.open(path, os.O_RDONLY | os.O_CREAT, 0o600)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | (0 if waits else fcntl.LOCK_NB))
        yield
    finally:
        os.close(descriptor)
