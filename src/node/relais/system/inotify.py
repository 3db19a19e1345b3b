"""The kernel reports changes in folders: inotify(7)."""

import ctypes
import os
import struct
from collections.abc import Iterator
from typing import NamedTuple

MODIFY, ATTRIB, CLOSE_WRITE, MOVED_FROM, MOVED_TO, CREATE, DELETE = 0x2, 0x4, 0x8, 0x40, 0x80, 0x100, 0x200
QUEUE_OVERFLOW, WATCH_REMOVED, IS_FOLDER = 0x4000, 0x8000, 0x40000000
ONLY_FOLDER, DO_NOT_FOLLOW = 0x1000000, 0x2000000
EVENT_HEAD = struct.Struct("iIII")

libc = ctypes.CDLL(None, use_errno=True)


class Event(NamedTuple):
    """Something has happened to `name` in a watched folder."""

    watch: int
    mask: int
    name: str


def open_inotify() -> int:
    """Returns a descriptor that does not block."""
    return checked(libc.inotify_init1(os.O_NONBLOCK | os.O_CLOEXEC))


def add_watch(inotify: int, folder: str | os.PathLike[str], mask: int) -> int:
    """Returns the same number for a folder that is watched already."""
    return checked(libc.inotify_add_watch(inotify, os.fsencode(folder), mask))


def read_events(inotify: int) -> Iterator[Event]:
    """Yields the events that wait now. One read takes a full queue of 16,384 events with the longest names."""
    try:
        data = os.read(inotify, 5_000_000)
    except BlockingIOError:
        return
    offset = 0
    while offset < len(data):
        watch, mask, _, length = EVENT_HEAD.unpack_from(data, offset)
        offset += EVENT_HEAD.size + length
        yield Event(watch, mask, os.fsdecode(data[offset - length : offset].rstrip(b"\0")))


def checked(result: int) -> int:
    """For a call of libc."""
    if result < 0:
        code = ctypes.get_errno()
        raise OSError(code, os.strerror(code))
    return result
