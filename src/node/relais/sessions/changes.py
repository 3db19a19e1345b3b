"""Follows what PHP does in the folder, by inotify(7)."""

import os
import sys
import time

from relais.sessions.folder import NAME, Folder, find_places
from relais.system import inotify


class Changes:
    def __init__(self, path: str) -> None:
        self.closed: dict[str, float] = {}
        self.places: dict[int, str] = {}
        try:
            self.file = inotify.open_inotify()
            for place in find_places(path):
                watch = inotify.add_watch(self.file, os.path.join(path, place), inotify.CLOSE_WRITE | inotify.DELETE)
                self.places[watch] = place
        except OSError as error:
            sys.exit(f"{path}: {error.strerror}")

    def read(self, folder: Folder) -> list[str]:
        """Notes the changes in `folder`. Returns the sessions that the other nodes have to get, or to end."""
        names = []
        for watch, mask, base in inotify.read_events(self.file):
            name = self.places.get(watch, "") + base
            if mask & inotify.QUEUE_OVERFLOW:
                # There were more changes than the kernel remembers. Beginning again compares everything.
                os.execv(sys.executable, sys.orig_argv)
            if NAME.fullmatch(name) and self.note(folder, name, mask):
                names.append(name)
        return names

    def note(self, folder: Folder, name: str, mask: int) -> bool:
        now = time.monotonic()
        if mask & inotify.CLOSE_WRITE:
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
