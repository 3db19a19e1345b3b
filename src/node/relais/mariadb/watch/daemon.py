"""The verb `watch`. It looks every second, and tells the cluster where entries are accepted.

It ends when an apply has changed its code, and systemd starts it again.
"""

import os
import threading
import time

from relais.mariadb.cluster import ready_elsewhere
from relais.mariadb.first_copy import share_majority
from relais.mariadb.machine import clock, note, now, save
from relais.mariadb.own_data import write_out_copy
from relais.mariadb.places import HELD, MEMBER_AT, STATE, read_member_at
from relais.mariadb.server import IN_GROUP, Server, Status, format_json
from relais.mariadb.unit import is_started_as_member, this_start
from relais.mariadb.upgrade import Upgrade
from relais.mariadb.watch.behind import Behind
from relais.mariadb.watch.conversion import Conversion
from relais.mariadb.watch.entries import Entries
from relais.mariadb.watch.events import Events
from relais.mariadb.watch.flow_control import Donor, FlowControl
from relais.mariadb.watch.journal import find_damage, has_found_group
from relais.mariadb.watch.look_back import keep_recording
from relais.mariadb.watch.readiness import Readiness
from relais.mariadb.watch.repair import Repair
from relais.mariadb.watch.resume import Resume
from relais.system.failed_services import start_failed_services
from relais.system.package import Inputs

# The time in these states counts as one: since it left the group.
ON_ITS_WAY = ("joining", "waiting", "damaged")


def watch() -> None:
    inputs, watcher = Inputs(), Watcher()
    # This program was started again while MariaDB held still for another node.
    if os.path.exists(HELD):
        watcher.resume.release_hold()
    threading.Thread(target=keep_recording, args=(watcher.server,), daemon=True).start()
    while not inputs.has_changed() or watcher.conversion.job.is_started:
        began = now()
        watcher.turn()
        time.sleep(max(began + 1 - now(), 0))


class Watcher:
    def __init__(self) -> None:
        self.server, self.conversion, upgrade = Server(), Conversion(), Upgrade()
        self.entries = Entries(self.conversion, upgrade)
        self.flow_control = FlowControl(upgrade)
        self.resume = Resume(self.server)
        self.repair = Repair(self.server, self.resume, upgrade)
        self.readiness, self.behind, self.donor, self.events = Readiness(), Behind(), Donor(), Events()
        self.state, self.since = "", clock()
        self.member_at = read_member_at()
        # The start of the server whose data are on the disk.
        self.written_start = ""
        self.has_one_vote = False
        self.refuses_since: float | None = None
        self.copies_alone_since: float | None = None

    def turn(self) -> None:
        status = self.server.look()
        if status.state in IN_GROUP and not self.is_on_disk():
            status = status._replace(state="joining")
        is_member = is_started_as_member()
        if is_member and self.flow_control.is_catching_up(status):
            status = status._replace(state="joining")
        status = self.judge_wait(self.judge_rows(status))
        self.record(status)
        self.behind.mark(status.state, clock() - self.since, was_member=self.member_at is not None)
        self.readiness.tell(status)
        # A server that somebody runs without the group is left alone.
        if self.resume.is_holding() or is_member:
            self.repair.help(status, clock() - self.since)
        self.donor.end_stalled_copy(status)
        if is_member or self.conversion.job.is_started:
            self.conversion.convert(status.state, self.since)
        if status.state in IN_GROUP:
            self.has_one_vote = self.has_one_vote or share_majority()
        if status.state == "ready":
            self.events.keep(is_on=status.scheduler == "ON")

    def is_on_disk(self) -> bool:
        start = this_start() or "none"
        if self.written_start != start and write_out_copy():
            self.written_start = start
        return self.written_start == start

    def judge_rows(self, status: Status) -> Status:
        if status.state == "ready" and (why := self.entries.find_refusal()) is not None:
            status = status._replace(state="refusing", why=why)
        if status.state != "refusing":
            self.refuses_since = None
            return status
        self.refuses_since = self.refuses_since or now()
        # For a moment there may be no place for a further connection.
        return status._replace(state="ready") if now() - self.refuses_since < 3 and self.state == "ready" else status

    def judge_wait(self, status: Status) -> Status:
        """Finds a server that waits, or is damaged, and does not say so."""
        if self.resume.is_holding():
            status = status._replace(state="waiting")
        # The copy of a node that died: its server waits for as long as that one does,
        # and both have to find each other again.
        if status.state != "copying" or ready_elsewhere():
            self.copies_alone_since = None
        else:
            self.copies_alone_since = self.copies_alone_since or now()
            if now() - self.copies_alone_since > 60:
                return status._replace(state="waiting")
        # MariaDB itself may need half a minute to say that it has no majority: it ends, and is started again.
        if status.state == "joining" and not status.members and clock() - self.since > 20 and self.state in ON_ITS_WAY:
            if damage := find_damage():
                return status._replace(state="damaged", why=damage)
            if not has_found_group():
                return status._replace(state="waiting")
        return status

    def record(self, status: Status) -> None:
        state = status.state
        if state != self.state:
            if not (self.state in ON_ITS_WAY and state in ON_ITS_WAY):
                self.since = clock()
            if self.state == "ready":
                # `relais why` reads this: see src/work/journal-readers.ts.
                note(f"mariadb.service: {state}; writes go to another node")
            elif self.state:
                note(f"MariaDB is {state} here")
            if state == "ready":
                start_failed_services()
            self.state = state
        if status.members and state in ("ready", "full") and clock() - (self.member_at or 0) > 30:
            save(MEMBER_AT, f"{clock()}\n")
            self.member_at = clock()
        times = {"since": self.since, "member": self.member_at or 0, "arrived": self.entries.list_arrivals()}
        save(STATE, format_json(status.to_json() | times) + "\n")
