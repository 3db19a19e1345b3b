"""Runs on both nodes all the time: keeps DRBD attached and connected, the record true, and the volume large enough."""

import glob
import json
import math
import os
import select
import signal
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress

from relais.contracts.volume import State
from relais.system.addresses import find_present
from relais.system.files import read_text, remove, write_file
from relais.system.output import log
from relais.system.package import Inputs
from relais.system.process import PIPE, Failed, Process, run, start, succeeds
from relais.system.quorum import Quorum
from relais.system.wireguard import NODE_KEY
from relais.volume import disks, fill, mount, rule, syncthing
from relais.volume.alone import PATIENCE_S, go_alone
from relais.volume.bound import folders, mounts, spare
from relais.volume.bound.keeper import Keeper
from relais.volume.copy import Copy
from relais.volume.drbd import TUNNEL, Drbd, configuration_file, configure, drbdadm, has_tunnel, keep_tunnel, read_drbd
from relais.volume.hold import Hold
from relais.volume.places import CUT_OFF, RELEASED, Volume

LOOK_S, BUSY_S = 2, 0.5
# DRBD's state is read after each of its events. While all is well, otherwise only in case one is lost.
READ_S = 30
# Corosync may wait 4 s for the arbiter's vote.
NO_QUORUM_S = 5
# Another node may miss a change of an attribute: docs/decisions/address.md
PUBLISH_S = 60


