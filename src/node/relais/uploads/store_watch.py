"""Runs beside `flush`, which knows each changed name: lists the stores, and removes what programs must not read."""

import math
import os
import queue
import threading
import time
from collections.abc import Iterator
from contextlib import suppress

from relais.clients.syncthing import Syncthing
from relais.uploads.aside import CONFLICT, DRAFT, keep_as
from relais.uploads.boot import Boot
from relais.uploads.disk import inspect
from relais.uploads.repositories import Rewound, advance, keep_leftover
from relais.uploads.settings import Folder, Settings
from relais.uploads.store_notes import locked, read_own, write_own
from relais.uploads.stores import GIT, SUBVERSION, find_stores, kind_of, list_rebuilt, store_above
from relais.uploads.subversion import CURRENT, advance_revision
from relais.uploads.takeover import ANSWER_S, Takeover

STEP_S = 1
# Without a change, the notes are read this often. A full search finds what the kernel has not reported.
NOTES_S, SEARCH_S = 30, 3600
# The ages at which leftovers go. Before that, catch_up.py may find that a conflict copy is only an old version.
CONFLICT_S, DRAFT_S, OWN_DRAFT_S, LOCK_S = 180, 10, 3600, 600


class StoreWatch:
    """One folder. It asks Syncthing, so it has a thread: the disk must not wait for that."""

    def __init__(self, settings: Settings, folder: Folder, boot: Boot, node: str) -> None:
        self._settings, self._folder, self._boot, self._node = settings, folder, boot, node
        self._changes: queue.SimpleQueue[set[str] | None] = queue.SimpleQueue()
        self._stores: dict[str, str] = {}
        self._leftovers: set[str] = set()
        self._search_at, self._notes_at = -math.inf, -math.inf
        self._notes_seen: list[int] = []
        self._asked_at, self._has_all = -math.inf, False

    def start(self) -> None:
        """Does not wait."""
        threading.Thread(target=self._watch_forever, daemon=True).start()

    def add(self, names: set[str] | None) -> None:
        """None means that anything may have changed."""
        if names != set():
            self._changes.put(names)

    def _watch_forever(self) -> None:
        last_error = ""
        while True:
            time.sleep(STEP_S)
            try:
                self.step()
            except (OSError, ValueError, LookupError, TypeError, AttributeError) as error:
                if repr(error) != last_error:
                    print(f"relais can't look after the stores in {self._folder.path} yet: {error}", flush=True)
                last_error = repr(error)
                time.sleep(ANSWER_S)

    def step(self) -> None:
        """Handles the names that were added since the last step."""
        changes = [self._changes.get() for _ in range(self._changes.qsize())]
        if None in changes or not self._folder.marker.is_dir():
            self._search_at = -math.inf
        if not self._folder.marker.is_dir():
            return
        if time.monotonic() >= self._search_at:
            # A store that a power cut has damaged may not be recognised again.
            self._stores, self._notes_at = read_own(self._settings, self._folder).stores, -math.inf
            for names in self._list_all():
                self._look_at(names)
            self._search_at = time.monotonic() + SEARCH_S
        self._look_at({name for names in changes for name in names or ()})
        try:
            self._keep_notes()
        finally:
            self._leftovers = {name for name in self._leftovers if not self._clear(name)}

    def _list_all(self) -> Iterator[set[str]]:
        for parent, folders, files in os.walk(self._folder.path):
            prefix = f"{parent}/".removeprefix(f"{self._folder.path}/")
            folders[:] = [name for name in folders if self._folder.is_copied(prefix + name)]
            yield {prefix + name for name in files}

    def _look_at(self, names: set[str]) -> None:
        copied = {name for name in names if self._folder.is_copied(name)}
        conflicts = set(filter(CONFLICT.search, copied))
        found = find_stores(self._folder, copied - conflicts)
        found = {name: kind for name, kind in found.items() if not self._is_part(name)}
        if not found.items() <= self._stores.items() or any(name.endswith("/rupture_meta.json") for name in copied):
            self._stores, self._notes_at = self._stores | found, -math.inf
        self._leftovers |= conflicts | {name for name in copied if name.endswith(".lock")}
        self._leftovers |= {name for name in names - copied if DRAFT.fullmatch(name.rpartition("/")[2])}

    def _is_part(self, name: str) -> bool:
        """An index of bleve has a file of bbolt in it."""
        above = store_above(name, self._stores)
        return above is not None and self._stores[above] == "bleve"

    def _keep_notes(self) -> None:
        files = [self._settings.state / "databases" / node / "stores" for node in self._settings.nodes]
        seen = [found.st_ctime_ns for found in map(inspect, files) if found]
        has_any = seen or self._stores or self._folder.answers
        # A claim waits for the end of the comparison after a boot.
        if examined := inspect(self._settings.state / "examined.json"):
            seen = [*seen, examined.st_ctime_ns]
        if not has_any or (seen == self._notes_seen and time.monotonic() < self._notes_at):
            return
        folder, worked_s = self._folder, time.thread_time()
        with locked(self._settings):
            note = read_own(self._settings, folder)
            self._stores = {name: kind for name, kind in self._stores.items() if self._is_there(name, note.rebuilt)}
            note.stores = self._stores
            # A claimed index may not be there again yet.
            awaited = [name for name in note.rebuilt if name in note.claimed and name not in note.stores]
            note.rebuilt = sorted({*list_rebuilt(folder, note.stores), *awaited})
            note.former = {name: copy for name, copy in note.former.items() if name not in note.stores}
            if note.rewound and folder.has_visitors():
                note.rewound = [each for each in note.rewound if not _advance(Rewound(*each))]
            write_own(self._settings, folder, self._node, note)
        Takeover(self._settings, folder, self._node).follow()
        pause_s = 2 * STEP_S if note.claimed or note.rewound else NOTES_S
        pause_s += round(20 * (time.thread_time() - worked_s))
        self._notes_seen, self._notes_at = seen, time.monotonic() + pause_s

    def _is_there(self, name: str, rebuilt: list[str]) -> bool:
        path = self._folder.path / name
        if not os.path.exists(path) or not self._folder.is_copied(name) or self._is_part(name):
            return False
        with suppress(PermissionError):
            return self._stores[name] == GIT or name in rebuilt or kind_of(path) is not None
        return True

    # ---- Conflict copies, Syncthing's temporary files, and locks of git ----
    def _clear(self, name: str) -> bool:
        """Returns False if the name needs another look."""
        path, store = self._folder.path / name, store_above(name, self._stores)
        with suppress(OSError):
            found = inspect(path)
            if found is None or path.is_dir():
                return True
            age_s = time.time() - found.st_ctime
            if DRAFT.fullmatch(path.name):
                if age_s > (OWN_DRAFT_S if "relais" in path.name else DRAFT_S) and self._is_abandoned(store):
                    path.unlink()
            elif store is not None and self._stores[store] == GIT:
                is_stale = found.st_ctime < self._boot.began_at or (age_s > LOCK_S and not self._folder.has_visitors())
                if is_stale or CONFLICT.search(path.name):
                    keep_leftover(self._settings, self._folder.path / store, path)
            elif not self._is_own_conflict(path.name):
                return True
            elif store is not None or (age_s > CONFLICT_S and self._folder.has_visitors()):
                is_spare = store in list_rebuilt(self._folder, self._stores)
                # As with git, the author of a lost commit still has its files.
                is_spare |= store is not None and self._stores[store] == SUBVERSION
                keep_as(self._settings, "files" if is_spare else "conflicts", path)
        return False

    def _is_abandoned(self, store: str | None) -> bool:
        """A download continues from its temporary file. In a store that is in use, it has to begin again."""
        if store is not None and self._folder.has_visitors():
            return True
        if time.monotonic() > self._asked_at + DRAFT_S:
            self._asked_at, self._has_all = time.monotonic(), False
            status = Syncthing(self._settings.api_socket, ANSWER_S).ask("GET", "db/status", folder=self._folder.id)
            self._has_all = status["needTotalItems"] == 0
        return self._has_all

    def _is_own_conflict(self, base: str) -> bool:
        """A visitor may upload the conflict copy of another Syncthing."""
        return any(device[:7] in CONFLICT.findall(base) for device in self._settings.devices)


def _advance(rewound: Rewound) -> bool:
    return advance_revision(rewound) if rewound.ref == CURRENT else advance(rewound)
