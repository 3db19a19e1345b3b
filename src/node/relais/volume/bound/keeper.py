"""The watcher's part for the folders of a service. What takes long gets a process of its own."""

import os
import time
from contextlib import suppress

from relais.system import nftables
from relais.system.files import read_text, touch
from relais.system.paths import PROGRAMS, only_copy_until
from relais.system.process import STDOUT, Failed, Process, start, succeeds
from relais.volume import disks, syncthing
from relais.volume.bound import folders, following, mounts, owners, spare
from relais.volume.drbd import Drbd
from relais.volume.places import Volume
from relais.volume.record import load_own

# After a failure: while visitors are refused, and while each attempt would make them wait.
AGAIN_S, LATER_S = 3, 60


class Keeper:
    def __init__(self, volume: Volume) -> None:
        self.volume, self.output = volume, f"{volume.run}/follow.output"
        # The reload of a firewall may remove the rules of the queue.
        self.events, self.has_event = nftables.open_events(), True
        self.follower: Process | None = None
        self.began_at, self.error, self.had_copy = 0.0, "", False
        # The other node was the last one to have the volume.
        self.is_spare = False

    def look(self, drbd: Drbd) -> None:
        volume, state = self.volume, self.volume.read_state()
        self.has_event |= nftables.has_changes(self.events)
        with suppress(BlockingIOError), volume.lock("folders", waits=False):
            self.keep_notes(drbd)
        is_complete = state is not None and state["isComplete"]
        has_copy = is_complete and drbd.peer_role == "Primary"
        if has_copy and not self.had_copy:
            succeeds("systemctl", "start", "--no-block", f"relais-volume-{volume.name}.versions.service")
        self.had_copy = has_copy
        self.is_spare = drbd.peer_role == "Primary" or (self.is_spare and not drbd.is_primary())
        self.follow(is_complete=is_complete)

    def keep_notes(self, drbd: Drbd) -> None:
        volume = self.volume
        if self.has_event and os.path.exists(f"{volume.run}/queues"):
            folders.queue_answers(volume)
        self.has_event = False
        if paths := spare.list_copies(volume):
            syncthing.end_for(paths)
        if drbd.peer_role == "Primary":
            for path in (each for each in folders.list_dropped(volume) if mounts.state_of(each) == mounts.PLAIN):
                touch(only_copy_until(path))
                spare.forget(volume, path)
        elif not drbd.is_suspended and not os.path.exists(volume.muted):
            for path in (each for each, state in mounts.read_states(paths).items() if state == mounts.BOUND):
                owners.note_owner(path)

    def follow(self, *, is_complete: bool) -> None:
        if self.follower is not None and self.follower.poll() is not None:
            self.error = read_text(self.output).strip()[-300:] if self.follower.returncode else ""
            self.follower = None
        is_urgent = not self.error or os.path.exists(folders.mark_of(self.volume))
        is_time = time.monotonic() > self.began_at + (AGAIN_S if is_urgent else LATER_S)
        if not folders.needs_work(self.volume):
            self.error = ""
        elif is_complete and self.follower is None and is_time:
            self.began_at = time.monotonic()
            with open(self.output, "wb") as output:
                self.follower = start(f"{PROGRAMS}/volume", "follow", self.volume.name, stdout=output, stderr=STDOUT)
        if self.error:
            raise Failed(self.error)

    def end(self) -> None:
        """An apply or a rollback has removed the volume. The sites go on with plain folders."""
        volume = self.volume
        with volume.lock("fill"):
            if volume.is_mounted() and folders.is_serving(volume):
                following.give_back(volume, spare.list_copies(volume))
                return
            if volume.node in load_own(volume).record.complete and spare.list_copies(volume):
                with suppress(OSError):
                    self.copy_last_files()
            # Visitors go on deleting files on the other node. Syncthing must not bring them back from here.
            for path in spare.list_copies(volume) if self.is_spare else ():
                touch(only_copy_until(path))

    def copy_last_files(self) -> None:
        volume, top = self.volume, f"{self.volume.run}/last-snapshot"
        with volume.lock("snapshot"), disks.snapshot(volume) as device, volume.lock("plain"):
            disks.show_snapshot(volume, device, top)
            for folder in volume.bound:
                if os.path.isdir(top + folder["path"]) and os.path.isdir(folder["path"]):
                    spare.refresh_folder(volume, folder, top + folder["path"])
