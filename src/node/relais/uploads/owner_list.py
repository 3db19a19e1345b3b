"""A short description of who owns each name in a folder. Most files belong to the owner of their folder."""

import os
import re
import stat
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import accumulate

from relais.uploads.disk import inspect, walk
from relais.uploads.settings import Folder

# USER:GROUP, as numbers.
Owner = str
# These come and go with each request, and belong to the owner of their database.
_OF_DATABASE = re.compile(r"(?<=[^/])(?:-wal|-shm|-journal|\.relais-new)\Z")
# With more exceptions than these, most files of a folder may have another owner by now.
MANY = 64
# Syncthing runs with this group, the last one of `as-owner`. A name that has it still waits for its owner.
FETCHED = 99_999_999


@dataclass
class Rule:
    """The owners of the names directly in one folder."""

    usual: Owner
    others: dict[str, Owner] = field(default_factory=dict)


def owner_in(found: os.stat_result) -> Owner:
    """Returns the owner of a file."""
    return f"{found.st_uid}:{found.st_gid}"


class OwnerList:
    """Has a rule for each folder in which a name does not belong to the owner of that folder. The top is ''."""

    def __init__(self, folder: Folder, rules: dict[str, Rule]) -> None:
        self._folder, self.rules = folder, rules
        self.is_changed = False
        self._read_again_at: dict[str, int] = {}

    def owner_of(self, name: str) -> Owner:
        """Has an answer for any name, also for one that does not exist yet."""
        while name:
            name, _, base = name.rpartition("/")
            if rule := self.rules.get(name):
                return rule.others.get(base, rule.usual)
        return "0:0"

    # ---- From the disk to the list ----
    def read_all(self) -> None:
        """Replaces all rules."""
        former, self.rules, self.is_changed = OwnerList(self._folder, self.rules), {}, True
        fetched = self._read_folder("", is_first=True)
        for name in fetched:
            (former if former.rules else self).give(name)
        self.read(set(fetched))

    def read(self, names: set[str]) -> None:
        """Notes the owners of names that may have changed or gone."""
        states = {name: inspect(self._folder.path / name) for name in names if name and not self._is_log(name)}
        self._forget({name for name, found in states.items() if found is None})
        for name, found in sorted(states.items()):
            if found is not None and found.st_gid == FETCHED:
                self.give(name)
            elif found is not None and owner_in(found) != self.owner_of(name):
                self._set(name, owner_in(found))
                if stat.S_ISDIR(found.st_mode):
                    self._read_folder(name)

    def _is_log(self, name: str) -> bool:
        database = _OF_DATABASE.sub("", name)
        return database != name and os.path.isfile(self._folder.path / database)

    def _forget(self, gone: set[str]) -> None:
        for top in list(self.rules) if gone else []:
            if not gone.isdisjoint(accumulate(top.split("/"), "{}/{}".format)):
                del self.rules[top]
                self.is_changed = True
        for parent, _, base in (name.rpartition("/") for name in gone):
            if parent in self.rules and self.rules[parent].others.pop(base, None) is not None:
                self.is_changed = True

    def _set(self, name: str, owner: Owner) -> None:
        parent, _, base = name.rpartition("/")
        rule = self.rules.setdefault(parent, Rule(self.owner_of(parent)))
        rule.others[base], self.is_changed = owner, True
        if owner == rule.usual:
            del rule.others[base]
        if len(rule.others) > self._read_again_at.get(parent, MANY):
            self._read_folder(parent)

    def _read_folder(self, first: str, *, is_first: bool = False) -> list[str]:
        """A folder in it that has got another owner is read, too: its files may not have. Returns the fetched names."""
        waiting, fetched = [first], []
        while waiting:
            top, owners = waiting.pop(), {}
            for name, found in self._entries(top):
                is_fetched, listed = found.st_gid == FETCHED, self.owner_of(name)
                owner = listed if is_fetched else owner_in(found)
                if is_fetched:
                    fetched.append(name)
                if not (is_fetched and is_first):
                    owners[name.rpartition("/")[2]] = owner
                if stat.S_ISDIR(found.st_mode) and (is_first or owner != listed):
                    waiting.append(name)
            self._note_folder(top, owners)
        return fetched

    def _entries(self, top: str) -> Iterator[tuple[str, os.stat_result]]:
        with suppress(FileNotFoundError, NotADirectoryError), os.scandir(self._folder.path / top) as entries:
            for entry in entries:
                name = f"{top}/{entry.name}" if top else entry.name
                if self._folder.is_copied(name) and not self._is_log(name):
                    with suppress(FileNotFoundError):
                        yield name, entry.stat(follow_symlinks=False)

    def _note_folder(self, top: str, owners: dict[str, Owner]) -> None:
        own = self.owner_of(top)
        usual = Counter([own, *owners.values()]).most_common(1)[0][0]
        others = {base: owner for base, owner in owners.items() if owner != usual}
        self.rules.pop(top, None)
        if others or usual != own:
            self.rules[top] = Rule(usual, others)
        if len(others) > MANY // 2:
            self._read_again_at[top] = 2 * len(others)
        self.is_changed = True

    # ---- From the list to the disk ----
    def give(self, name: str) -> None:
        """Gives a file its owner."""
        found = inspect(self._folder.path / name) if name else None
        wanted = self.owner_of(_OF_DATABASE.sub("", name) if self._is_log(name) else name)
        if found is not None and owner_in(found) != wanted:
            user, group = map(int, wanted.split(":"))
            with suppress(FileNotFoundError, NotADirectoryError):
                os.chown(self._folder.path / name, user, group, follow_symlinks=False)

    def give_below(self, top: str) -> None:
        """Gives their owners to a name and to all that is in it."""
        self.give(top)
        if ".." not in top.split("/") and not os.path.islink(self._folder.path / top):
            for name, _ in walk(self._folder, top):
                self.give(name)

    def differences(self, former: "OwnerList") -> Iterator[str]:
        """Yields the names at and below which the two lists may differ."""
        for top in self.rules.keys() | former.rules.keys():
            new, old = (each.rules.get(top) or Rule(each.owner_of(top)) for each in (self, former))
            if new.usual != old.usual:
                yield top
            else:
                changed = {base for base, _ in new.others.items() ^ old.others.items()}
                yield from (f"{top}/{base}" if top else base for base in changed)
