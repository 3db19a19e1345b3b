"""Runs beside `flush`, which knows each changed name: takes away what programs must not find in their folder."""

import math
import os
import queue
import threading
import time
from collections.abc import Iterator
from contextlib import suppress

from relais.clients import git
from relais.clients.syncthing import Syncthing
from relais.uploads.aside import CONFLICT, DRAFT, keep_as
from relais.uploads.disk import inspect
from relais.uploads.settings import Folder, Settings

# A full search finds what the kernel has not reported.
STEP_S, SEARCH_S, ANSWER_S = 1, 3600, 5
# The ages at which they go. Before that, catch_up.py may find that a conflict copy is only an old version.
CONFLICT_S, DRAFT_S, OWN_DRAFT_S, LOCK_S = 180, 10, 3600, 120


class Leftovers:
    """Conflict copies, Syncthing's temporary files and git's locks. It has a thread, because it asks Syncthing."""

    def __init__(self, settings: Settings, folder: Folder) -> None:
        self._settings, self._folder = settings, folder
        self._changes: queue.SimpleQueue[set[str] | None] = queue.SimpleQueue()
        self._names: set[str] = set()
        self._search_at, self._asked_at, self._has_all = -math.inf, -math.inf, False

    def start(self) -> None:
        threading.Thread(target=self._watch_forever, daemon=True).start()

    def add(self, names: set[str] | None) -> None:
        """None means that anything may have changed."""
        if names != set():
            self._changes.put(names)

    def _watch_forever(self) -> None:
        while True:
            time.sleep(STEP_S)
            with suppress(OSError):
                self.step()

    def step(self) -> None:
        changes = [self._changes.get() for _ in range(self._changes.qsize())]
        if None in changes or not self._folder.marker.is_dir():
            self._search_at = -math.inf
        if not self._folder.marker.is_dir():
            return
        if time.monotonic() >= self._search_at:
            self._names.update(filter(self._is_leftover, self._list_all()))
            self._search_at = time.monotonic() + SEARCH_S
        self._names.update(name for names in changes for name in names or () if self._is_leftover(name))
        self._names = {name for name in self._names if not self._clear(name)}

    def _list_all(self) -> Iterator[str]:
        for parent, folders, files in os.walk(self._folder.path):
            prefix = f"{parent}/".removeprefix(f"{self._folder.path}/")
            folders[:] = [name for name in folders if self._folder.is_copied(prefix + name)]
            yield from (prefix + name for name in files)

    def _is_leftover(self, name: str) -> bool:
        """A visitor may upload the conflict copy of another Syncthing."""
        base = name.rpartition("/")[2]
        if not self._folder.is_copied(name):
            return bool(DRAFT.fullmatch(base))
        is_own_conflict = any(device[:7] in CONFLICT.findall(base) for device in self._settings.devices)
        return is_own_conflict or (base != "index.lock" and git.is_lock(f"{self._folder.path}/{name}"))

    def _clear(self, name: str) -> bool:
        """Returns False if the name needs another look."""
        path = self._folder.path / name
        with suppress(OSError):
            found = inspect(path)
            if found is None or path.is_dir():
                return True
            age_s = time.time() - found.st_ctime
            if DRAFT.fullmatch(path.name):
                if age_s > (OWN_DRAFT_S if "relais" in path.name else DRAFT_S) and self._has_all_files():
                    path.unlink()
            elif git.is_lock(str(path)):
                if age_s > LOCK_S:
                    keep_as(self._settings, "files", path)
            # git would take it for a branch.
            elif "refs" in path.parts and git.find_repository(str(path)):
                keep_as(self._settings, "branches", path)
            elif age_s > CONFLICT_S and self._folder.has_visitors():
                keep_as(self._settings, "conflicts", path)
        return False

    def _has_all_files(self) -> bool:
        """Until then, a download may continue from its temporary file."""
        if time.monotonic() > self._asked_at + DRAFT_S:
            self._asked_at, self._has_all = time.monotonic(), False
            status = Syncthing(self._settings.api_socket, ANSWER_S).ask("GET", "db/status", folder=self._folder.id)
            self._has_all = status["needTotalItems"] == 0
        return self._has_all
