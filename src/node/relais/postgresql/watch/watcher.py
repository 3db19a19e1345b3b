"""Looks at PostgreSQL each second, keeps its node attributes, and acts where Patroni sees nothing wrong."""

import glob
import os
import re
import threading
import time
from contextlib import suppress

from relais.postgresql.behind import update_mark
from relais.postgresql.cluster import Cluster, complete, read_sync
from relais.postgresql.settings import PROGRAM, READY, data_folder
from relais.postgresql.state import Look, answers, attributes, has_room, look, set_attribute
from relais.postgresql.steps import note, read_output
from relais.postgresql.watch.causes import Causes
from relais.postgresql.watch.dead_end import DeadEnd, find_better_nodes, find_failing_server
from relais.postgresql.watch.follow import Follower, is_settled
from relais.postgresql.watch.frozen import hangs, kill_server
from relais.postgresql.watch.leader_lock import step_back
from relais.system.addresses import find_held, find_present
from relais.system.failed_services import start_failed_services
from relais.system.locks import is_worked_on
from relais.system.paths import PROGRAMS
from relais.system.process import DEVNULL, start


class Watcher:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.state, self.since, self.silent = "", time.time(), 0
        self.current: Look = {}
        # Last state that Patroni itself reported.
        self.known: Look = {}
        self.entered, self.heard = time.monotonic(), 0.0
        self.changed = threading.Event()
        # The values of the two node attributes; None where Pacemaker may not have them.
        self.published: int | None = None
        self.room: int | None = None
        self.confirmed = time.monotonic()
        self.membership, self.unsettled_until = read_membership(), 0.0
        # What the node attribute says before Patroni does, and until when.
        self.expected, self.publishing = (0, 0.0), threading.Lock()
        self.daemons: list[str] = []
        self.causes, self.follower = Causes(renew_php_workers), Follower(frozenset(cluster.settings["addresses"]))
        self.dead_end = DeadEnd()
        self.handed_over = 0.0
        self.standby_turns, self.is_apart = 0, False

    def turn(self) -> None:
        found = look(self.cluster)
        state = found["state"]
        self.silent = self.silent + 1 if state == "silent" else 0
        if state not in ("silent", "starting", "stopped"):
            self.heard = time.monotonic()
        elif time.monotonic() - self.heard < 10 and self.silent < 2 and answers(1):
            # Patroni starts again, while PostgreSQL runs on.
            return
        if state != self.state:
            if self.state:
                note(f"PostgreSQL is {state} here")
            if state in ("ready", "standby"):
                start_failed_services()
            self.state, self.since, self.entered = state, time.time(), time.monotonic()
        is_new = state != self.current.get("state")
        found["since"] = int(self.since)
        self.current = found
        if state != "silent":
            self.known = self.current
        if is_new:
            self.changed.set()
        update_mark(state, is_standby(), lambda: self.cluster.own in complete(read_sync(self.cluster.all_stored())))
        self.notice_restart()
        self.publish(1 if state in ("ready", "promoting") else 0)
        room = int(has_room())
        if room != self.room:
            self.room = room if set_attribute("database-room", room) else None
        if state == "silent" and self.silent >= (3 if is_busy() else 2):
            self.end_frozen()
        self.move_writes(state)

    def move_writes(self, state: str) -> None:
        """Starts a switchover where visitors would otherwise find no node that serves them."""
        if state == "full":
            self.leave_full()
        held = find_held(self.follower.addresses)
        if self.follower.should_take_over(state, held, time.monotonic()):
            self.fetch_to_visitors()
        has_cause = "locks" in self.causes.found or "connections" in self.causes.found
        failing = find_failing_server() if state == "ready" and held and not has_cause else None
        if self.dead_end.should_leave(time.monotonic(), is_failing=failing is not None) and failing:
            self.leave_dead_end(failing)
        self.standby_turns = self.standby_turns + 1 if state == "standby" else 0
        if self.standby_turns and self.standby_turns % 5 == 0:
            self.fetch_leader()

    def notice_restart(self) -> None:
        """A Pacemaker that has started again has forgotten the attributes. The address would leave the database."""
        if self.daemons and all(os.path.exists(f"/proc/{pid}") for pid in self.daemons):
            return
        found = read_output("pidof", "pacemaker-attrd", "pacemaker-controld").split()
        self.daemons = found if len(found) > 1 else []
        if self.daemons:
            self.published, self.room, self.confirmed = None, None, time.monotonic() - 57

    def publish(self, value: int) -> None:
        with self.publishing:
            expected, until = self.expected
            value = expected if time.monotonic() < until else value
            if value != self.published:
                self.published = value if set_attribute(READY, value) else None
        self.confirm()

    def confirm(self) -> None:
        """The CIB may lack the attribute, or have an older value: see docs/decisions/address.md."""
        if (membership := read_membership()) != self.membership:
            self.membership, self.unsettled_until = membership, time.monotonic() + 30
        pause_s = 3 if time.monotonic() < self.unsettled_until else 60
        if self.published is None or time.monotonic() - self.confirmed < pause_s:
            return
        self.confirmed = time.monotonic()
        in_cib = read_output("crm_attribute", "--quiet", "--query", "--lifetime", "reboot", "--name", READY)
        with self.publishing:
            is_right = in_cib.strip() == str(self.published)
            if self.published is not None and not set_attribute(READY, self.published):
                self.published = None
        if not is_right:
            read_output("attrd_updater", "--refresh")

    def expect_promotion(self) -> None:
        """The address starts while Patroni promotes the server."""
        self.expected = (1, time.monotonic() + 5)
        self.publish(1)

    def expect_stop(self) -> None:
        self.expected = (0, time.monotonic() + 2)
        self.publish(0)

    def end_frozen(self) -> None:
        """One that hangs can only be killed, and is there again after some seconds;
        the others would wait until its lock ends. Patroni hangs with PostgreSQL.
        Both may only be slow, as while another node copies the data. A restart would then make that worse.
        """
        if not hangs():
            if is_busy() and self.silent < 10:
                return
            note("Patroni does not answer: killed, while PostgreSQL runs on")
            read_output("systemctl", "kill", "--signal=KILL", "--kill-whom=main", "patroni.service")
            # Until Patroni is there again, its server goes on as before.
            self.heard, self.current = time.monotonic(), self.known
        else:
            kill_server()
            # If the arbiter is away, no other node could take over.
            with suppress(OSError, ValueError, KeyError):
                step_back(self.cluster)
        self.silent = 0

    def fetch_leader(self) -> None:
        """Visitors come here, and the node that accepts writes is not in the cluster: the address can't go there."""
        was_apart, self.is_apart = self.is_apart, False
        if not find_present(self.cluster.settings["addresses"]):
            return
        # Only nodes whose Pacemaker runs have attributes.
        members = attributes(READY)
        outside = [node for node in self.cluster.nodes if self.cluster.own in members and node not in members]
        leader = next((node for node in outside if self.cluster.leads(node)), None)
        if leader is None or self.cluster.ask("/patroni").get("pause"):
            return
        # It may join in a moment, as after a boot.
        self.is_apart = not was_apart
        if was_apart:
            note(f"{leader} accepts writes, but is not in the cluster: this node takes over PostgreSQL")
            start_verb("switch-over", leader, self.cluster.own)

    def fetch_to_visitors(self) -> None:
        """Visitors come here although Pacemaker knows where writes are accepted: their server does not run there."""
        ready = [node for node, value in attributes(READY).items() if value == "1"]
        leader = next((node for node in ready if node != self.cluster.own and self.cluster.leads(node)), None)
        # With a full disk, this node would hand the writes back.
        if leader is None or not has_room() or self.cluster.ask("/patroni").get("pause") or not is_settled():
            return
        # The address may have left while Pacemaker was asked.
        if not find_held(self.follower.addresses):
            return
        self.follower.note_attempt(time.monotonic())
        note(f"Visitors come here, and can't go to {leader}: this node takes over PostgreSQL")
        start_verb("switch-over", leader, self.cluster.own)

    def leave_dead_end(self, server: str) -> None:
        """The address would stay with the writes, although another node has the program."""
        self.dead_end.since = None
        try:
            others = self.cluster.others_complete()
        except (OSError, ValueError):
            return
        better = [node for node in find_better_nodes(server, self.cluster.own, READY, attributes) if node in others]
        if not better or is_worked_on() or self.cluster.ask("/patroni").get("pause"):
            return
        self.dead_end.note_attempt(time.monotonic())
        note(f"A program behind the web server does not answer here: {better[0]} takes over PostgreSQL")
        start_verb("hand-over", better[0])

    def leave_full(self) -> None:
        """Reads go on with a full disk, so Patroni sees nothing wrong. If the others are full too, nothing is won."""
        if "1" not in [value for node, value in attributes("database-room").items() if node != self.cluster.own]:
            return
        if time.monotonic() - self.handed_over > 90 or not self.handed_over:
            self.handed_over = time.monotonic()
            start_verb("hand-over")


def start_verb(*words: str) -> None:
    start(PROGRAM, *words, stdout=DEVNULL, stderr=DEVNULL)


def is_standby() -> bool:
    try:
        return os.path.exists(f"{data_folder()}/standby.signal")
    except OSError:
        return False


def renew_php_workers() -> None:
    """PDO notices that a persistent connection has ended only when the next request fails, which may be weeks later."""
    read_output(f"{PROGRAMS}/sizes", "new-workers", limit_s=60)


def read_membership() -> list[int]:
    """Corosync stores the id of each new membership."""
    try:
        return [os.stat(file).st_mtime_ns for file in sorted(glob.glob("/var/lib/corosync/ringid_*"))]
    except OSError:
        return []


def is_busy() -> bool:
    """Processes waited for a processor most of the last 10 seconds (kernel: accounting/psi)."""
    try:
        with open("/proc/pressure/cpu") as file:
            found = re.search(r"avg10=([\d.]+)", file.readline())
    except OSError:
        return False
    return found is not None and float(found[1]) > 60
