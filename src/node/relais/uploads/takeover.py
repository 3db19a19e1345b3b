"""Keeps a program from starting on half a store, and the old files of another node out of its new one.

1. A node that hands over in order notes a fingerprint of each closed store.
2. Without a matching one, the next node claims the store's name: Syncthing ignores it there.
   It sets the store aside if the program makes a new one. Any other store is used as it has arrived.
3. Each other node that learns of the claim ignores it, too, sets its own copy aside, and notes the claim's number.
4. When all have, the claim ends, and they fetch the new store.
"""

import os
import time
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from relais.clients.syncthing import Syncthing
from relais.uploads.record import read_records
from relais.uploads.repositories import repair_repositories
from relais.uploads.settings import SNAPSHOTS, Folder, Settings
from relais.uploads.store_copies import keep_spare, keep_unmerged, restore_copy
from relais.uploads.store_notes import StoreNote, list_unprotected, locked, read_others, read_own, write_own
from relais.uploads.stores import GIT, SUBVERSION, fingerprint, is_open
from relais.uploads.subversion import repair_revisions

# A move waits this long for the end of a claim. hand-over.pl allows 50 s for the whole step.
RELEASE_S = 25
# Visitors wait while repositories are checked.
PLANNED_CHECK_S, UNPLANNED_CHECK_S = 1, 20
# A scan waits for a download from a dead node, for minutes.
ANSWER_S = 5


