"""Moves data into their place. Nothing is deleted: what is in the way is set aside."""

import os
import stat
from collections.abc import Collection, Iterator
from contextlib import suppress

from relais.offsite.programs import call
from relais.offsite.restore.progress import HOME

# Files that this machine had where the backup belongs.
BEFORE = f"{HOME}/before"


def names_in(folder: str) -> list[str]:
    """Without what belongs to the file system, or to this program."""
    names = os.listdir(folder) if os.path.isdir(folder) else []
    return sorted(name for name in names if name != "lost+found" and not name.startswith(".relais-restore"))


def paths_in(top: str) -> Iterator[str]:
    yield top
    if is_folder(top):
        for folder, folders, files in os.walk(top):
            yield from (f"{folder}/{name}" for name in (*folders, *files))


def is_folder(path: str) -> bool:
    return os.path.isdir(path) and not os.path.islink(path)


def set_aside(path: str) -> None:
    kept = BEFORE + path
    while os.path.lexists(kept):
        kept += "+"
    os.makedirs(os.path.dirname(kept), 0o700, exist_ok=True)
    call("mv", "-T", "--", path, kept)


def make_room(folder: str, spared: Collection[str] = ()) -> None:
    """Folders stay: one of them may be a disk."""
    for path in (f"{folder}/{name}" for name in names_in(folder)):
        if not is_folder(path):
            set_aside(path)
        elif os.path.realpath(path) not in spared:
            make_room(path, spared)


def make_room_for(source: str, folder: str) -> None:
    """Other files stay, such as the agent of the new machine's provider."""
    for name in names_in(source):
        one, other = f"{source}/{name}", f"{folder}/{name}"
        if is_folder(one) and is_folder(other):
            make_room_for(one, other)
        elif os.path.lexists(other):
            set_aside(other)


def move_into(source: str, folder: str) -> None:
    """A run that was cut off continues with the rest."""
    found = os.stat(source)
    for name in names_in(source):
        one, other = f"{source}/{name}", f"{folder}/{name}"
        if is_folder(one) and is_folder(other):
            move_into(one, other)
            continue
        try:
            os.rename(one, other)
        except OSError:
            call("mv", "-T", "--", one, other)
    os.chown(folder, found.st_uid, found.st_gid)
    os.chmod(folder, stat.S_IMODE(found.st_mode))
    for name, acl in acls_of(source).items():
        os.setxattr(folder, name, acl)


def acls_of(path: str) -> dict[str, bytes]:
    with suppress(OSError):
        names = os.listxattr(path, follow_symlinks=False)
        return {name: os.getxattr(path, name) for name in names if name.startswith("system.posix_acl_")}
    return {}


def make_folder(path: str) -> None:
    """Programs have to get through the folders above their own."""
    call("sh", "-c", 'umask 022; mkdir -p -- "$1"', "sh", path)
