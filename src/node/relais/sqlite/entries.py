"""Names the rows that only a database in `kept` has. Nothing is merged.

The rows go to a file next to it, as SQL, and to all nodes, because they are entered where the visitors are.
`relais status` names that file with the command, which deletes it.
"""

import os
import time

from relais.sqlite import kept, live
from relais.sqlite.home import Home, key_of, run_beside, version_in
from relais.system.files import sync_path, write_file
from relais.system.output import log
from relais.system.process import Failed
from relais.system.sqlite_files import is_database

# Rows that were entered on another node arrive here within this time.
ARRIVE_S = 60


class Entries:
    def __init__(self, home: Home) -> None:
        self.home, self.apart = home, f"{home.kept}/without-address"
        self.compared: set[str] = set()
        self.look_again_at: dict[str, float] = {}

    def has_new(self) -> bool:
        return any(file not in self.compared and is_database(file) for file in live.list_folder(self.home.kept))

    def has_entered(self) -> bool:
        """Whether the admin has deleted a list."""
        named = (file for file in live.list_folder(self.home.kept) if os.path.exists(f"{file}.sql"))
        return any(not os.path.exists(kept.list_of(self.home, file)) for file in named)

    def list_kept(self) -> list[str]:
        return list(filter(is_database, [*live.list_folder(self.home.kept), *live.list_folder(self.apart)]))

    def compare(self, *, only_new: bool = False) -> None:
        """A database of which the live one has everything is not needed."""
        if not self.list_kept():
            return
        files = []
        # Another process may be setting one aside, and has not replaced its live file yet.
        with self.home.locked():
            files = self.list_kept()
        paths = {key_of(path): path for path in self.home.known}
        for file in files:
            path = paths.get(os.path.basename(file).partition(".")[2])
            if path is None:
                self.compared.add(file)
            elif (version := self.read_version(path)) is not None and not (only_new and file in self.compared):
                self.compared.add(file)
                if not live.is_absent(path) and not os.path.exists(kept.list_of(self.home, file)):
                    self.compare_one(file, path, version)

    def read_version(self, path: str) -> str | None:
        """None while the live file is being replaced: it may still have the rows, and lose them a moment later."""
        notes = self.home.known.get(path, {})
        return None if notes.get("placing") else version_in(notes).text()

    def compare_one(self, file: str, path: str, version: str) -> None:
        home, is_entered, now = self.home, os.path.exists(f"{file}.sql"), None
        before = filter(os.path.exists, [kept.former_of(home, file)])
        try:
            rows = run_beside(600, "missing-rows", "entered" if is_entered else "all", file, path, *before)
        except Failed as error:
            log(f"{file}: not compared with {path}: {error}")
            return
        with home.locked():
            now = self.read_version(path)
        # The result is worth nothing if another process has replaced the live file during the comparison.
        if now != version:
            return
        if rows and file.startswith(f"{self.apart}/"):
            append(f"{self.apart}/{key_of(path)}.sql", rows)
            kept.discard(home, file)
        elif not rows:
            kept.discard(home, file)
        elif not is_entered or time.monotonic() > self.look_again_at.setdefault(file, time.monotonic() + ARRIVE_S):
            self.look_again_at.pop(file, None)
            write_file(f"{file}.sql", rows)
            share(home, kept.list_of(home, file), f"-- {path}\n{rows}")


def share(home: Home, file: str, text: str) -> None:
    """Syncthing must not find the draft."""
    live.make_folder(os.path.dirname(file))
    write_file(draft := f"{home.state}/drafts/shared-{os.getpid()}", text)
    os.rename(draft, file)
    sync_path(os.path.dirname(file))


def append(file: str, text: str) -> None:
    with open(file, "ab") as end:
        end.write(os.fsencode(text))
    live.sync_files(file, os.path.dirname(file))
