"""PHP's sessions on this node. Any program may write into their folder, so links are not followed."""

import fcntl
import glob
import os
import pwd
import re
import stat
import time
from collections.abc import Callable
from contextlib import suppress
from functools import lru_cache
from typing import NamedTuple

from relais.sessions.compare import Copy
from relais.sessions.removals import Removal, Removals
from relais.system.writeback import sync_file_system

# PHP's own names (mod_files.c, ps_files_valid_key). Nothing else is sent, or written.
# A site with a user has them in its own subfolder.
NAME = re.compile(r"(?:site-[A-Za-z0-9._-]+/)?sess_[A-Za-z0-9,-]{1,256}")
LARGEST = 64 << 20
# Linux writes a file to its disk after 30 s.
UNCERTAIN_NS = 60 * 10**9
# For more files, one sync of their file system is faster.
MOST_SYNCED_SINGLY = 200
# The only usual format of sessions that may end with a zero.
IGBINARY = b"\0\0\0\2"


class Session(NamedTuple):
    user: str
    time: int
    content: bytes


class FileState(NamedTuple):
    time: int
    size: int


def find_places(path: str) -> list[str]:
    """Returns how the names of sessions begin. Nobody but root can replace a subfolder of root."""
    places = [""]
    for each in sorted(glob.glob("site-*", root_dir=path)):
        with suppress(FileNotFoundError):
            about = os.lstat(os.path.join(path, each))
            if stat.S_ISDIR(about.st_mode) and about.st_uid == os.geteuid():
                places.append(f"{each}/")
    return places


