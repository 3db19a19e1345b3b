"""This node's copy of a volume, and its place in the record. rule.py has the reasons."""

import os
import shutil
import time
from contextlib import suppress

from relais.system.files import sync_path
from relais.system.output import log
from relais.system.process import run
from relais.volume import disks, rule
from relais.volume.drbd import Drbd, attach_disk, drbdadm, make_metadata, read_drbd
from relais.volume.places import Volume
from relais.volume.record import Arbiter, Own, Record, Stored, load_own, save_own

# While nothing depends on the arbiter: after an answer, and after a failure.
ASK_S, ASK_AGAIN_S = 20, 4
# A snapshot of the machine is noticed if the copy was still written so long after it.
COUNT_S = 1.5
# A refused connection ends at once.
CONNECT_S = 3


class Copy:
    def __init__(self, volume: Volume) -> None:
        self.volume, self.arbiter, self.own = volume, Arbiter(volume), load_own(volume)
        # The arbiter has shown since the boot whether this disk is from a snapshot.
        self.checked_mark = f"{volume.run}/checked"
        self.is_checked = os.path.exists(self.checked_mark)
        # The arbiter's last failure.
        self.error = ""
        self.asked: tuple[object, float] = (None, 0)
        # All that the last look at the record has judged.
        self.judged: object = None
        self.counted: tuple[int, float] = (0, 0)
        self.connected_at = 0.0
        # Of the file system, while it is mounted: its free bytes, and the size of the device that it fills.
        self.free, self.filled_size, self.wanted_size = 0, 0, 0

    def save(self, own: Own) -> None:
        if own != self.own:
            self.own = own
            # A full disk must not stop a takeover.
            with suppress(OSError):
                save_own(self.volume, own)

    # ---- DRBD ----
    def attach(self) -> None:
        """Metadata are made only for a copy that is new. copy.json exists from then on."""
        volume = self.volume
        is_new = not all(map(os.path.exists, (f"{volume.home}/copy.json", disks.image_of(volume, "data"))))
        disks.attach(volume, max(disks.FIRST_SIZE, self.own.record.size))
        if is_new:
            make_metadata(volume)
            save_own(volume, self.own)
        attach_disk(volume)

    def connect(self, drbd: Drbd) -> None:
        """If both copies were written, one that is not in the record has nothing that was acknowledged."""
        if not self.is_checked or self.own.is_doubtful or time.monotonic() < self.connected_at + CONNECT_S:
            return
        complete = self.own.record.complete
        is_behind = self.volume.node not in complete and self.volume.peer in complete
        if is_behind and (drbd.is_primary() or self.own.recovered != self.own.record.recovered):
            return
        self.connected_at = time.monotonic()
        drbdadm(self.volume, "connect", *(["--discard-my-data"] if is_behind else []))

    def start_over(self, kept: str | None) -> None:
        """DRBD then compares each block with the other node. `kept` is the name under which the old copy stays."""
        volume = self.volume
        drbdadm(volume, "down")
        if kept:
            disks.detach(volume)
            os.rename(disks.image_of(volume, "data"), kept)
            sync_path(volume.home)
        else:
            make_metadata(volume)
        self.save(self.own._replace(is_doubtful=False, recovered=self.own.record.recovered))
        self.attach()

    # ---- The record ----
    def ask_soon(self) -> None:
        self.asked, self.judged = (None, 0), None

    def follow(self, drbd: Drbd) -> None:
        now, sight = time.monotonic(), (drbd[:6], self.wanted_size, self.volume.is_mounted())
        written = disks.read_last_write(self.volume)
        has_writes = written != self.counted[0] and now > self.counted[1] + COUNT_S
        is_settled = len(self.own.record.complete) == 2 and sight == self.asked[0] and not has_writes
        if now < self.asked[1] + (ASK_AGAIN_S if self.error else ASK_S if is_settled else 0):
            return
        self.asked = (sight, now)
        try:
            stored = self.arbiter.read()
        except OSError as error:
            self.error = str(error)
            return
        self.error = ""
        self.save(self.own._replace(record=rule.newest(stored, self.own)))
        if stored.generation > self.own.generation:
            self.withdraw(stored)
            return
        if not self.is_checked:
            os.close(os.open(self.checked_mark, os.O_CREAT, 0o600))
            self.is_checked = True
        if has_writes:
            self.counted = (written, now)
            self.count()
        rest = (sight, stored.record, self.own._replace(generation=0))
        if (drbd, rest) != self.judged:
            # Only a state that is newer than the record may change it.
            drbd = read_drbd(self.volume)
            self.follow_recovery(drbd)
            self.update(stored, drbd)
            self.judged = (drbd, rest)

    def count(self) -> None:
        """The number on the disk is never the lower one, unless the disk has lost what it had."""
        if self.is_checked:
            own = self.own._replace(generation=self.own.generation + 1)
            save_own(self.volume, own)
            self.own = own
            self.arbiter.note_generation(own.generation)

    def withdraw(self, stored: Stored) -> None:
        """This disk is new, or went back in time. Safe to repeat: the number is raised last."""
        node, record = self.volume.node, self.own.record
        self.save(self.own._replace(is_doubtful=True))
        if node not in record.complete or self.write(stored, record._replace(complete=record.complete - {node})):
            log("The copy on this node is new, or from a snapshot. It does not count until it is copied again.")
            self.save(self.own._replace(generation=stored.generation))

    def follow_recovery(self, drbd: Drbd) -> None:
        own, volume = self.own, self.volume
        is_overruled = own.recovered != own.record.recovered
        if volume.node in own.record.complete:
            if is_overruled:
                self.save(own._replace(is_doubtful=False, recovered=own.record.recovered))
        elif volume.peer in own.record.complete and (is_overruled or own.is_doubtful) and not drbd.is_primary():
            # After `relais recover`, this copy may have what the other one lacks.
            is_kept = is_overruled and drbd.disk != "Inconsistent"
            self.start_over(f"{volume.home}/data.kept-{time.strftime('%Y%m%d-%H%M%S')}.img" if is_kept else None)

    def update(self, stored: Stored, drbd: Drbd) -> None:
        volume, record = self.volume, self.own.record
        is_first = volume.settings["tunnel"]["end"] == 1
        if not record.is_in_use and is_first and drbd.is_connected() and drbd.disk == drbd.peer_disk == "Inconsistent":
            # Both files are zeros.
            drbdadm(volume, "new-current-uuid", "--clear-bitmap")
            return
        wanted = record._replace(complete=rule.complete_copies(volume.node, volume.peer, record, drbd))
        if volume.node in wanted.complete:
            size = max(record.size, drbd.size, self.wanted_size)
            wanted = wanted._replace(size=size, is_in_use=record.is_in_use or volume.is_mounted())
        is_lost = rule.is_lost_by_arbiter(stored, self.own)
        if wanted.complete and (rule.may_repair(volume.node, record, drbd) if is_lost else wanted != record):
            self.write(stored, wanted)

    def write(self, stored: Stored, record: Record) -> bool:
        written = self.arbiter.replace(stored, record)
        if written is None:
            self.ask_soon()
            return False
        if written.complete != self.own.record.complete:
            log(f"Complete copies: {', '.join(sorted(written.complete)) or 'none'}")
        self.save(self.own._replace(record=written))
        return True

    # ---- Its size ----
    def keep_room(self, size: int) -> None:
        """While it is mounted. `size` is that of DRBD's device."""
        folder = self.volume.folder
        try:
            if size != self.filled_size:
                run("resize2fs", run("findmnt", "--noheadings", "--output=SOURCE", "--mountpoint", folder).split()[0])
                self.filled_size = size
        finally:
            self.free = shutil.disk_usage(folder).free // disks.MIB * disks.MIB
        found = os.statvfs(folder)
        self.wanted_size = rule.wanted_size(size, min(self.free, size * found.f_ffree // found.f_files))
