"""A new volume gets its file system, and the files that are in its folder. This node is DRBD's primary meanwhile.

The folder counts until the record says that the volume is in use, and the volume from then on. So this may be cut off
anywhere. Each function needs the lock `mount`.
"""

import os
import time
from contextlib import suppress

from relais.system.files import sync_path
from relais.system.process import Failed, run
from relais.system.waiting import wait_until
from relais.volume import disks, rule
from relais.volume.drbd import read_drbd
from relais.volume.places import Volume
from relais.volume.record import Arbiter, Record, Stored, load_own
from relais.volume.rsync import copy_files, measure

# No name of a volume has a space. Only a file system with this label is ever made again.
UNFINISHED = "being filled"
# s_volume_name of ext4's superblock.
LABEL = slice(1144, 1160)
# Only root and the containers get in: see compose/volumes.py.
CLOSED = 0o1700


def is_in_use(volume: Volume) -> bool:
    """Raises OSError if only the arbiter can know, and does not answer."""
    return load_own(volume).record.is_in_use or read_record(volume)[1].is_in_use


def read_record(volume: Volume) -> tuple[Stored, Record]:
    stored, own = Arbiter(volume).read(), load_own(volume)
    if stored.record.number < own.record.number:
        raise Failed(f"The arbiter has lost the record of {volume.name}. To see why: relais status")
    return stored, rule.newest(stored, own)


def is_replicated_folder(volume: Volume) -> bool:
    """Syncthing still copies its files, until an apply moves them."""
    return not volume.is_mounted() and os.path.exists(f"{volume.folder}/.stfolder")


def confirm_folder(volume: Volume) -> bool:
    """Returns whether the folder counts. A `finish` whose request is still on its way to the arbiter then fails."""
    # The first apply may restart the stack before the arbiter has its store. Nothing was copied then.
    state = volume.read_state()
    if load_own(volume).record.number == 0 and (state is None or state["disk"] in ("", "Inconsistent")):
        return True
    while not load_own(volume).record.is_in_use:
        stored, record = read_record(volume)
        if record.is_in_use:
            break
        if record.number == 0 or Arbiter(volume).replace(stored, record):
            return True
    return False


def has_files(folder: str) -> bool:
    return os.path.isdir(folder) and bool(os.listdir(folder))


def read_label(path: str) -> str | None:
    """Returns None without a file system. mke2fs writes the superblock last."""
    with open(path, "rb") as device:
        first = device.read(4096)
    return first[LABEL].rstrip(b"\0").decode(errors="replace") if any(first) else None


def begin(volume: Volume, room: int = 0) -> None:
    """Mounts a new file system at `volume.draft`. It has room for the folder's files, or for so many bytes."""
    if (label := read_label(volume.device)) not in (None, UNFINISHED):
        remedy = f"To begin without them, type on each node: mv {volume.home} {volume.home}.old; then reboot it"
        raise Failed(f"{disks.image_of(volume, 'data')} has files that the record does not know. {remedy}")
    size = rule.first_size(max(room, measure(volume.folder) if has_files(volume.folder) else 0), 0)
    change_record(volume, size=size)
    if not wait_until(lambda: read_drbd(volume).size >= size, 120):
        raise Failed(f"The volume {volume.name} needs {size // disks.GIB} GiB on each node. See: relais status")
    # A new image reads as zeros. To write them again would send 3 % of it, and the journal, to the other node.
    extended = f"nodiscard,root_owner=0:0,assume_storage_prezeroed={int(label is None)}"
    # A small journal is replayed quickly. Small files need many inodes.
    layout = ["-b", "4096", "-i", str(rule.INODE_BYTES), "-m", "0", "-J", "size=32", "-E", extended]
    run("mkfs.ext4", "-q", "-F", "-L", UNFINISHED, *layout, volume.device)
    os.makedirs(volume.draft, mode=0o700, exist_ok=True)
    run("mount", "-t", "ext4", "-o", "noatime,nodev", volume.device, volume.draft)


def finish(volume: Volume) -> None:
    """No program may write into the folder any more."""
    if os.path.isdir(volume.folder):
        copy_files(volume.folder, volume.draft)
    os.chown(volume.draft, 0, 0)
    os.chmod(volume.draft, CLOSED)
    run("umount", volume.draft)
    # This also ends the copies of the mount in other namespaces: mount_namespaces(7).
    os.rmdir(volume.draft)
    change_record(volume, is_in_use=True)
    run("e2label", volume.device, volume.name[:16])


def abandon(volume: Volume) -> None:
    if os.path.ismount(volume.draft):
        run("fuser", "--kill", "--ismountpoint", "--mount", volume.draft, limit_s=20, codes=(0, 1))
        run("umount", "--lazy", volume.draft)
    with suppress(OSError):
        os.rmdir(volume.draft)


def change_record(volume: Volume, *, size: int = 0, is_in_use: bool = False) -> None:
    """The watchers may change it at the same time."""
    for _ in range(20):
        stored, record = read_record(volume)
        if volume.node not in record.complete or record.is_in_use:
            raise Failed(f"{volume.peer} has gone on with {volume.folder}.")
        if Arbiter(volume).replace(stored, record._replace(size=max(size, record.size), is_in_use=is_in_use)):
            return
    raise Failed(f"The record of {volume.name} keeps changing. To see why: relais status")


def set_folder_aside(volume: Volume) -> None:
    """The mount would hide its files. Only root opens them afterwards: nothing hides them from PHP any more."""
    if not volume.is_mounted() and has_files(volume.folder):
        os.chown(volume.folder, 0, 0)
        os.chmod(volume.folder, 0o700)
        os.rename(volume.folder, f"{volume.folder}.before-volume-{time.strftime('%Y%m%d-%H%M%S')}")
        sync_path(os.path.dirname(volume.folder))
