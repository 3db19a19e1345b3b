"""On the node with the address, a folder has two mounts: a read-only cover, and the volume's folder above that.

So whatever becomes of the upper one, no write for a visitor gets into the plain folder. Changes need the lock
`folders`.
"""

import ctypes
import hashlib
import os
from collections.abc import Iterable
from contextlib import suppress

from relais.system.files import read_text
from relais.volume.places import Volume

# linux/mount.h
READ_ONLY, REMOUNT, NO_LINKS, NO_DIRATIME, BIND, PRIVATE = 1, 32, 256, 2048, 4096, 1 << 18
DETACH = 2
PLAIN, COVERED, BOUND = range(3)

# mount(8) would leave a health check the time to find the cover.
libc = ctypes.CDLL(None, use_errno=True)


def mount(source: str, target: str, flags: int) -> None:
    if libc.mount(os.fsencode(source), os.fsencode(target), None, ctypes.c_ulong(flags), None) != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), target)


def detach(target: str) -> None:
    if libc.umount2(os.fsencode(target), DETACH) != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), target)


def list_mounts(process: str = "self") -> list[list[str]]:
    """The words of each line of mountinfo: proc_pid_mountinfo(5)."""
    return [line.split() for line in read_text(f"/proc/{process}/mountinfo").splitlines()]


def state_of(path: str) -> int:
    """Does not touch the volume, which may be frozen. The cover is known by its options."""
    return read_states([path])[path]


def read_states(paths: Iterable[str]) -> dict[str, int]:
    """One look for all: a server may have a folder for each of its people."""
    mounts = list_mounts()
    covers = {each[0]: each[4] for each in mounts if {"ro", "nodiratime"} <= set(each[5].split(","))}
    states = dict.fromkeys(covers.values(), COVERED)
    states |= {each[4]: BOUND for each in mounts if covers.get(each[1]) == each[4]}
    return {
        path: states.get(os.path.join(os.path.realpath(os.path.dirname(path)), os.path.basename(path)), PLAIN)
        for path in paths
    }


def name_of(path: str) -> str:
    return hashlib.sha256(os.fsencode(path)).hexdigest()[:16]


def open_plain(volume: Volume, path: str) -> str:
    """Returns a way to the plain folder that stays below the mounts. No link is followed there, so root can use it."""
    view = f"{volume.run}/plain/{name_of(path)}"
    if state_of(path) != PLAIN or (os.path.ismount(view) and os.path.samefile(view, path)):
        return view
    if os.path.islink(path):
        raise OSError(f"{path} is a symbolic link")
    make_view(path, view, NO_LINKS)
    return view


def make_view(path: str, view: str, flags: int) -> None:
    os.makedirs(view, 0o700, exist_ok=True)
    with suppress(OSError):
        detach(view)
    mount(path, view, BIND)
    mount("", view, PRIVATE)
    mount("", view, REMOUNT | BIND | flags)


def close_plain(volume: Volume) -> None:
    """A view would keep the admin from unmounting the folder's disk."""
    with suppress(FileNotFoundError):
        for view in os.scandir(f"{volume.run}/plain"):
            with suppress(OSError):
                detach(view.path)
            os.rmdir(view.path)


def change_to(volume: Volume, path: str, wanted: int) -> None:
    """Processes keep what they have open."""
    state = state_of(path)
    if state == PLAIN and wanted != PLAIN:
        open_plain(volume, path)
        # Other namespaces get the options that a mount has when it is made.
        make_view(path, cover := f"{volume.run}/cover", READ_ONLY | NO_DIRATIME)
        try:
            mount(cover, path, BIND)
            if wanted == BOUND:
                mount(volume.folder + path, path, BIND)
        finally:
            detach(cover)
    elif state == COVERED and wanted == BOUND:
        mount(volume.folder + path, path, BIND)
    else:
        for _ in range(state - wanted):
            detach(path)
