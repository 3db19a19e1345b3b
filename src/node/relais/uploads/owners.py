"""Copies the owners of files, in the volumes of a stack whose containers write as several users.

The node that ran the containers last lists the owners, and Syncthing copies that list with the snapshots.
The others give their files these owners. Syncthing's own `syncOwnership` would take each new ctime of a folder for a
change, and so undo the deletion of folders. Its `copyOwnershipFromParent` would also change files that are there.
"""

import json
import os
import socket
from contextlib import suppress
from pathlib import Path

from relais.system import paths
from relais.uploads.disk import inspect, make_folders, replace_text
from relais.uploads.owner_list import OwnerList, Rule
from relais.uploads.settings import Folder, Settings

# The program `stack` has a folder there while it has containers.
STACKS = Path(paths.STACKS)


class Owners:
    """Each round gets the names that have changed."""

    def __init__(self, settings: Settings, folder: Folder, node: str) -> None:
        self._folder, self._node, self._lists = folder, node, settings.state / "databases"
        # Says which list describes this very folder. A new disk may get the list that its node wrote before.
        self._note = settings.state / "owners-listed"
        self._list: OwnerList | None = None
        # The list's number, which grows with each change of its writer, and that node.
        self._rank = (0, "")
        self._seen: dict[Path, tuple[int, int]] = {}
        self._is_leading = False

    def keep(self, names: set[str] | None, fetched: set[str]) -> None:
        """`names` is None if anything may have changed. `fetched` came from another node."""
        marker = inspect(self._folder.marker)
        if marker is None:
            self._list, self._seen = None, {}
            return
        if names is None or self._list is None:
            names, self._list, self._rank, self._seen = set(), None, (0, ""), {}
        self._learn(marker.st_ino)
        if self._list is not None:
            for name in fetched if self._is_leading else names:
                self._list.give(name)
        if (STACKS / self._folder.path.name).exists() and not self._is_leading:
            self._lead()
        if self._is_leading and self._list is not None:
            self._list.read(names)
            self._write(self._list, marker.st_ino)

    def _learn(self, marker: int) -> None:
        """Follows a list that is newer than the one in use."""
        if self._list is None:
            self._is_leading = False
        newest = max(self._read_changed(), key=lambda each: each[0], default=None)
        if newest is None or newest[0] < self._rank or (newest[0] == self._rank and self._is_leading):
            return
        former, self._rank = self._list, newest[0]
        is_own = self._rank[1] == self._node and _read(self._note) == f"{self._rank[0]} {marker}"
        if self._is_leading and (STACKS / self._folder.path.name).exists():
            # The nodes were apart. The files of the running containers count.
            self._lead()
        elif is_own:
            self._list, self._is_leading = OwnerList(self._folder, newest[1]), True
            self._list.read_all()
        else:
            self._list, self._is_leading = OwnerList(self._folder, newest[1]), False
            for top in [""] if former is None else self._list.differences(former):
                self._list.give_below(top)

    def _read_changed(self) -> list[tuple[tuple[int, str], dict[str, Rule]]]:
        found = []
        for file in self._lists.glob("*/owners"):
            now = inspect(file)
            if now is None or self._seen.get(file) == (now.st_ino, now.st_mtime_ns):
                continue
            self._seen[file] = (now.st_ino, now.st_mtime_ns)
            with suppress(FileNotFoundError, ValueError, KeyError, TypeError):
                content = json.loads(file.read_bytes())
                rules = {top: Rule(*each) for top, each in content["rules"].items()}
                found.append(((int(content["turn"]), file.parent.name), rules))
        return found

    def _lead(self) -> None:
        self._rank, self._is_leading = (self._rank[0] + 1, self._node), True
        if self._list is None:
            self._list = OwnerList(self._folder, {})
            self._list.read_all()
        self._list.is_changed = True

    def _write(self, owners: OwnerList, marker: int) -> None:
        if not owners.is_changed:
            return
        rules = {top: [rule.usual, rule.others] for top, rule in owners.rules.items()}
        file, text = self._lists / self._node / "owners", json.dumps({"turn": self._rank[0], "rules": rules})
        make_folders(file.parent)
        for path, content in ((self._note, f"{self._rank[0]} {marker}"), (file, text)):
            if _read(path) != content:
                replace_text(path, content)
        owners.is_changed = False


def _read(file: Path) -> str:
    with suppress(FileNotFoundError):
        return file.read_text(encoding="ascii", errors="replace")
    return ""


class Waiting:
    """The program `stack` connects before its containers start and after they have stopped, and waits for a round."""

    def __init__(self, settings: Settings) -> None:
        path = settings.state / "owners.sock"
        path.unlink(missing_ok=True)
        self.listener = socket.socket(socket.AF_UNIX)
        self.listener.bind(os.fspath(path))
        self.listener.listen()
        self.listener.setblocking(False)
        self._accepted: list[socket.socket] = []

    def begin_round(self) -> None:
        """Later connections wait for the next one."""
        with suppress(BlockingIOError):
            while True:
                self._accepted.append(self.listener.accept()[0])

    def end_round(self) -> None:
        """Lets them continue."""
        while self._accepted:
            self._accepted.pop().close()
