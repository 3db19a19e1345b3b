"""Runs beside Syncthing after a boot: waits for another node's index, settles the held files, and releases them.

A name that is ignored and then missing is announced without a version, so it is fetched, not deleted on other nodes
(Syncthing's lib/model/folder.go, scanSubdirsDeletedAndIgnored).
"""

import os
import stat
import time
from collections import deque
from contextlib import suppress
from pathlib import Path

from relais.clients.syncthing import Announced, Syncthing
from relais.uploads.aside import drop_conflict_copies, drop_redundant, keep_as_version, set_aside
from relais.uploads.decide import HeldFile, Verdict, decide, is_same
from relais.uploads.disk import inspect, is_unchanged, walk
from relais.uploads.record import MAX_HELD, FolderRecord, write_held, write_records
from relais.uploads.settings import SCANNED, Folder, Settings
from relais.uploads.sqlite import is_sqlite_file

STEP_S = 0.5
# Syncthing does not show when an index is complete. It sends 1000 entries at a time, without a pause.
QUIET_STEPS, MAX_QUIET_ENTRIES = 8, 400
# Another node that has booted, too, releases its files in this time.
TIDY_STEPS = 240


def catch_up(settings: Settings, records: dict[str, FolderRecord], folders: list[Folder]) -> None:
    """Returns when this node has what the others have. It continues after any error, because files stay held."""
    work = CatchUp(settings, records, folders)
    last_error = ""
    while True:
        try:
            work.run()
        except (OSError, KeyError, ValueError) as error:
            if repr(error) != last_error and settings.api_socket.exists():
                last_error = repr(error)
                print(f"relais can't compare the folders with another node's yet: {error}", flush=True)
            time.sleep(STEP_S)
        else:
            return