class Watcher:
    def __init__(self, volume: Volume) -> None:
        self.volume, self.inputs = volume, Inputs(volume.settings_file, NODE_KEY)
        self.copy, self.hold, self.drbd = Copy(volume), Hold(volume), Drbd()
        self.keeper = Keeper(volume) if volume.bound else None
        self.quorum: Quorum | None = None
        self.events: Process | None = None
        self.read_at = -math.inf
        self.had_peer, self.is_configured, self.is_stopping = False, False, False
        # The moment since which each condition holds.
        self.since: dict[str, float] = {}
        self.published: tuple[bool | None, float] = (None, 0)
        self.state, self.errors = "", dict[str, str]()

    def run(self) -> None:
        """Ends when an apply has changed the program, its settings or the key. DRBD and the mount stay."""
        signal.signal(signal.SIGTERM, lambda *_: setattr(self, "is_stopping", True))
        woken, bell = os.pipe2(os.O_NONBLOCK)
        signal.set_wakeup_fd(bell)
        holder = threading.Thread(target=self.hold.run, daemon=True)
        holder.start()
        threading.Thread(target=disks.keep_resumed, args=(self.volume,), daemon=True).start()
        while holder.is_alive() and not self.is_stopping and not self.inputs.has_changed():
            self.look()
            events = [self.events.stdout.fileno()] if self.events and self.events.stdout else []
            members = [self.quorum.file.value] if self.quorum else []
            rules = [self.keeper.events] if self.keeper and self.volume.is_mounted() else []
            pause_s = LOOK_S if self.is_settled() else BUSY_S
            ready = select.select([woken, *events, *members, *rules], [], [], pause_s)[0]
            if events and events[0] in ready:
                self.read_at = -math.inf
                if not os.read(events[0], 1 << 16):
                    self.events = None
        if self.is_stopping or self.is_removed():
            self.stop()

    def is_settled(self) -> bool:
        return len(self.copy.own.record.complete) == 2 and self.drbd.is_connected()

    def is_removed(self) -> bool:
        """An apply deletes the settings before it stops this unit."""
        return not os.path.exists(self.volume.settings_file)

    def look(self) -> None:
        """Each part goes on if another one fails."""
        parts: list[Callable[[], None]] = [self.keep_attached, self.follow_members, self.follow_record]
        for part in [*parts, self.end_suspension, self.keep_size, self.end_left_snapshot, self.keep_folders]:
            try:
                part()
                self.errors.pop(part.__name__, None)
            except OSError as error:
                if self.errors.get(part.__name__) != str(error):
                    log(str(error))
                self.errors[part.__name__] = str(error)
        self.report()

    def refresh(self) -> None:
        self.drbd, self.read_at = read_drbd(self.volume), time.monotonic()
        may_answer = rule.may_answer(self.volume.node, self.volume.peer, self.copy.own.record, self.drbd)
        (self.hold.may_answer.set if may_answer else self.hold.may_answer.clear)()

    def lasts(self, name: str, *, holds: bool) -> float:
        if not holds:
            self.since.pop(name, None)
            return 0
        return time.monotonic() - self.since.setdefault(name, time.monotonic())

    # ---- The parts of a look ----
    def keep_attached(self) -> None:
        if not self.is_configured or not has_tunnel(self.volume):
            run("modprobe", "drbd")
            keep_tunnel(self.volume)
            if configure(self.volume) and read_drbd(self.volume).connection not in ("", "StandAlone"):
                drbdadm(self.volume, "adjust")
            self.is_configured = True
        # A new size is no event.
        is_known = self.is_settled() and self.drbd.size >= self.copy.own.record.size and not self.errors
        if not is_known or time.monotonic() > self.read_at + READ_S:
            self.refresh()
        # DRBD gives up a disk after an error. It is tried again each minute.
        is_time = self.lasts("diskless", holds=self.drbd.disk == "Diskless") > 60
        if self.drbd.disk == "" or is_time:
            self.since.pop("diskless", None)
            self.copy.attach()
            self.refresh()
        self.events = self.events or start("drbdsetup", "events2", self.volume.resource, stdout=PIPE)

    def follow_members(self) -> None:
        """So Corosync is the only one to decide that a node is lost, with its timings."""
        try:
            self.quorum = self.quorum or Quorum()
            self.quorum.wait(0)
        except OSError:
            if self.quorum:
                self.quorum.close()
            self.quorum, self.had_peer = None, False
            return
        had_peer, self.had_peer = self.had_peer, len(self.quorum.members) > 1
        if had_peer != self.had_peer:
            self.copy.ask_soon()
            self.published = (None, 0)
        if had_peer and not self.had_peer and self.drbd.is_primary() and self.drbd.is_connected():
            drbdadm(self.volume, "disconnect", "--force")

    def follow_record(self) -> None:
        before = self.copy.own._replace(generation=0)
        if self.drbd.disk:
            self.copy.follow(self.drbd)
        if self.copy.own._replace(generation=0) != before:
            self.refresh()
        if self.drbd.disk and self.drbd.connection in ("", "StandAlone") and not self.is_muted():
            # DRBD would make it wait until a promotion has ended, and answer nobody meanwhile.
            with suppress(BlockingIOError), self.volume.lock("mount", waits=False):
                self.copy.connect(self.drbd)
        if not self.keeper and self.copy.own.record.is_in_use and "Primary" in (self.drbd.role, self.drbd.peer_role):
            syncthing.end(f"compose-{self.volume.name.lower()[:24]}")
            if self.drbd.peer_role == "Primary":
                fill.set_folder_aside(self.volume)

    def is_muted(self) -> bool:
        return os.path.exists(self.volume.muted)

    def end_suspension(self) -> None:
        """Programs whose writes wait can't be stopped. So these go on when no answer can leave any more."""
        volume, muted = self.volume, read_text(self.volume.muted)
        has_quorum = self.quorum is not None and self.quorum.is_quorate
        is_in_record = volume.node in self.copy.own.record.complete
        waited_s = self.lasts("suspended", holds=self.drbd.is_suspended)
        no_quorum_s = self.lasts("no quorum", holds=self.quorum is not None and not has_quorum)
        if self.drbd.is_suspended and (muted or not is_in_record or no_quorum_s > NO_QUORUM_S):
            write_file(volume.muted, muted or CUT_OFF, is_durable=False)
            drbdadm(volume, "resume-io")
        elif muted == RELEASED and self.lasts("released", holds=True) > 60:
            self.since.pop("released")
            mount.release(volume)
        # DRBD asks `volume alone` only once.
        elif has_quorum and is_in_record and (muted == CUT_OFF or waited_s > PATIENCE_S):
            go_alone(volume)
            drbdadm(volume, "resume-io")
            with volume.lock("mount"):
                if read_text(volume.muted) == CUT_OFF:
                    remove(volume.muted)
        self.lasts("released", holds=muted == RELEASED)

    def keep_size(self) -> None:
        """The new blocks are zeros on both nodes, so none has to be copied."""
        volume, size = self.volume, self.copy.own.record.size
        if self.drbd.disk and self.drbd.size < size and disks.mapped_size(volume) < size:
            disks.grow(volume, size)
        if not self.drbd.is_primary() or self.drbd.is_suspended or self.is_muted():
            return
        if self.drbd.size < size:
            alone = [] if self.drbd.is_connected() else ["--assume-peer-has-space"]
            run("drbdsetup", "resize", str(volume.settings["number"]), "--assume-clean", *alone, limit_s=120)
        if volume.is_mounted():
            self.copy.keep_room(self.drbd.size)

    def end_left_snapshot(self) -> None:
        disks.end_left_snapshot(self.volume)

    def keep_folders(self) -> None:
        if self.keeper:
            self.keeper.look(self.drbd)

    def report(self) -> None:
        volume, drbd, own = self.volume, self.drbd, self.copy.own
        is_complete = self.copy.is_checked and rule.is_complete(volume.node, own, drbd)
        is_holding = drbd.is_suspended or self.is_muted() or not self.hold.may_answer.is_set()
        is_mounted = volume.is_mounted()
        state: State = {
            "record": own.record.as_json(),
            "isComplete": is_complete,
            "role": drbd.role,
            "connection": drbd.connection,
            "disk": drbd.disk,
            "peerDisk": drbd.peer_disk,
            "size": drbd.size,
            "free": self.copy.free if is_mounted else None,
            "outOfSync": drbd.out_of_sync,
            "written": disks.read_last_write(volume),
            "isHolding": is_mounted and is_holding,
            "arbiterError": self.copy.error,
            "error": (self.hold.error if is_mounted else "") or next(iter(self.errors.values()), ""),
        }
        if (text := json.dumps(state)) != self.state:
            write_file(volume.state_file, text, is_durable=False)
            self.state = text
        if self.quorum and (is_complete != self.published[0] or time.monotonic() > self.published[1] + PUBLISH_S):
            self.publish(is_complete=is_complete)

    def publish(self, *, is_complete: bool) -> None:
        words = ("--name", f"volume-complete-{self.volume.name}", "--update", str(int(is_complete)))
        if succeeds("attrd_updater", *words, limit_s=2):
            self.published = (is_complete, time.monotonic())

    def work_beside(self, work: Callable[[], None]) -> None:
        """The volume needs its watcher until the files are copied."""
        with ThreadPoolExecutor(1) as pool:
            done = pool.submit(work)
            while not wait([done], BUSY_S).done:
                self.read_at = -math.inf
                for part in (self.keep_attached, self.follow_members, self.follow_record, self.end_suspension):
                    with suppress(OSError):
                        part()
            done.result()

    def stop(self) -> None:
        """At a shutdown, or when an apply has removed the volume. A restart of this unit leaves a mount alone."""
        volume = self.volume
        unit = f"relais-volume-{volume.name}.service"
        is_wanted = not self.is_removed() and succeeds("systemctl", "--quiet", "is-enabled", unit)
        if volume.is_mounted() and is_wanted and find_present([volume.settings["address"]]):
            return
        if self.keeper and not is_wanted:
            self.work_beside(self.keeper.end)
        self.publish(is_complete=False)
        remove(volume.state_file)
        # Otherwise only this node may be leaving the cluster.
        is_last = self.drbd.is_primary() or (self.drbd.is_connected() and self.drbd.peer_role != "Primary")
        if self.keeper:
            folders.finish(volume)
            mounts.close_plain(volume)
            for path in () if is_wanted else spare.list_copies(volume):
                spare.forget(volume, path)
        mount.release(volume)
        drbdadm(volume, "down")
        with suppress(OSError):
            if self.is_removed():
                self.copy.arbiter.forget(is_last=is_last)
            else:
                self.copy.count()
        with suppress(Failed):
            disks.detach(volume)
        remove(configuration_file(volume))
        if not is_wanted and not glob.glob("/etc/drbd.d/relais-*.res"):
            succeeds("ip", "link", "delete", TUNNEL)
