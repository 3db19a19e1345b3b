"""Takes and releases a volume. Both are safe to repeat."""

import os
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress

from relais.system.files import read_text, remove, sync_path, write_file
from relais.system.output import log
from relais.system.process import Failed, run, succeeds
from relais.volume import disks
from relais.volume.alone import go_alone, read_members
from relais.volume.drbd import drbdadm, read_drbd
from relais.volume.places import RELEASED, Volume
from relais.volume.record import Arbiter, load_own
from relais.volume.rule import newest

# data=journal keeps the order of all writes, so to a program a takeover is a kill -9.
OPTIONS = "noatime,nodev,data=journal,journal_async_commit,commit=1,errors=remount-ro"
# Only root and the containers get in: see compose/volumes.py.
CLOSED = 0o1700
PATIENCE_S = 10


def await_condition(holds: Callable[[], bool], limit_s: float = PATIENCE_S) -> bool:
    until = time.monotonic() + limit_s
    while not holds():
        if time.monotonic() > until:
            return False
        time.sleep(0.05)
    return True


def take(volume: Volume) -> None:
    """Raises Failed if this node's copy may be behind."""
    with volume.lock("mount"):
        if read_text(volume.muted) == RELEASED:
            finish_release(volume)
        if volume.is_mounted():
            return
        if not await_condition(lambda: (state := volume.read_state()) is not None and state["isComplete"], 3):
            raise Failed(f"This node may lack the newest data of {volume.folder}. To see why: relais status")
        promote(volume)
        try:
            if is_new := is_blank(volume):
                make_file_system(volume)
            set_folder_aside(volume)
            os.makedirs(volume.folder, mode=0o700, exist_ok=True)
            run("mount", "-t", "ext4", "-o", OPTIONS, volume.device, volume.folder)
            if is_new:
                os.chmod(volume.folder, CLOSED)
        except OSError:
            finish_release(volume)
            raise


def promote(volume: Volume) -> None:
    """Without a connection, DRBD asks `volume alone` first, unless it remembers the other copy as outdated."""
    drbd = read_drbd(volume)
    if drbd.is_connected() and not read_members()[1]:
        drbdadm(volume, "disconnect", "--force")
    elif drbd.peer_role == "Primary" and not await_condition(lambda: read_drbd(volume).peer_role != "Primary"):
        raise Failed(f"{volume.peer} still has {volume.folder}.")
    elif not drbd.is_connected() and (drbd.peer_disk != "DUnknown" or drbd.is_primary()):
        go_alone(volume)
    drbdadm(volume, "primary")


def release(volume: Volume) -> None:
    """No answer leaves afterwards, whatever else fails."""
    with volume.lock("mount"):
        if volume.is_mounted() or read_drbd(volume).is_primary():
            write_file(volume.muted, RELEASED, is_durable=False)
            finish_release(volume)


def finish_release(volume: Volume) -> None:
    if read_drbd(volume).is_suspended:
        drbdadm(volume, "resume-io")
    try:
        unmount(volume)
        # This also ends the copies of the mount in other namespaces: mount_namespaces(7).
        with suppress(OSError):
            os.rmdir(volume.folder)
        if not await_condition(lambda: succeeds("drbdadm", "secondary", volume.resource, limit_s=60), 5):
            drbdadm(volume, "secondary")
    except Failed:
        # The other node can then go on alone.
        drbdadm(volume, "disconnect", "--force")
        raise
    remove(volume.muted)


def unmount(volume: Volume) -> None:
    def is_unmounted() -> bool:
        return not volume.is_mounted() or succeeds("umount", volume.folder, limit_s=60)

    if await_condition(is_unmounted, 1):
        return
    users = run("fuser", "--kill", "--ismountpoint", "--mount", volume.folder, limit_s=20, codes=(0, 1))
    log(f"These processes still used {volume.folder}, and were killed: {users.strip()}")
    if not await_condition(is_unmounted, 5):
        run("umount", volume.folder, limit_s=60)


# ---- The first time ----
def is_blank(volume: Volume) -> bool:
    """mke2fs writes the superblock last."""
    with open(volume.device, "rb") as device:
        return not any(device.read(4096))


def make_file_system(volume: Volume) -> None:
    """It begins with the files that are in its folder, as after a restore."""
    arbiter = Arbiter(volume)
    stored = arbiter.read()
    record = newest(stored, load_own(volume))
    if record.is_in_use:
        raise Failed(f"The volume {volume.name} had a file system, and its beginning is empty now. Restore a backup.")
    content = ["-d", volume.folder] if has_files(volume.folder) else []
    used = int(run("du", "--summarize", "--block-size=1M", volume.folder).split()[0]) * disks.MIB if content else 0
    size = disks.GIB * (1 + used * 3 // 2 // disks.GIB)
    if size > record.size:
        arbiter.replace(stored, record._replace(size=size))
    if not await_condition(lambda: read_drbd(volume).size >= size, 120):
        raise Failed(f"The volume {volume.name} needs {size // disks.GIB} GiB on each node. See: relais status")
    # A small journal is replayed quickly. Small files need many inodes.
    layout = ["-b", "4096", "-i", "8192", "-m", "0", "-J", "size=32", "-E", "nodiscard,root_owner=0:0"]
    run("mkfs.ext4", "-q", "-F", "-L", volume.name[:16], *layout, *content, volume.device)


def has_files(folder: str) -> bool:
    return os.path.isdir(folder) and bool(os.listdir(folder))


def set_folder_aside(volume: Volume) -> None:
    """The mount would hide its files."""
    if not volume.is_mounted() and has_files(volume.folder):
        os.rename(volume.folder, f"{volume.folder}.before-volume-{time.strftime('%Y%m%d-%H%M%S')}")
        sync_path(os.path.dirname(volume.folder))


# ---- A copy for backups and trials ----
@contextmanager
def mounted_snapshot(volume: Volume, folder: str) -> Iterator[None]:
    """Shows this node's copy as it is now, on either node. Changes in `folder` are discarded."""
    with volume.lock("snapshot"):
        state = volume.read_state()
        is_current = state is not None and (state["role"] == "Primary" or state["connection"] == "Connected")
        if state is None or not state["isComplete"] or not is_current:
            raise Failed(f"This node may lack the newest data of {volume.folder}.")
        if volume.is_mounted():
            sync_path(volume.folder)
        with disks.snapshot(volume) as device:
            os.makedirs(folder, mode=0o700, exist_ok=True)
            write_file(volume.shown_file, folder, is_durable=False)
            run("mount", "-t", "ext4", "-o", "noatime,nodev", device, folder)
            yield
