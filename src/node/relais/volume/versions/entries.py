"""Which files of a volume get versions, and how one is copied. No link is followed at the end of a path."""

import errno
import os
import shutil
import stat
from collections.abc import Collection
from contextlib import suppress

from relais.clients.store_files import NAMES, engine_of
from relais.system.files import remove

JOURNALS = ("-wal", "-shm", "-journal", ".wal")
ACLS = {"system.posix_acl_access", "system.posix_acl_default"}


def look(path: str) -> os.stat_result | None:
    """Returns None if it is not there. Other errors are raised."""
    try:
        return os.lstat(path)
    except FileNotFoundError:
        return None


def is_same(one: os.stat_result | None, other: os.stat_result | None) -> bool:
    if one is None or other is None or stat.S_IFMT(one.st_mode) != stat.S_IFMT(other.st_mode):
        return False
    return stat.S_ISDIR(one.st_mode) or (one.st_size, one.st_mtime_ns) == (other.st_size, other.st_mtime_ns)


# ---- An old piece would damage a store ----
def is_server(names: Collection[str]) -> bool:
    """For the names in a folder. All that is below it belongs to that server."""
    return any(map(NAMES["a database server"].fullmatch, names))


def is_store(names: Collection[str]) -> bool:
    """For the names in a folder. The files in it belong together. root.bolt is bleve's."""
    signs = NAMES["LevelDB or RocksDB"], NAMES["Lucene"]
    return "root.bolt" in names or any(any(map(each.fullmatch, names)) for each in signs)


def is_journal(name: str, names: Collection[str]) -> bool:
    return any(name.endswith(each) and name.removesuffix(each) in names for each in JOURNALS)


def is_database(path: str, found: os.stat_result | None) -> bool:
    return found is not None and stat.S_ISREG(found.st_mode) and bool(engine_of(path, found.st_size))


# ---- Copies ----
def make_draft(source: str, draft: str) -> None:
    """Copies a file or a link, with its owner, mode, attributes and time."""
    remove(draft)
    found = os.lstat(source)
    if stat.S_ISLNK(found.st_mode):
        os.symlink(os.readlink(source), draft)
        os.lchown(draft, found.st_uid, found.st_gid)
        os.utime(draft, ns=(found.st_atime_ns, found.st_mtime_ns), follow_symlinks=False)
        return
    with (
        open(os.open(source, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as old,
        open(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as new,
    ):
        found = os.fstat(old.fileno())
        if not stat.S_ISREG(found.st_mode):
            raise OSError("it is not a regular file")
        shutil.copyfileobj(old, new, 1 << 20)
        new.flush()
        give_rights(old.fileno(), new.fileno())
        os.utime(new.fileno(), ns=(found.st_atime_ns, found.st_mtime_ns))
        os.fsync(new.fileno())


def give_rights(source: str | int, target: str | int) -> None:
    """Each is a descriptor, or a path that only root can change, and no link."""
    found = os.stat(source)
    os.chown(target, found.st_uid, found.st_gid)
    try:
        # A new file has inherited those of its folder.
        for name in ACLS.intersection(os.listxattr(target)):
            os.removexattr(target, name)
        for name in os.listxattr(source):
            os.setxattr(target, name, os.getxattr(source, name))
    except OSError as error:
        if error.errno != errno.ENOTSUP:
            raise
    os.chmod(target, stat.S_IMODE(found.st_mode))


def make_parents(like: str, top: str, path: str) -> None:
    """Makes the folders above `path` in `top`, with the rights that they have in `like`. Both are root's."""
    parts = path.split("/")
    for folder in ("/".join(parts[:count]) for count in range(len(parts))):
        with suppress(FileExistsError):
            os.mkdir(f"{top}/{folder}", 0o700)
            give_rights(f"{like}/{folder}", f"{top}/{folder}")
