"""The block devices below DRBD: a preallocated file, its loop device, and the device mapper, which takes snapshots."""

import os
import shlex
import shutil
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from relais.system.files import read_text, remove, sync_path, touch, write_file
from relais.system.process import Failed, run, succeeds
from relais.volume.places import Volume

MIB, GIB = 1 << 20, 1 << 30
FIRST_SIZE = 2 * GIB
# DRBD's bitmap takes 32 MiB for each TiB: drbdmeta(8).
META_SIZE, LARGEST_SIZE = 128 * MIB, 3 << 40
# The node itself needs room, too.
RESERVE = GIB
SECTOR = 512


def image_of(volume: Volume, part: str) -> str:
    return f"{volume.home}/{part}.img"


def mapped_name(volume: Volume, part: str) -> str:
    """No name of a volume has a dot."""
    return volume.resource if part == "data" else f"{volume.resource}.{part}"


def mapped_device(volume: Volume, part: str) -> str:
    return f"/dev/mapper/{mapped_name(volume, part)}"


def read_last_write(volume: Volume) -> int:
    """In microseconds. The loop device sets this time with each write, and it takes no program to read it."""
    with suppress(FileNotFoundError):
        return os.stat(image_of(volume, "data")).st_mtime_ns // 1000
    return 0


def allocate(path: str, size: int) -> None:
    """Never shrinks it. No write to the volume can fail for lack of room afterwards."""
    with open(os.open(path, os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
        before, free = os.fstat(file.fileno()).st_size, shutil.disk_usage(path).free
        if size <= before:
            return
        if size - before + RESERVE > free:
            needed = (size - before + RESERVE) / GIB
            raise Failed(f"{path} needs {needed:.1f} GiB of free disk space, and there are {free / GIB:.1f} GiB")
        os.posix_fallocate(file.fileno(), before, size - before)
        os.fsync(file.fileno())
    sync_path(os.path.dirname(path))


def find_loops(path: str) -> list[str]:
    return run("losetup", "--noheadings", "--output", "NAME", "--associated", path).split()


def attach_loop(path: str) -> str:
    """With direct I/O, no write waits for memory in the page cache."""
    words = ("--find", "--show", "--direct-io=on", "--sector-size", "4096", path)
    return next(iter(find_loops(path)), "") or run("losetup", *words).strip()


def detach_loops(path: str) -> None:
    for loop in find_loops(path):
        run("losetup", "--detach", loop)


def table_of(path: str) -> str:
    """Unlike `linear`, this target passes on no discards. The loop device would punch holes into the file for them."""
    return f"0 {os.path.getsize(path) // SECTOR} snapshot-origin {attach_loop(path)}"


def is_mapped(name: str) -> bool:
    return succeeds("dmsetup", "info", name)


def attach(volume: Volume, size: int) -> None:
    """Safe to repeat."""
    run("modprobe", "-a", "loop", "dm_snapshot", "drbd")
    os.makedirs(volume.home, mode=0o700, exist_ok=True)
    for part, least in (("data", size), ("meta", META_SIZE)):
        path, name = image_of(volume, part), mapped_name(volume, part)
        if not os.path.exists(path) or os.path.getsize(path) == 0:
            allocate(path, least)
        if not is_mapped(name):
            run("dmsetup", "create", name, "--table", table_of(path))


def detach(volume: Volume) -> None:
    end_snapshot(volume)
    for part in ("data", "meta"):
        if is_mapped(mapped_name(volume, part)):
            run("dmsetup", "remove", "--retry", mapped_name(volume, part))
        detach_loops(image_of(volume, part))


def mapped_size(volume: Volume) -> int:
    return int(run("dmsetup", "table", volume.resource).split()[1]) * SECTOR


def grow(volume: Volume, size: int) -> None:
    """A snapshot stays valid, and keeps its size."""
    path = image_of(volume, "data")
    allocate(path, size)
    with volume.lock("table"):
        run("losetup", "--set-capacity", attach_loop(path))
        run("dmsetup", "load", volume.resource, "--table", table_of(path))
        run("dmsetup", "resume", volume.resource)


# ---- Snapshots ----
@contextmanager
def snapshot(volume: Volume) -> Iterator[str]:
    """Yields a device with this node's copy as a power cut would leave it now. It needs the lock `snapshot`."""
    path, changes, name = image_of(volume, "data"), image_of(volume, "changes"), mapped_name(volume, "snapshot")
    end_snapshot(volume)
    try:
        allocate(changes, max(256 * MIB, os.path.getsize(path) // 8 // MIB * MIB))
        with volume.lock("table"):
            loop, sectors = attach_loop(path), mapped_size(volume) // SECTOR
            create_suspended(volume, name, f"0 {sectors} snapshot {loop} {attach_loop(changes)} N 64")
        yield mapped_device(volume, "snapshot")
        if "Invalid" in run("dmsetup", "status", name):
            raise Failed(f"More than an eighth of the volume {volume.name} has changed while it was read.")
    finally:
        end_snapshot(volume)


def create_suspended(volume: Volume, name: str, table: str) -> None:
    """Visitors' writes wait meanwhile, so it must not have the low priority of a backup.

    After a failure, the mark stays, and the watcher resumes them.
    """
    suspend, resume = (shlex.join(["dmsetup", verb, volume.resource]) for verb in ("suspend", "resume"))
    create = shlex.join(["dmsetup", "create", name, "--table", table])
    scope = ("--scope", "--quiet", "--collect", "--property=CPUWeight=1000", f"--description=Snapshot of {volume.name}")
    touch(volume.suspended_file)
    run("systemd-run", *scope, "sh", "-c", f"if {suspend} && {create}; then {resume}; else {resume}; exit 1; fi")
    remove(volume.suspended_file)


def keep_resumed(volume: Volume) -> None:
    """For a thread of the watcher. All its other work may wait for the device."""
    while True:
        if os.path.exists(volume.suspended_file):
            with suppress(OSError), volume.lock("table"):
                if os.path.exists(volume.suspended_file):
                    run("dmsetup", "resume", volume.resource)
                    remove(volume.suspended_file)
        time.sleep(1)


def show_snapshot(volume: Volume, device: str, folder: str) -> None:
    os.makedirs(folder, mode=0o700, exist_ok=True)
    write_file(volume.shown_file, folder, is_durable=False)
    run("mount", "-t", "ext4", "-o", "noatime,nodev", device, folder)


def end_left_snapshot(volume: Volume) -> None:
    """After its process was killed, or a power cut."""
    if os.path.exists(image_of(volume, "changes")):
        with suppress(BlockingIOError), volume.lock("snapshot", waits=False):
            end_snapshot(volume)


def end_snapshot(volume: Volume) -> None:
    changes = image_of(volume, "changes")
    if not os.path.exists(changes):
        return
    if is_mapped(volume.resource):
        run("dmsetup", "resume", volume.resource)
    if folder := read_text(volume.shown_file):
        succeeds("umount", "--lazy", folder)
        # This also ends the copies of the mount in other namespaces: mount_namespaces(7).
        with suppress(OSError):
            os.rmdir(folder)
        remove(volume.shown_file)
    if is_mapped(mapped_name(volume, "snapshot")):
        run("dmsetup", "remove", "--retry", mapped_name(volume, "snapshot"))
    detach_loops(changes)
    remove(changes)
