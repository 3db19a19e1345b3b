"""Remembers removed sessions, so that a node that was away, or went back to a snapshot, does not bring them back.

The file has a line `logout|clean-up NAME TIME` for each, and a line `forgotten FOLDER-INODE TIME`.
"""

import os
import re
import time
from collections.abc import Callable
from typing import NamedTuple

from relais.system.files import write_file
from relais.system.output import log

KEPT_NS = 86_400 * 10**9
MOST_KEPT = 100_000
LINE = re.compile(r"^(logout|clean-up|forgotten) (\S+) (\d+)\n", re.MULTILINE)


class Removal(NamedTuple):
    """Copies from before `time` are outdated. It comes from the session's own time, so no clocks are compared."""

    time: int
    is_logout: bool


class Removals:
    """`forgotten` is the time of the latest removal that is no longer in the list."""

    def __init__(self, path: str, folder_inode: int) -> None:
        self.path, self.folder_inode = path, folder_inode
        self.by_name: dict[str, Removal] = {}
        self.forgotten = 0
        self.unsaved: list[str] = []
        self.on_change: Callable[[], None] = lambda: None
        # A power cut may have left half a line, so the first write replaces the file.
        self.must_rewrite = True
        self.lines = 0
        try:
            with open(path, errors="replace") as file:
                text = file.read()
        except FileNotFoundError:
            text = ""
        for kind, name, at in LINE.findall(text):
            if kind != "forgotten":
                self.add(name, Removal(int(at), kind == "logout"))
            elif name == str(folder_inode):
                # Otherwise its disk is not mounted, or new: old sessions are missing there without a removal.
                self.forgotten = int(at)

    def add(self, name: str, removal: Removal) -> None:
        known = self.by_name.get(name)
        if known is None or removal > known:
            self.by_name[name] = removal
            self.unsaved.append(line_of(name, removal))
            self.on_change()

    def logout_time(self, name: str) -> int:
        known = self.by_name.get(name)
        return known.time if known and known.is_logout else 0

    def forget_old(self) -> None:
        oldest = time.time_ns() - KEPT_NS
        latest_first = sorted(self.by_name.items(), key=lambda each: each[1], reverse=True)
        for place, (name, removal) in enumerate(latest_first):
            if place >= MOST_KEPT or removal.time < oldest:
                self.forgotten = max(self.forgotten, removal.time)
                del self.by_name[name]
        self.must_rewrite |= self.lines > 2 * len(self.by_name) + 1000

    def take_unsaved(self) -> tuple[list[str], bool]:
        """Returns lines for `save`, and whether they replace the file."""
        lines, is_whole = self.unsaved, self.must_rewrite
        if is_whole:
            lines = [f"forgotten {self.folder_inode} {self.forgotten}\n"]
            lines += [line_of(name, removal) for name, removal in self.by_name.items()]
        self.lines = len(lines) + (0 if is_whole else self.lines)
        self.unsaved, self.must_rewrite = [], False
        return lines, is_whole

    def save(self, lines: list[str], *, is_whole: bool) -> bool:
        """Returns whether it worked. A full disk must not end the copying."""
        try:
            if is_whole:
                write_file(self.path, "".join(lines))
            else:
                with open(self.path, "a") as file:
                    file.writelines(lines)
                    file.flush()
                    os.fsync(file.fileno())
        except OSError as error:
            log(f"{self.path}: {error}")
            return False
        return True


def line_of(name: str, removal: Removal) -> str:
    return f"{'logout' if removal.is_logout else 'clean-up'} {name} {removal.time}\n"