class Folder:
    def __init__(self, path: str, removals: Removals) -> None:
        self.path, self.removals = path, removals
        self.places = find_places(path)
        for unfinished in glob.glob(self.at(".relais-*")):
            os.unlink(unfinished)
        found = self.scan()
        # Each file as it was last seen or written. A copy from another node is not sent back.
        self.seen = {name: FileState(about.st_mtime_ns, about.st_size) for name, about in found.items()}
        # See Copy for these three.
        last = max((about.st_ctime_ns for about in found.values()), default=0)
        self.uncertain = {name for name, about in found.items() if about.st_ctime_ns > last - UNCERTAIN_NS}
        self.damaged = {name for name, about in found.items() if about.st_size == 0 or self.ends_in_zeros(name)}
        self.unsent: set[str] = set()
        self.unsynced = set(self.uncertain)
        self.on_change: Callable[[], None] = lambda: None
        # Deleted by this program, until the kernel has reported that.
        self.deleted: set[str] = set()

    def at(self, name: str) -> str:
        return os.path.join(self.path, name)

    def scan(self) -> dict[str, os.stat_result]:
        found = {}
        for place in self.places:
            with suppress(FileNotFoundError), os.scandir(self.at(place)) as entries:
                for entry in entries:
                    with suppress(FileNotFoundError):
                        if NAME.fullmatch(place + entry.name) and entry.is_file(follow_symlinks=False):
                            found[place + entry.name] = entry.stat(follow_symlinks=False)
        return found

    def has_place_for(self, name: str) -> bool:
        return NAME.fullmatch(name) is not None and name[: name.find("/") + 1] in self.places

    def ends_in_zeros(self, name: str) -> bool:
        session = self.read(name) if name in self.uncertain else None
        return session is not None and session.content.endswith(b"\0") and not session.content.startswith(IGBINARY)

    def copies(self) -> dict[str, Copy]:
        return {
            name: Copy(
                is_whole=name not in self.damaged,
                is_unsent=name in self.unsent,
                time=about.st_mtime_ns,
                is_certain=name not in self.uncertain,
                size=about.st_size,
            )
            for name, about in self.scan().items()
        }

    def look(self, name: str) -> FileState | None:
        try:
            about = os.stat(self.at(name), follow_symlinks=False)
        except FileNotFoundError:
            return None
        return FileState(about.st_mtime_ns, about.st_size)

    def time_of(self, name: str) -> int | None:
        now = self.look(name)
        return now.time if now else None

    def read(self, name: str) -> Session | None:
        """Returns None while PHP writes it: the end of that is the next change."""
        try:
            file = os.open(self.at(name), os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
        except OSError:
            return None
        try:
            about = os.fstat(file)
            if not stat.S_ISREG(about.st_mode) or about.st_nlink != 1:
                return None
            content = os.pread(file, min(about.st_size + 65536, LARGEST), 0)
            if not content and (not take_lock(file) or os.fstat(file).st_size):
                return None
            return Session(account(about.st_uid, int(time.monotonic())).pw_name, about.st_mtime_ns, content)
        except KeyError:
            return None
        finally:
            os.close(file)

    # ---- Changes by PHP ----

    def note_change(self, name: str) -> bool:
        """Returns whether the other nodes have to get it."""
        before, now = self.seen.get(name), self.look(name)
        if now is None or now == before:
            return False
        if now.size == 0 and before and before.size:
            session = self.read(name)
            if session is None or session.content:
                return False
            # Many programs log out by emptying the session. Without this note it would look like damage.
            self.removals.add(name, Removal(now.time, is_logout=True))
        self.seen[name] = now
        # PHP renews the time of a session that it only reads.
        if name in self.damaged and before and now.size == before.size:
            return False
        self.note_written(name)
        self.unsent.add(name)
        return True

    def note_removal(self, name: str, *, is_logout: bool) -> None:
        before = self.seen.pop(name, None)
        self.note_written(name)
        if before or is_logout:
            at = before.time + 1 if before else time.time_ns() - 10**9
            # PHP may have begun the next session under this name already.
            self.removals.add(name, Removal(min(at, self.time_of(name) or at), is_logout))

    def note_written(self, name: str) -> None:
        for names in (self.uncertain, self.damaged, self.unsent):
            names.discard(name)
        self.unsynced.add(name)
        self.on_change()

    # ---- Changes by other nodes ----

    def write(self, name: str, session: Session) -> None:
        try:
            owner = account(session.user, int(time.monotonic()))
            file = os.open(self.at(name), os.O_RDWR | os.O_NOFOLLOW | os.O_NONBLOCK)
        except FileNotFoundError:
            self.create(name, owner, session)
            return
        except (KeyError, OSError):
            return
        with open(file, "r+b") as opened:
            about = os.fstat(file)
            # Where PHP uses it at this moment, a visitor is here already, and the newer session is this one.
            if about.st_uid != owner.pw_uid or not stat.S_ISREG(about.st_mode) or not take_lock(file):
                return
            opened.write(session.content)
            opened.truncate()
            opened.flush()
            os.utime(file, ns=(session.time, session.time))
        self.seen[name] = FileState(session.time, len(session.content))
        self.note_written(name)

    def create(self, name: str, owner: pwd.struct_passwd, session: Session) -> None:
        """PHP refuses a session that belongs to another user, so it appears with its owner."""
        new = self.at(f".relais-{os.getpid()}")
        file = os.open(new, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        try:
            with open(file, "wb") as opened:
                opened.write(session.content)
                opened.flush()
                os.fchown(file, owner.pw_uid, owner.pw_gid)
                os.utime(file, ns=(session.time, session.time))
            os.link(new, self.at(name))
        except FileExistsError:
            return  # PHP has begun it here at the same time.
        finally:
            os.unlink(new)
        self.seen[name] = FileState(session.time, len(session.content))
        self.note_written(name)

    def delete(self, name: str) -> None:
        with suppress(FileNotFoundError):
            os.unlink(self.at(name))
            self.deleted.add(name)
        self.seen.pop(name, None)
        self.note_written(name)

    # ---- To the disk ----

    def sync(self, names: set[str]) -> None:
        """PHP never syncs a session."""
        if len(names) > MOST_SYNCED_SINGLY:
            with suppress(OSError):
                sync_file_system(self.path)
            return
        for path in [*map(self.at, names), *{self.at(os.path.dirname(name) or ".") for name in names}]:
            # It may be gone, or not be a file.
            with suppress(OSError):
                sync_entry(path)


def sync_entry(path: str) -> None:
    """Follows no link, and does not wait at a pipe."""
    file = os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
    try:
        os.fsync(file)
    finally:
        os.close(file)


@lru_cache(maxsize=16)
def account(user: int | str, _second: int) -> pwd.struct_passwd:
    """Reads /etc/passwd once in each second. Raises KeyError."""
    return pwd.getpwuid(user) if isinstance(user, int) else pwd.getpwnam(user)


def take_lock(file: int) -> bool:
    try:
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True
