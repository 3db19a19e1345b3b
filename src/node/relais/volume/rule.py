"""Who may change the record, and what a node may do with its copy. These functions touch nothing.

Each node in the record has all that was acknowledged:
- Only a node in the record changes it. It reads the record first, and DRBD's state afterwards.
- A primary that has lost the other node acknowledges nothing until the record has only itself. DRBD holds its writes.
- A node is promoted without the other one only after the same change. So only one of them can go on alone.
"""

from relais.volume.disks import GIB, LARGEST_SIZE, MIB
from relais.volume.drbd import Drbd
from relais.volume.record import Own, Record, Stored

UP_TO_DATE, FAILED = "UpToDate", ("Failed", "Diskless")
# The file system has an inode for each so many bytes.
INODE_BYTES = 8192


def newest(stored: Stored, own: Own) -> Record:
    """The arbiter may be new, or from a snapshot."""
    return max(stored.record, own.record, key=lambda each: each.number)


def is_lost_by_arbiter(stored: Stored, own: Own) -> bool:
    return stored.record.number < own.record.number or stored.record.number == 0


def going_alone(node: str, stored: Stored, own: Own, *, is_serving: bool) -> Record | None:
    """Returns the record with which this node goes on alone, or None if it must not.

    Without the arbiter's record, only a node that serves knows that the other node has not gone on.
    """
    record = newest(stored, own)
    is_known = is_serving or not is_lost_by_arbiter(stored, own)
    is_whole = not own.is_doubtful and stored.generation <= own.generation
    return record._replace(complete=frozenset([node])) if node in record.complete and is_known and is_whole else None


def complete_copies(node: str, peer: str, record: Record, drbd: Drbd) -> frozenset[str]:
    """Returns the nodes that belong into the record, as far as this node may say."""
    disks = {node: drbd.disk, peer: drbd.peer_disk}
    whole = frozenset(name for name, disk in disks.items() if disk == UP_TO_DATE)
    if record.number == 0:
        return whole if drbd.is_connected() else frozenset()
    if node not in record.complete or not whole:
        return record.complete
    # A spare may still believe in a connection that the primary has given up, so it takes nobody out.
    if drbd.is_primary() and (drbd.is_connected() or drbd.peer_disk == "Outdated"):
        return whole
    return record.complete | whole if drbd.is_connected() and node in whole else record.complete


def may_repair(node: str, record: Record, drbd: Drbd) -> bool:
    """Whether this node may write a record that the arbiter has lost."""
    is_source = drbd.disk == UP_TO_DATE and drbd.is_connected() and drbd.peer_role != "Primary"
    return (record.number == 0 or node in record.complete) and (drbd.is_primary() or is_source)


def is_complete(node: str, own: Own, drbd: Drbd) -> bool:
    """After a boot, DRBD calls its disk only Consistent until it knows about the other one."""
    return node in own.record.complete and not own.is_doubtful and drbd.disk in (UP_TO_DATE, "Consistent")


def may_answer(node: str, peer: str, record: Record, drbd: Drbd) -> bool:
    """DRBD acknowledges writes that a failed disk lacks. That copy looks current after a reboot."""
    disks = {node: drbd.disk, peer: drbd.peer_disk}
    return not any(disks.get(name) in FAILED for name in record.complete)


def first_size(used: int, files: int) -> int:
    """src/config/volume-size.ts has the same."""
    return GIB * (2 + max(used, files * INODE_BYTES) * 3 // 2 // GIB)


def wanted_size(size: int, free: int) -> int:
    """A quarter stays free, and at least 1 GiB, because some servers stop writing long before a disk is full."""
    if free >= max(GIB, size // 4):
        return size
    return min(LARGEST_SIZE, size + max(GIB, size // 4 // MIB * MIB))