class Takeover:
    """The steps for one folder. Each can be repeated."""

    def __init__(self, settings: Settings, folder: Folder, node: str) -> None:
        self._settings, self._folder, self._node = settings, folder, node
        self._syncthing = Syncthing(settings.api_socket, ANSWER_S)

    def leave(self) -> None:
        """Runs after the programs have stopped, and before the last files are sent."""
        self._await_release()
        with locked(self._settings):
            note = read_own(self._settings, self._folder)
            names = note.rebuilt + self._list_unprotected([note, *self._others()])
            closed = [name for name in names if not is_open(self._folder, name)]
            note.left_at, note.closed = time.time_ns(), {name: fingerprint(self._folder, name) for name in closed}
            self._write(note)
        # The hand-over itself does not look for deleted files.
        with suppress(OSError):
            self._scan(closed)

    def _await_release(self) -> None:
        """A node may get the address back right after its return. A claimed store would not go with it."""
        end = time.monotonic() + RELEASE_S
        while os.environ.get("RELAIS_MOVE_TO") and time.monotonic() < end:
            note = read_own(self._settings, self._folder)
            if set(note.claimed) <= set(note.rebuilt):
                return
            with suppress(OSError):
                self.follow()
            time.sleep(0.5)

    def arrive(self) -> None:
        """Runs before the address comes, and so before the programs start."""
        with locked(self._settings):
            note, others = read_own(self._settings, self._folder), self._others()
            handed = [each for each in others if each.left_at and each.left_at not in note.used]
            try:
                self._renew_stores(note, others, handed)
            finally:
                note.rewound += map(list, repair_revisions(self._paths_of(SUBVERSION, [note, *others])))
                paths = self._paths_of(GIT, [note, *others])
                rewound = repair_repositories(self._settings, paths, PLANNED_CHECK_S if handed else UNPLANNED_CHECK_S)
                note.rewound += map(list, rewound)
                self._write(note)

    def _paths_of(self, wanted: str, notes: list[StoreNote]) -> list[Path]:
        names = {name for each in notes for name, kind in each.stores.items() if kind == wanted}
        return [self._folder.path / name for name in names if self._is_inside(name)]

    def _renew_stores(self, note: StoreNote, others: list[StoreNote], handed: list[StoreNote]) -> None:
        notes = [note, *others]
        rebuilt = self._list_rebuilt(notes)
        claimed = {name for each in notes for name in each.claimed if self._is_inside(name)}
        unprotected = {*self._list_unprotected(notes), *(claimed - rebuilt)}
        names = unprotected | {name for name in rebuilt if not is_open(self._folder, name)}
        prints = {name: fingerprint(self._folder, name) for name in names}
        doubted = [name for name in prints if not any(each.closed.get(name) == prints[name] for each in handed)]
        # One that this node has closed itself is whole. But another node may have written its copy since.
        halves = [name for name in doubted if name in rebuilt and note.closed.get(name) != prints[name]]
        note.used, note.closed = [each.left_at for each in others], {}
        if doubted:
            note.taken = {name: prints[name] for name in doubted}
            self._claim(note, others, doubted)
        for name in halves:
            keep_spare(self._folder, name)
        for name in unprotected.intersection(doubted, note.former):
            restore_copy(self._folder, name, self._folder.path / note.former.pop(name))

    def follow(self) -> None:
        """Does steps 3 and 4, if it is time for them. Raises OSError while Syncthing does not answer."""
        record = read_records(self._settings.state).get(self._folder.id)
        # catch_up.py would take single files out of a store whose claim has ended.
        if record is not None and record.is_learning:
            return
        with locked(self._settings):
            note, others = read_own(self._settings, self._folder), self._others()
            newest = max((each for each in others if each.claimed), key=lambda each: each.turn, default=None)
            if newest is not None and newest.turn > note.turn:
                names = [name for name in newest.claimed if self._is_inside(name)]
                if self._folder.has_visitors():
                    # The nodes were apart, and the address has stayed here.
                    self._claim(note, others, names)
                elif not any(is_open(self._folder, name) for name in names):
                    self._give_way(note, names, newest)
            elif note.claimed and all(each.turn >= note.turn and not each.claimed for each in others):
                self._release(note)
            elif newest is not None:
                # Another node gives way, and waits until this one has withdrawn its old files.
                self._scan(note.claimed)

    def _claim(self, note: StoreNote, others: list[StoreNote], names: list[str]) -> None:
        added = set(names) - set(note.claimed)
        note.claimed = sorted({*note.claimed, *names})
        note.turn = max(time.time_ns(), *(each.turn + 1 for each in (note, *others)))
        self._write(note)
        # This request reads the patterns again. A Syncthing that does not run reads them at its start.
        with suppress(OSError):
            self._syncthing.ask("GET", "db/ignores", folder=self._folder.id)
        # A download that waits for a cut cable would continue later, whatever the patterns are.
        if added - self._list_rebuilt([note, *others]):
            with suppress(OSError):
                self._syncthing.restart_folder(self._folder.id)

    def _give_way(self, note: StoreNote, names: list[str], claim: StoreNote) -> None:
        """A name that is ignored and then missing has no version, so this deletes nothing on other nodes."""
        ignored = sorted({*note.claimed, *names})
        self._write(replace(note, claimed=ignored))
        self._scan(ignored)
        # Folders and empty files would be fetched again.
        if self._is_offered(names):
            return
        rebuilt = self._list_rebuilt([note, claim])
        for name in names:
            is_spare = name in rebuilt or claim.taken.get(name) == fingerprint(self._folder, name)
            copy = (keep_spare if is_spare else keep_unmerged)(self._folder, name)
            if copy is not None and name not in rebuilt:
                note.former[name] = str(copy.relative_to(self._folder.path))
        note.taken = {}
        self._write(replace(note, claimed=[]))
        self._scan(ignored)
        self._write(replace(note, claimed=[], turn=claim.turn))
        self._syncthing.ask("POST", "db/scan", folder=SNAPSHOTS, sub=self._node)

    def _release(self, note: StoreNote) -> None:
        """The note of another node may arrive before the news that its files are gone."""
        self._scan(note.claimed)
        if not self._is_offered([name for name in note.claimed if self._is_inside(name)]):
            self._write(replace(note, claimed=[], taken={}))
            self._scan(note.claimed)

    def _is_offered(self, names: list[str]) -> bool:
        return any(self._syncthing.is_offered(self._folder.id, name) for name in names)

    def _list_rebuilt(self, notes: list[StoreNote]) -> set[str]:
        """The note of a dead node may be older than relais.yaml."""
        names = {name for each in notes for name in each.rebuilt if name and self._is_inside(name)}
        return {name for name in names if self._folder.answers.get(name, "rebuilt") == "rebuilt"}

    def _list_unprotected(self, notes: list[StoreNote]) -> list[str]:
        return list(filter(self._is_inside, list_unprotected(self._folder, notes)))

    def _is_inside(self, name: str) -> bool:
        top = self._folder.path.resolve()
        return not name or (os.path.realpath(top / name) == f"{top}/{name}" and self._folder.is_copied(name))

    def _others(self) -> list[StoreNote]:
        return list(read_others(self._settings, self._folder, self._node).values())

    def _write(self, note: StoreNote) -> None:
        write_own(self._settings, self._folder, self._node, note)

    def _scan(self, names: list[str]) -> None:
        if names:
            self._syncthing.ask("POST", "db/scan", folder=self._folder.id, sub=names)
