"""Lets Syncthing send finished files and deletions at once. Its own watcher waits for 1 to 6 seconds."""

import queue
import threading
import time
from contextlib import suppress

from relais.clients.syncthing import Syncthing
from relais.uploads.settings import Folder, Settings
from relais.uploads.sqlite import is_sqlite_file

# More names are a script's work, and are left to Syncthing's watcher.
MAX_NAMES = 200


class Announcer:
    """A scan waits for Syncthing's other work, so it has a thread. The disk must not wait for it."""

    def __init__(self, settings: Settings, folder: Folder) -> None:
        self._syncthing, self._folder = Syncthing(settings.api_socket), folder
        self._waiting: queue.Queue[str] = queue.Queue(MAX_NAMES)
        threading.Thread(target=self._scan_forever, daemon=True).start()

    def add(self, names: set[str]) -> None:
        """Does not wait. A node without visitors only has changes that Syncthing itself has made."""
        if 0 < len(names) <= MAX_NAMES and self._folder.has_visitors():
            with suppress(queue.Full):
                for name in names:
                    self._waiting.put_nowait(name)

    def _scan_forever(self) -> None:
        while True:
            names = {self._waiting.get()}
            # The other names of the same round: Syncthing sees a renamed file only if it gets both of its names.
            time.sleep(0.01)
            while not self._waiting.empty():
                names.add(self._waiting.get())
            with suppress(OSError):
                if copied := [name for name in sorted(names) if not is_sqlite_file(self._folder.path / name)]:
                    self._syncthing.ask("POST", "db/scan", folder=self._folder.id, sub=copied)
