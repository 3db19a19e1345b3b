"""Takes and releases a volume. Both are safe to repeat."""

import fcntl
import os
import stat
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from relais.system.files import read_text, remove, touch, write_file
from relais.system.output import log
from relais.system.process import Failed, run, succeeds
from relais.system.waiting import wait_until
from relais.volume import disks, fill
from relais.volume.alone import go_alone, read_members
from relais.volume.bound import mounts, spare, users
from relais.volume.drbd import drbdadm, read_drbd
from relais.volume.places import RELEASED, Volume

# data=journal keeps the order of all writes, so to a program a takeover is a kill -9.
OPTIONS = "noatime,nodev,data=journal,journal_async_commit,commit=1,errors=remount-ro"
PATIENCE_S = 10
EXT4_IOC_CHECKPOINT = 0x4004662B


def take(volume: Volume, room: int = 0) -> None:
    """Raises Failed if this node's copy may be behind. A new volume gets room for so many bytes."""
    with volume.lock("mount"):
        if read_text(volume.muted) == RELEASED:
            finish_release(volume)
        if volume.is_mounted() or (fill.is_replicated_folder(volume) and fill.confirm_folder(volume)):
            return
        if not wait_until(lambda: (state := volume.read_state()) is not None and state["isComplete"], 3):
            raise Failed(f"This node may lack the newest data of {volume.folder}. To see why: relais status")
        promote(volume)
        try:
            if not fill.is_in_use(volume):
                fill.abandon(volume)
                fill.begin(volume, room)
                fill.finish(volume)
            elif fill.read_label(volume.device) is None:
                raise Failed(f"The file system of the volume {volume.name} is gone. Restore a backup.")
            fill.set_folder_aside(volume)
            os.makedirs(volume.folder, mode=0o700, exist_ok=True)
            touch(volume.mounted_file)
            run("mount", "-t", "ext4", "-o", OPTIONS, volume.device, volume.folder)
        except OSError:
            finish_release(volume)
            raise


def promote(volume: Volume) -> None:
    """Without a connection, DRBD asks `volume alone` first, unless it remembers the other copy as outdated."""
    drbd = read_drbd(volume)
    if drbd.is_connected() and not read_members()[1]:
        drbdadm(volume, "disconnect", "--force")
    elif drbd.peer_role == "Primary" and not wait_until(lambda: read_drbd(volume).peer_role != "Primary", PATIENCE_S):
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
        fill.abandon(volume)
        unbind(volume)
        unmount(volume)
        # This also ends the copies of the mount in other namespaces: mount_namespaces(7).
        with suppress(OSError):
            os.rmdir(volume.folder)
        if not wait_until(lambda: succeeds("drbdadm", "secondary", volume.resource, limit_s=60), 5):
            # A process may have opened a bound folder in the last moment.
            if stat.S_ISBLK(os.stat(volume.device).st_mode) and succeeds("fuser", "--kill", "--mount", volume.device):
                time.sleep(0.5)
            drbdadm(volume, "secondary")
    except Failed:
        # The other node can then go on alone.
        drbdadm(volume, "disconnect", "--force")
        raise
    remove(volume.muted)


def unbind(volume: Volume) -> None:
    """The covers stay."""
    paths = [path for path in spare.list_copies(volume) if mounts.state_of(path) == mounts.BOUND]
    users.end_users(volume, paths, spares_logins=False)
    for path in paths:
        mounts.change_to(volume, path, mounts.COVERED)


def unmount(volume: Volume) -> None:
    def is_unmounted() -> bool:
        return not volume.is_mounted() or succeeds("umount", volume.folder, limit_s=60)

    if wait_until(is_unmounted, 1):
        return
    users = run("fuser", "--kill", "--ismountpoint", "--mount", volume.folder, limit_s=20, codes=(0, 1))
    log(f"These processes still used {volume.folder}, and were killed: {users.strip()}")
    if not wait_until(is_unmounted, 5):
        run("umount", volume.folder, limit_s=60)


# ---- A copy for backups and trials ----
def empty_journal(volume: Volume) -> None:
    """Each snapshot and each takeover would replay all of it. Writes wait for the checkpoint, but not for the sync."""
    run("sync", "--file-system", volume.folder)
    folder = os.open(volume.folder, os.O_RDONLY | os.O_DIRECTORY)
    try:
        fcntl.ioctl(folder, EXT4_IOC_CHECKPOINT, bytes(4))
    finally:
        os.close(folder)


@contextmanager
def mounted_snapshot(volume: Volume, folder: str) -> Iterator[None]:
    """Shows this node's copy as it is now, on either node. Changes in `folder` are discarded."""
    with volume.lock("snapshot"):
        state = volume.read_state()
        is_current = state is not None and (state["role"] == "Primary" or state["connection"] == "Connected")
        if state is None or not state["isComplete"] or not is_current:
            raise Failed(f"This node may lack the newest data of {volume.folder}.")
        if volume.is_mounted():
            empty_journal(volume)
        with disks.snapshot(volume) as device:
            disks.show_snapshot(volume, device, folder)
            yield
