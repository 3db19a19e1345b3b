"""For a program that copies files onto a mounted volume, as `relais adopt` does. No queue holds what it reports."""

import os

from relais.system.process import Failed, run
from relais.system.waiting import wait_until
from relais.volume import disks, rule
from relais.volume.drbd import read_drbd
from relais.volume.fill import read_record
from relais.volume.places import Volume
from relais.volume.record import Arbiter, load_own


def make_room(volume: Volume, room: int) -> None:
    """Returns when the volume is large enough for so many bytes in all. The watchers do the work."""
    size = rule.first_size(room, 0)

    def is_asked() -> bool:
        stored, record = read_record(volume)
        if volume.node not in record.complete:
            raise Failed(f"{volume.peer} has gone on with {volume.folder}.")
        return record.size >= size or Arbiter(volume).replace(stored, record._replace(size=size)) is not None

    def is_grown() -> bool:
        # The rest is for inodes and the journal.
        found = os.statvfs(volume.folder)
        return found.f_blocks * found.f_frsize >= size * 0.9

    if is_grown():
        return
    # The record never shrinks, so it gets no size that this disk can't have.
    disks.allocate(disks.image_of(volume, "data"), size)
    if not wait_until(is_asked, 10) or not wait_until(is_grown, 300, 1):
        raise Failed(f"The volume {volume.name} needs {size // disks.GIB} GiB on each node. See: relais status")


def commit(volume: Volume) -> None:
    """Raises Failed unless each copy that counts has all writes. A node that is cut off accepts and discards them."""
    run("sync", "--file-system", volume.folder)
    may_answer = rule.may_answer(volume.node, volume.peer, load_own(volume).record, read_drbd(volume))
    if not may_answer or os.path.exists(volume.muted) or not volume.is_mounted():
        raise Failed(f"The last writes to {volume.folder} may be lost. To see why: relais status")
