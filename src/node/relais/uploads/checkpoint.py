"""Records which files are known to be on the disk. After a power cut, only these count as whole."""

import json
import math
import os
import zlib
from dataclasses import asdict, dataclass
from pathlib import Path

from relais.system.files import sync_path
from relais.uploads.disk import make_folders

# The record is overwritten in place, so that it costs one write and no commit of the journal.
SIZE = 4096
# As many fit into it.
MAX_UNFINISHED = 150


@dataclass(frozen=True)
class Checkpoint:
    """The last state of one boot."""

    # Every file with an earlier ctime is on the disk. Seconds since 1970; infinite after a shutdown.
    flushed_until: float
    # The inodes of files that a program was still writing.
    unfinished: tuple[int, ...]
    had_visitors: bool

    def doubts(self, found: os.stat_result) -> bool:
        """Returns whether a file may be incomplete."""
        return found.st_ctime >= self.flushed_until or found.st_ino in self.unfinished


# For a record that is missing or damaged.
UNKNOWN = Checkpoint(flushed_until=0, unfinished=(), had_visitors=True)
CLEAN = Checkpoint(flushed_until=math.inf, unfinished=(), had_visitors=True)


def checkpoints_folder(state: Path) -> Path:
    """Has a record for each boot, because the next boot needs the last one while it writes its own."""
    return state / "flushed"


def write_checkpoint(state: Path, boot: str, checkpoint: Checkpoint) -> None:
    """Returns when the record is on the disk."""
    file = checkpoints_folder(state) / boot
    is_new = not file.exists()
    make_folders(file.parent)
    text = json.dumps(asdict(checkpoint)).encode()
    descriptor = os.open(file, os.O_WRONLY | os.O_CREAT, 0o600)
    try:
        os.pwrite(descriptor, (b"%08x %s" % (zlib.crc32(text), text)).ljust(SIZE), 0)
        os.fdatasync(descriptor)
    finally:
        os.close(descriptor)
    if is_new:
        sync_path(file.parent)


def read_checkpoint(state: Path, boot: str) -> Checkpoint:
    """The checksum shows a record that was written in part."""
    try:
        checksum, _, text = (checkpoints_folder(state) / boot).read_bytes().rstrip().partition(b" ")
    except OSError:
        return UNKNOWN
    if not text or checksum != b"%08x" % zlib.crc32(text):
        return UNKNOWN
    fields = json.loads(text)
    return Checkpoint(fields["flushed_until"], tuple(fields["unfinished"]), fields["had_visitors"])
