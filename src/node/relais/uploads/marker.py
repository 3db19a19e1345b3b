"""`rsync --delete` into a folder also deletes Syncthing's marker. That must not look like a lost disk."""

import json
import os
import time
from contextlib import suppress

from relais.system.files import read_text, write_file
from relais.system.output import log
from relais.system.sqlite_files import FIRST_MARKER
from relais.uploads import copies
from relais.uploads.disk import inspect
from relais.uploads.settings import Folder, Settings

# The program that has deleted it may go on to delete the folder.
PAUSE_S = 3


class Marker:
    """It comes back only into the very folder in which visitors have written all the time, and only among files."""

    def __init__(self, settings: Settings, folder: Folder) -> None:
        self._notes, self._folder, self._seen_at = settings.state / "markers.json", folder, 0.0
        # The folder's device and inode, the first marker, and the text of .stignore.
        self._last: tuple[tuple[int, int], str, str] | None = None

    def keep(self) -> None:
        with suppress(OSError):
            self._look()

    def _look(self) -> None:
        folder, top = self._folder, inspect(self._folder.path)
        if top is None or not folder.has_visitors() or read_text(folder.marker / "held"):
            self._last = None
        elif folder.marker.is_dir():
            self._seen_at = time.monotonic()
            if ignored := read_text(folder.path / ".stignore"):
                first = read_text(folder.marker / FIRST_MARKER) or str(folder.marker.stat().st_ino)
                self._last = (top.st_dev, top.st_ino), first, ignored
        elif self._last and self._last[0] == (top.st_dev, top.st_ino):
            if time.monotonic() > self._seen_at + PAUSE_S and any(map(folder.is_copied, os.listdir(folder.path))):
                self._renew(*self._last[1:])
        else:
            self._last = None

    def _renew(self, first: str, ignored: str) -> None:
        """The names to ignore come first, or Syncthing would copy live files of SQLite."""
        folder = self._folder
        write_file(folder.path / ".stignore", ignored)
        folder.marker.mkdir()
        write_file(folder.marker / "held", "")
        write_file(folder.marker / FIRST_MARKER, first)
        notes = copies.read_note(self._notes) | {folder.id: copies.identify_marker(str(folder.path))}
        write_file(self._notes, json.dumps(notes))
        log(f"{folder.path} has lost Syncthing's marker while it was in use. Its files count.")