class CatchUp:
    """Each step can be repeated."""

    def __init__(self, settings: Settings, records: dict[str, FolderRecord], folders: list[Folder]) -> None:
        self._settings, self._records, self._folders = settings, records, folders
        self._syncthing = Syncthing(settings.api_socket)
        self._own_id = ""
        # Files of this node that replace older ones elsewhere.
        self._replaced: dict[Path, Announced] = {}
        # Files that stay because the other nodes had the same. These may change them before they are released.
        self._same: dict[Path, Announced] = {}

    def run(self) -> None:
        """Raises OSError while Syncthing does not answer."""
        self._own_id = self._syncthing.ask("GET", "system/status")["myID"]
        learning = [folder for folder in self._folders if self._records[folder.id].is_learning]
        for folder in learning:
            record = self._records[folder.id]
            write_held(folder, record)
            if record.is_holding:
                # After this scan, the index has no version of its own for a held name.
                self._syncthing.scan(folder.id)
                present = [name for name in record.held if inspect(folder.path / name)]
                self._hold(folder, present, holds_all=record.holds_all)
        self._await_index(QUIET_STEPS)
        copies = list(filter(self._is_copy, learning))
        others = [folder for folder in learning if folder not in copies]
        if any(map(self._is_second, others)):
            self._await_index(2 * QUIET_STEPS)
        self._learn(others)
        self._announce_scans([folder for folder in self._folders if folder not in copies])
        if copies:
            # The first scan of a large folder takes an hour, in which its index may be quiet.
            while any(self._is_copy(each) and not self._is_scanned(each) for each in copies):
                time.sleep(STEP_S)
            self._learn(copies)
            self._announce_scans(copies)
        self._await_files()
        drop_conflict_copies(self._settings, self._same)
        for step in range(TIDY_STEPS):
            drop_conflict_copies(self._settings, self._replaced)
            if step % 10 == 0 and not drop_redundant(self._settings) and not self._replaced:
                return
            time.sleep(STEP_S)

    def _learn(self, folders: list[Folder]) -> None:
        for folder in folders:
            self._settle(folder)
            self._drop_forgotten(folder)
        self._syncthing.start_fetching({folder.id for folder in folders})
        for folder in folders:
            self._records[folder.id].is_learning = False
        write_records(self._settings.state, self._records)

    def _is_copy(self, folder: Folder) -> bool:
        restored_at = self._records[folder.id].restored_at
        return restored_at is not None and restored_at == folder.only_copy_until()

    def _announce_scans(self, folders: list[Folder]) -> None:
        """Once for each index. Syncthing finishes its own scan first. A full disk must not keep this node behind."""
        for folder in folders:
            if folder.has_snapshots or self._is_scanned(folder):
                continue
            with suppress(OSError):
                (folder.path / SCANNED).mkdir()
            try:
                self._syncthing.ask("POST", "db/scan", folder=folder.id, sub=SCANNED)
            finally:
                with suppress(OSError):
                    (folder.path / SCANNED).rmdir()
            self._syncthing.ask("POST", "db/scan", folder=folder.id, sub=SCANNED)

    def _is_scanned(self, folder: Folder) -> bool:
        return self._syncthing.announced(folder.id, SCANNED) is not None

    def _peers(self) -> list[str]:
        return [device for device in self._settings.devices if device != self._own_id]

    def _connected_peers(self) -> list[str]:
        connections = self._syncthing.ask("GET", "system/connections")["connections"]
        return [peer for peer in self._peers() if connections.get(peer, {}).get("connected")]

    def _await_index(self, quiet_steps: int) -> None:
        """A node without files sends no entries, so a longer silence counts, too."""
        counts: deque[int] = deque(maxlen=QUIET_STEPS * 5)
        while self._peers():
            time.sleep(STEP_S)
            peers = self._connected_peers()
            if not peers:
                counts.clear()
                continue
            known = [
                self._syncthing.ask("GET", "db/completion", folder=folder.id, device=peer)["sequence"]
                for folder in self._folders
                for peer in peers
            ]
            counts.append(sum(known))
            steps = quiet_steps if counts[-1] > 0 else QUIET_STEPS * 5
            recent = list(counts)[-steps:]
            if len(recent) == steps and max(recent) - min(recent) < MAX_QUIET_ENTRIES:
                return

    def _is_second(self, folder: Folder) -> bool:
        """Two nodes may hold the same name. The one with visitors may have changed its file since, so it goes first."""
        record = self._records[folder.id]
        if folder.has_snapshots or folder.has_visitors():
            return False
        return record.holds_all or any(self._syncthing.announced(folder.id, name) is None for name in record.held)

    def _settle(self, folder: Folder) -> None:
        record = self._records[folder.id]
        if not folder.marker.is_dir():
            message = f"{folder.path} is not mounted"
            raise OSError(message)
        # Files come before their folders.
        names = [name for name, _ in walk(folder)][::-1] if record.holds_all else record.held
        for name in names:
            while not self._settle_name(folder, record, name):
                time.sleep(STEP_S)
        self._hold(folder, [], holds_all=False)

    def _drop_forgotten(self, folder: Folder) -> None:
        """Takes out the files that this node itself has changed or deleted, after the snapshot that it has come from.

        Syncthing would see conflicts, send the old content, and undo the deletions (folder_sendrecv.go, inConflict).
        """
        outdated = []
        for name in self._syncthing.list_needed(folder.id):
            found = inspect(folder.path / name)
            if found is None or stat.S_ISDIR(found.st_mode):
                continue
            own = self._syncthing.forgotten_change(folder.id, name, self._own_id)
            if own is not None and (own.kind == "link" or is_same(found.st_size, found.st_mtime, own)):
                outdated.append((name, found))
        for start in range(0, len(outdated), MAX_HELD):
            part = outdated[start : start + MAX_HELD]
            self._hold(folder, [name for name, _ in part], holds_all=False)
            for name, found in part:
                self._remove(folder, folder.path / name, found, Verdict.OUTDATED)
        self._hold(folder, [], holds_all=False)

    def _settle_name(self, folder: Folder, record: FolderRecord, name: str) -> bool:
        """Returns False if the file has changed meanwhile."""
        path = folder.path / name
        found = inspect(path)
        if found is None:
            return True
        other = self._syncthing.announced(folder.id, name)
        # The address may have come and gone, which has ended the wait for the whole index.
        is_copy = self._is_copy(folder) and self._is_scanned(folder)
        if stat.S_ISDIR(found.st_mode):
            is_deleted = other is not None and other.kind == "deleted" and found.st_ctime < time.time() - 60
            if is_deleted or (is_copy and other is None):
                with suppress(OSError):
                    path.rmdir()
            return True
        is_link = stat.S_ISLNK(found.st_mode)
        if not (is_link or stat.S_ISREG(found.st_mode)) or (not folder.has_snapshots and is_sqlite_file(path)):
            return True
        announced_at = 0 if other is None else other.changed_by.get(self._own_id[:7], 0)
        is_restored = record.restored_at is not None and found.st_ctime < record.restored_at
        own = HeldFile(
            is_link=is_link,
            size=found.st_size,
            modified_at=found.st_mtime,
            is_suspect=record.suspects.get(name) == found.st_ctime_ns,
            is_restored=is_restored,
            is_copy=is_restored and is_copy,
            may_be_unsent=record.had_visitors and announced_at < int(found.st_mtime),
            should_stay=record.holds_all or folder.has_snapshots or folder.has_visitors(),
        )
        verdict = decide(own, other)
        if verdict is Verdict.REPLACES and other is not None:
            self._replaced[path] = other
        if verdict is Verdict.STAYS and other is not None and other.kind == "file":
            self._same[path] = other
        if verdict in {Verdict.STAYS, Verdict.REPLACES}:
            return True
        return self._remove(folder, path, found, verdict)

    def _remove(self, folder: Folder, path: Path, found: os.stat_result, verdict: Verdict) -> bool:
        if not folder.has_snapshots:
            if verdict is Verdict.OUTDATED:
                return keep_as_version(self._settings, path, found)
            return set_aside(self._settings, path, found)
        if not is_unchanged(path, found):
            return False
        path.unlink()
        return True

    def _hold(self, folder: Folder, names: list[str], *, holds_all: bool) -> None:
        """Releases all other names."""
        record = self._records[folder.id]
        if (record.held, record.holds_all) == (names, holds_all):
            return
        record.held, record.holds_all = names, holds_all
        if not record.is_holding:
            record.suspects, record.restored_at = {}, None
        write_records(self._settings.state, self._records)
        write_held(folder, record)
        self._syncthing.scan(folder.id)

    def _await_files(self) -> None:
        while behind := [folder for folder in self._folders if self._records[folder.id].is_behind]:
            for folder in behind:
                status = self._syncthing.ask("GET", "db/status", folder=folder.id)
                if status["needTotalItems"] == 0 and not status.get("error"):
                    self._records[folder.id].is_behind = False
                    write_records(self._settings.state, self._records)
            time.sleep(STEP_S / 2)
