"""Compares a snapshot of the volume with the node's last copy, and keeps what is gone or different."""

import os
import shutil
import stat
import time
from collections.abc import Callable, Collection

from relais.clients import git
from relais.system.files import remove
from relais.system.process import Failed, run
from relais.volume.versions import entries
from relais.volume.versions.history import History

# The snapshot delays backups and deploys. What is not copied by then waits for the next run.
COPY_S = 60
# A program can make paths that no other one can open.
LONGEST_PATH = 1024
KINDS = (stat.S_IFDIR, stat.S_IFREG, stat.S_IFLNK)


class Keeper:
    def __init__(self, history: History, top: str, is_excepted: Callable[[str], object], spare_bytes: int) -> None:
        """Nothing may change `top`. `is_excepted` gets paths that begin with a slash."""
        self.history, self.top, self.is_excepted, self.spare_bytes = history, top, is_excepted, spare_bytes
        self.kept, self.began, self.took_s = history.new_folder(), time.monotonic(), 0.0
        self.copies_from = self.began
        self.failures: list[str] = []
        self.is_complete = True
        self.git_locks: list[str] = []

    def run(self) -> None:
        """Raises Failed at its end. A folder that can't be read does not count as empty."""
        os.makedirs(self.history.present, 0o700, exist_ok=True)
        self.copies_from = time.monotonic()
        waiting = [""]
        while waiting:
            folder = waiting.pop()
            try:
                waiting += self.follow_folder(folder)
            except OSError as error:
                self.note(folder, error)
        self.took_s = time.monotonic() - self.began
        remove(self.history.draft)
        if os.path.exists(self.kept):
            run("sync", "-f", self.kept)
        if self.failures:
            raise Failed(self.failures[0])

    def note(self, path: str, error: OSError) -> None:
        self.failures.append(f"{path!r} is not copied: {error.strerror or error}")

    def follow_folder(self, folder: str) -> list[str]:
        """Returns the folders in it."""
        names = set(os.listdir(f"{self.top}/{folder}"))
        if entries.is_server(names):
            names = set()
        is_store, inner = entries.is_store(names), []
        for name in sorted(names.union(os.listdir(f"{self.history.present}/{folder}"))):
            path = folder + name
            try:
                now = self.find_wanted(path, names) if name in names else None
                if now and git.is_lock(f"{self.top}/{path}"):
                    self.git_locks.append(path)
                is_folder = now is not None and stat.S_ISDIR(now.st_mode)
                self.follow(path, None if is_store and not is_folder else now)
                if is_folder:
                    inner.append(f"{path}/")
            except OSError as error:
                self.note(path, error)
        return inner

    def find_wanted(self, path: str, names: Collection[str]) -> os.stat_result | None:
        is_journal = entries.is_journal(os.path.basename(path), names)
        if is_journal or len(os.fsencode(path)) > LONGEST_PATH or self.is_excepted(f"/{path}"):
            return None
        found = os.lstat(f"{self.top}/{path}")
        return found if stat.S_IFMT(found.st_mode) in KINDS else None

    def follow(self, path: str, now: os.stat_result | None) -> None:
        source, copy = f"{self.top}/{path}", f"{self.history.present}/{path}"
        before = entries.look(copy)
        if before and now and entries.is_same(before, now):
            if stat.S_ISLNK(now.st_mode):
                os.lchown(copy, now.st_uid, now.st_gid)
            elif (before.st_uid, before.st_gid, before.st_mode) != (now.st_uid, now.st_gid, now.st_mode):
                entries.give_rights(source, copy)
            return
        if before:
            entries.make_parents(self.history.present, self.kept, path)
            os.rename(copy, f"{self.kept}/{path}")
        if now is None or entries.is_database(source, now):
            return
        if stat.S_ISDIR(now.st_mode):
            os.mkdir(copy, 0o700)
            entries.give_rights(source, copy)
        elif time.monotonic() > self.copies_from + COPY_S:
            self.is_complete = False
        elif shutil.disk_usage(self.history.folder).free < now.st_size + self.spare_bytes:
            needed = (now.st_size + self.spare_bytes) / (1 << 30)
            raise Failed(f"{self.history.folder} needs {needed:.1f} GiB of free disk space")
        else:
            entries.make_draft(source, self.history.draft)
            os.rename(self.history.draft, copy)
