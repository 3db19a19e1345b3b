"""System calls that Python lacks: inotify(7), sync_file_range(2) and syncfs(2)."""

import ctypes
import os
import struct
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

MODIFY, ATTRIB, CLOSE_WRITE, MOVED_FROM, MOVED_TO, CREATE, DELETE = 0x2, 0x4, 0x8, 0x40, 0x80, 0x100, 0x200
QUEUE_OVERFLOW, WATCH_REMOVED, IS_FOLDER = 0x4000, 0x8000, 0x40000000
_ONLY_FOLDER, _DO_NOT_FOLLOW = 0x1000000, 0x2000000
_WATCHED = MODIFY | ATTRIB | CLOSE_WRITE | MOVED_FROM | MOVED_TO | CREATE | DELETE | _ONLY_FOLDER | _DO_NOT_FOLLOW
_EVENT_HEAD = struct.Struct("iIII")
_SYNC_FILE_RANGE_WRITE = 2

_libc = ctypes.CDLL(None, use_errno=True)


class Event(NamedTuple):
    """Something has happened to `name` in a watched folder."""

    watch: int
    mask: int
    name: str


def open_inotify() -> int:
    """Returns a descriptor that does not block."""
    return _checked(_libc.inotify_init1(os.O_NONBLOCK | os.O_CLOEXEC))


def add_watch(inotify: int, folder: Path) -> int:
    """Returns the same number for a folder that is watched already."""
    return _checked(_libc.inotify_add_watch(inotify, os.fsencode(folder), _WATCHED))


def read_events(inotify: int) -> Iterator[Event]:
    """Yields the events that wait now. One read takes a full queue of 16,384 events with the longest names."""
    try:
        data = os.read(inotify, 5_000_000)
    except BlockingIOError:
        return
    offset = 0
    while offset < len(data):
        watch, mask, _, length = _EVENT_HEAD.unpack_from(data, offset)
        offset += _EVENT_HEAD.size + length
        yield Event(watch, mask, os.fsdecode(data[offset - length : offset].rstrip(b"\0")))


def start_writing(descriptor: int) -> None:
    """Does not wait. Files that are started together share one commit of the journal."""
    _libc.sync_file_range(descriptor, ctypes.c_int64(0), ctypes.c_int64(0), _SYNC_FILE_RANGE_WRITE)


def sync_file_system(folder: Path) -> None:
    """Writes everything to the disk that has this folder."""
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        _checked(_libc.syncfs(descriptor))
    finally:
        os.close(descriptor)


def _checked(result: int) -> int:
    if result < 0:
        code = ctypes.get_errno()
        raise OSError(code, os.strerror(code))
    return result
