"""The files of snapshots. A version reads lan-master=812,lan-slave=40,v2.

VERSION.db           the whole database
VERSION~BASE.part    the pages that differ from BASE.db: what changes in a large database is sent alone
VERSION.gone         the database was deleted
VERSION.about        its digest, and the numbers that its version leaves out. Without `,v2`, there is none
VERSION.last         nothing was written after it
"""

import hashlib
import os
import re
import time
from collections.abc import Iterable
from contextlib import suppress
from functools import lru_cache
from typing import Any, NamedTuple

from relais.sqlite import live
from relais.sqlite.home import Home, key_of, version_in
from relais.sqlite.versions import Version, read_gaps
from relais.system.files import read_json, remove, sync_path
from relais.system.output import log
from relais.system.sqlite_files import is_database

NAME = re.compile(r"([^~]+)(?:~(.+))?\.(db|gone|part)")
# A part begins with the size of the database.
HEAD_BYTES = 8


class Snapshot(NamedTuple):
    file: str
    # The whole database, and the part that belongs to it, or nothing.
    base: str
    part: str
    version: Version
    at: float

    @property
    def is_gone(self) -> bool:
        return self.file.endswith(".gone")

    @property
    def writer(self) -> str:
        return self.file.split("/")[-3]

    def files(self) -> set[str]:
        return {each for file in (self.base, self.part) if file for each in (file, about_of(file))}


def about_of(file: str) -> str:
    return re.sub(r"(?:~[^/]+)?\.(?:db|gone|part)\Z", ".about", file)


def last_mark(file: str) -> str:
    return f"{file.rpartition('.')[0]}.last"


@lru_cache(maxsize=500)
def read_about(file: str) -> dict[str, Any]:
    """Raises ValueError until it has arrived."""
    if not (about := about_of(file)).endswith(",v2.about"):
        return {}
    if not isinstance(found := read_json(about), dict):
        raise ValueError(about)
    return found


def read_snapshot(file: str) -> Snapshot | None:
    """Returns None if it is no snapshot, or has not arrived as a whole."""
    folder, _, name = file.rpartition("/")
    if not (found := NAME.fullmatch(name)):
        return None
    base, part = (f"{folder}/{found[2]}.db", file) if found[3] == "part" else (file, "")
    numbers = {node: int(number) for node, number in re.findall(r"([^,]+)=(\d+)", found[1])}
    try:
        read_about(base)
        version, at = Version(numbers, read_gaps(read_about(file).get("gaps"))), os.stat(file).st_mtime
    except (OSError, ValueError):
        return None
    return Snapshot(file, base, part, version, at) if os.path.exists(base) else None


def list_snapshots(*folders: str) -> list[Snapshot]:
    return [each for folder in folders for file in live.list_folder(folder) if (each := read_snapshot(file))]


def folders_of(home: Home, path: str) -> list[str]:
    """That of each node."""
    return [f"{each}/{key_of(path)}" for each in live.list_folder(home.snapshots)]


def number_of(home: Home, file: str) -> int:
    """How many snapshots this node had made, by the name of a file."""
    found = re.search(rf"(?:^|,){re.escape(home.node)}=(\d+)", os.path.basename(file).partition("~")[0])
    return int(found[1]) if found else 0


def own_files(home: Home, path: str) -> list[str]:
    """This node's newest snapshot: a whole database, and the part that belongs to it, if there is one."""
    folder = home.own_folder(path)
    files = [each for each in live.list_folder(folder) if each.endswith((".db", ".part"))]
    if not (newest := max(files, key=lambda file: number_of(home, file), default="")):
        return []
    base = re.search(r"~([^/]+)\.part\Z", newest)
    return [f"{folder}/{base[1]}.db", newest] if base else [newest]


def digest_of(file: str) -> str:
    with open(file, "rb") as opened:
        return hashlib.file_digest(opened, "sha1").hexdigest()


@lru_cache(maxsize=500)
def has_digest(file: str, *_identity: int) -> bool:
    wanted: str | None = read_about(file).get("digest")
    if not (is_same := wanted is None or wanted == digest_of(file)):
        log(f"{file} is damaged, and is not used")
    return is_same


def is_sound(snapshot: Snapshot) -> bool:
    """Whether its files have the content that they were made with."""
    if snapshot.is_gone:
        return True
    with suppress(OSError, ValueError):
        found = {file: os.stat(file) for file in (snapshot.base, snapshot.part) if file}
        if found[snapshot.base].st_size % 512 or any(each.st_size < HEAD_BYTES for each in found.values()):
            return False
        return is_database(snapshot.base) and all(
            has_digest(file, each.st_ino, each.st_size, each.st_mtime_ns) for file, each in found.items()
        )
    return False


def find_newest(home: Home, path: str) -> Snapshot | None:
    """The best snapshot that this node has not made, or has forgotten."""
    own, best = version_in(home.known.get(path)), None
    for each in list_snapshots(*folders_of(home, path)):
        is_foreign = each.writer != home.node or own.went_back(each.version, home.node)
        if is_foreign and (best is None or is_better(each, best)) and (own.covers(each.version) or is_sound(each)):
            best = each
    return best


def is_better(one: Snapshot, other: Snapshot) -> bool:
    ours, theirs = one.version, other.version
    if ours.covers(theirs):
        return True
    if theirs.covers(ours) or ours.must_yield(theirs, one.writer):
        return False
    return theirs.must_yield(ours, other.writer) or ours.lead(theirs) > 0


def remove_all_but(files: Iterable[str], needed: set[str]) -> None:
    for file in (each for each in files if each not in needed):
        remove(file)


# ---- The last versions that the live file had. They show what it got since one that another node has ----
def list_history(home: Home, path: str) -> list[Snapshot]:
    """The latest first."""
    return sorted(list_snapshots(home.file("history", path)), key=lambda each: -sum(each.version.numbers.values()))


def remember(home: Home, path: str, snapshot: Snapshot) -> None:
    """Keeps a hundred, or 100 MB of parts, and an earlier whole database only for a minute."""
    live.make_folder(folder := home.file("history", path))
    for file in snapshot.files():
        with suppress(OSError):
            os.link(file, f"{folder}/{os.path.basename(file)}")
    if not (history := list_history(home, path)):
        return
    needed, size = history[0].files(), 0
    for each in history[1:100]:
        if (size := size + live.size_of(each.part)) > 100e6:
            break
        if each.base == history[0].base or each.at >= time.time() - 60:
            needed |= each.files()
    remove_all_but(live.list_folder(folder), needed)
    sync_path(folder)
