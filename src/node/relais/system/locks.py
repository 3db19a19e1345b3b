"""Locks between processes: flock(2). The kernel releases one when its process ends."""

import fcntl
import os
import re
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from relais.system.paths import APPLY_LOCK


@contextmanager
def locked(path: str | os.PathLike[str], *, waits: bool = True) -> Iterator[None]:
    """Makes the file if necessary. Without waiting, raises BlockingIOError if another process has the lock."""
    descriptor = os.open(path, os.O_RDONLY | os.O_CREAT, 0o600)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | (0 if waits else fcntl.LOCK_NB))
        yield
    finally:
        os.close(descriptor)


def is_worked_on() -> bool:
    """relais holds this node's lock. An apply stops programs, and undoes a version that fails."""
    with suppress(OSError), open(APPLY_LOCK, "rb") as file:
        pid = re.match(rb"\d+", file.read())
        return pid is not None and os.path.exists(b"/proc/" + pid[0])
    return False
