"""Follows what PHP does in the folder, by inotify(7)."""

import ctypes
import os
import struct
import sys
import time

from relais_sessions.folder import NAME, Folder, find_places

CLOSE_WRITE, DELETE, Q_OVERFLOW = 0x8, 0x200, 0x4000


class Changes:
    def __init__(self, path: str) -> None:
        self.closed: dict[str, float] = {}
        libc = ctypes.CDLL(None, use_errno=True)
        self.file: int = libc.inotify_init1(os.O_NONBLOCK | os.O_CLOEXEC)
        self.places: dict[int, str] = {}
        for place in find_places(path):
            watch = libc.inotify_add_watch(self.file, os.path.join(path, place).encode(), CLOSE_WRITE | DELETE)
            if watch < 0:
                sys.exit(f"{path}: {os.strerror(ctypes.get_errno())}")
            self.places[watch] = place

    def read(self, folder: Folder) -> list[str]:
        """Notes the changes in `folder`. Returns the sessions that the other nodes have to get, or to end."""
        names = []
        events = os.read(self.file, 1 << 20)
        at = 0
        while at < len(events):
            watch, mask, _, length = struct.unpack_from("iIII", events, at)
            name = self.places.get(watch, "") + os.fsdecode(events[at + 16 : at + 16 + length].rstrip(b"\0"))
            at += 16 + length
            if mask & Q_OVERFLOW:
                # There were more changes than the kernel remembers. Beginning again compares everything.
                os.execv(sys.executable, sys.orig_argv)
            if NAME.fullmatch(name) and self.note(folder, name, mask):
                names.append(name)
        return names

    def note(self, folder: Folder, name: str, mask: int) -> bool:
        now = time.monotonic()
        if mask & CLOSE_WRITE:
            if len(self.closed) > 1000:
                self.closed = {each: at for each, at in self.closed.items() if at > now - 1}
            self.closed[name] = now
            return folder.note_change(name)
        # PHP closes a session just before it ends it, as at a logout. Debian's clean-up of old sessions only deletes.
        # Each node does that itself: one with a wrong clock must not end the sessions of all.
        is_logout = self.closed.pop(name, 0) > now - 1
        if name in folder.deleted:
            folder.deleted.discard(name)
            return False
        folder.note_removal(name, is_logout=is_logout)
        return is_logout
