"""Makes a replicated folder equal to a copy, file by file, as an application would.

The folder belongs to the site. So root opens it part by part, and follows no link.
"""

import os
import shutil
import stat
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from typing import BinaryIO

# Syncthing does not replicate this name.
DRAFT = ".syncthing.relais-restore.tmp"
SQLITE = b"SQLite format 3\0"
JOURNALS = ("-wal", "-shm", "-journal")


@dataclass
class Mirror:
    is_excepted: Callable[[str], object]
    writes: bool
    # For a mirrored volume: owners, modes and extended attributes are those of the copy.
    is_exact: bool = False
    # The accounts of containers have the same numbers on each node.
    is_of_stack: bool = False
    # Paths, by what happens to them.
    changes: dict[str, list[str]] = field(default_factory=lambda: {"restored": [], "replaced": [], "removed": []})
    users: dict[int, int] = field(default_factory=dict)
    groups: dict[int, int] = field(default_factory=dict)

    def follow(self, copy: str, folder: str) -> None:
        """The owner may have another number on this node, or the site another user by now."""
        then, now = os.stat(copy), os.stat(folder)
        self.users, self.groups = {then.st_uid: now.st_uid}, {then.st_gid: now.st_gid}
        if self.is_of_stack:
            self.users, self.groups = {}, {}
        with _entered(folder) as live:
            self._folder(copy, live, folder)

    def _folder(self, copy: str, live: str, shown: str) -> None:
        wanted = set(os.listdir(copy))
        # A journal is removed before its database is replaced.
        for name in sorted(wanted | set(os.listdir(live)), reverse=True):
            if not self.is_excepted(f"{shown}/{name}"):
                then = os.lstat(f"{copy}/{name}") if name in wanted else None
                self._entry(then, f"{copy}/{name}", f"{live}/{name}", f"{shown}/{name}")

    def _entry(self, then: os.stat_result | None, copy: str, live: str, shown: str) -> None:
        now = None
        with suppress(FileNotFoundError):
            now = os.lstat(live)
        if any(each and stat.S_IFMT(each.st_mode) not in _REPLICATED for each in (then, now)):
            return
        if now and (not then or stat.S_IFMT(now.st_mode) != stat.S_IFMT(then.st_mode)):
            if not (shown.endswith("-shm") or (shown.endswith(JOURNALS) and now.st_size == 0)):
                self.changes["removed"] += _files_in(live, shown)
            if self.writes:
                _remove(live, now)
            now = None
        if not then:
            return
        if not now and not self.writes:
            self.changes["restored"] += _files_in(copy, shown)
        elif stat.S_ISDIR(then.st_mode):
            if not now:
                os.mkdir(live, 0o700)
            with _entered(live) as inside:
                if self.writes:
                    self._give(inside, then, copy)
                self._folder(copy, inside, shown)
        elif not now or not _is_same(copy, then, live, now) or self._has_other_rights(copy, then, live, now):
            self.changes["replaced" if now else "restored"].append(shown)
            if self.writes:
                self._put(copy, then, live, now)

    def _owner(self, then: os.stat_result) -> tuple[int, int]:
        return self.users.get(then.st_uid, then.st_uid), self.groups.get(then.st_gid, then.st_gid)

    def _has_other_rights(self, copy: str, then: os.stat_result, live: str, now: os.stat_result) -> bool:
        if not self.is_exact:
            return False
        owners = [(each.st_uid, each.st_gid, each.st_mode) for each in (then, now)]
        return owners[0] != owners[1] or _attributes_of(copy) != _attributes_of(live)

    def _give(self, opened: str | int, then: os.stat_result, copy: str) -> None:
        os.chown(opened, *self._owner(then))
        os.chmod(opened, then.st_mode & (0o3777 if stat.S_ISDIR(then.st_mode) else 0o777))
        if self.is_exact:
            wanted = _attributes_of(copy)
            for name in set(os.listxattr(opened)) - wanted.keys():
                os.removexattr(opened, name)
            for name, value in wanted.items():
                os.setxattr(opened, name, value)
            os.chmod(opened, stat.S_IMODE(then.st_mode))

    def _put(self, copy: str, then: os.stat_result, live: str, now: os.stat_result | None) -> None:
        draft = f"{os.path.dirname(live)}/{DRAFT}"
        with suppress(FileNotFoundError):
            os.unlink(draft)
        if stat.S_ISLNK(then.st_mode):
            os.symlink(os.readlink(copy), draft)
            os.lchown(draft, *self._owner(then))
        else:
            with _read(copy) as source, open(draft, "xb") as file:
                shutil.copyfileobj(source, file)
                file.flush()
                # Syncthing and PHP know a file by its time. A database with an old one would count as damaged.
                is_new = is_sqlite(copy) or (now and int(now.st_mtime) == int(then.st_mtime))
                at = time.time_ns() if is_new else then.st_mtime_ns
                os.utime(file.fileno(), ns=(at, at))
                self._give(file.fileno(), then, copy)
                os.fsync(file.fileno())
        os.replace(draft, live)


_REPLICATED = (stat.S_IFDIR, stat.S_IFREG, stat.S_IFLNK)


def is_sqlite(path: str) -> bool:
    if os.path.islink(path) or not os.path.isfile(path):
        return False
    with _read(path) as file:
        return file.read(len(SQLITE)) == SQLITE


@contextmanager
def _entered(folder: str) -> Iterator[str]:
    handle = os.open(folder, os.O_DIRECTORY | os.O_NOFOLLOW)
    try:
        yield f"/proc/self/fd/{handle}"
    finally:
        os.close(handle)


def _read(path: str) -> BinaryIO:
    return open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb")


def _attributes_of(path: str) -> dict[str, bytes]:
    with suppress(FileNotFoundError):
        names = os.listxattr(path, follow_symlinks=False)
        return {name: os.getxattr(path, name, follow_symlinks=False) for name in names}
    return {}


def _remove(path: str, seen: os.stat_result) -> None:
    if stat.S_ISDIR(seen.st_mode):
        shutil.rmtree(path)
    else:
        os.unlink(path)


def _files_in(top: str, shown: str) -> list[str]:
    if os.path.islink(top) or not os.path.isdir(top):
        return [shown]
    return [f"{shown}{folder[len(top) :]}/{name}" for folder, _, names in os.walk(top) for name in names]


def _is_same(copy: str, then: os.stat_result, live: str, now: os.stat_result) -> bool:
    """By content, because an intruder can set the time of a file."""
    if stat.S_ISLNK(then.st_mode):
        return os.readlink(copy) == os.readlink(live)
    if (then.st_size, then.st_mode & 0o777) != (now.st_size, now.st_mode & 0o777):
        return False
    with suppress(FileNotFoundError), _read(copy) as one, _read(live) as other:
        while block := one.read(1 << 20):
            if block != other.read(1 << 20):
                return False
        return True
    return False
