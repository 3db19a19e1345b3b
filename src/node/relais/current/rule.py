"""Decides whether this node may serve, and keeps the record of the current nodes. See docs/decisions/arbiter.md.

- A node with a service address and with quorum takes the nodes out of the record that are no members, lag, or
  miss new data while they refuse visitors.
- A node in the record adds those that have caught up.
- A node that has booted, or has been without quorum, refuses visitors until it knows that it is in the record.
"""

from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Literal, NamedTuple, Protocol

from relais.current.store import Record, Stored

# `boot`, `quorum`: another node may have gone on meanwhile. `outdated`: one has. `unrecorded`: the arbiter is silent.
Why = Literal["", "boot", "quorum", "outdated", "unrecorded"]

# Corosync may wait 4 s for the arbiter's vote.
NO_QUORUM_S = 5
# As long as a power cut may cost anyway.
UNRECORDED_S = 2
# After an apply has restarted Corosync under a running service. The data were replicated all the time.
REJOIN_S = 20
# While nothing depends on the arbiter: after an answer, and after a failure.
ASK_S, ASK_AGAIN_S = 20, 4


class Arbiter(Protocol):
    def read(self, node: str) -> Stored: ...
    def replace(self, before: Stored, record: Record) -> bool: ...
    def note_generation(self, node: str, generation: int) -> None: ...


class Peer(NamedTuple):
    """What another member has reported since the members last changed."""

    record: Record
    why: Why
    has_address: bool
    is_caught_up: bool
    # It has found that this node has all its data.
    confirms: bool


class Sight(NamedTuple):
    # Seconds of a steady clock, and since 1970.
    now: float
    epoch_s: int
    # Empty while Corosync does not run.
    members: frozenset[str]
    has_quorum: bool
    has_address: bool
    peers: Mapping[str, Peer]
    has_new_data: bool = False
    # Members that have not got this node's data for a long time.
    lagging: frozenset[str] = frozenset()
    # By `relais recover`.
    is_chosen: bool = False


class Disk(NamedTuple):
    record: Record
    generation: int


class Keeper:
    def __init__(
        self,
        name: str,
        nodes: frozenset[str],
        arbiter: Arbiter | None,
        disk: Disk,
        save: Callable[[Disk], None],
        why: Why,
    ) -> None:
        """`save` raises OSError. `why` is empty while this node may serve."""
        self.name, self.nodes, self.arbiter, self.disk, self.save = name, nodes, arbiter, disk, save
        self.why: Why = why
        self.is_caught_up = False
        # The arbiter's last failure.
        self.error = ""
        self.has_uncounted_data = False
        self.asked: tuple[object, float] = (None, 0)
        # The moment since which each condition holds.
        self.since: dict[str, float] = {}
        self.excused_until: float | None = None

    def look(self, sight: Sight) -> None:
        for peer in sight.peers.values():
            self.learn(peer.record)
        stored = self.ask(sight)
        is_known = self.is_known(sight, stored)
        # Without a current node, all nodes together have everything that is left.
        sources = (self.others_in_record() & sight.members if is_known else None) or self.nodes - {self.name}
        self.is_caught_up = all(name in sight.peers and sight.peers[name].confirms for name in sources)
        why = self.judge(sight, is_known=is_known, is_checked=self.is_valid(stored))
        if why and sight.is_chosen and sight.has_quorum and all(peer.why for peer in sight.peers.values()):
            if not self.write(sight, stored, frozenset([self.name])):
                self.learn(self.successor(sight, frozenset([self.name]), is_stored=False))
            why = ""
        elif not why and sight.has_quorum:
            self.update(sight, stored)
        self.why = why or self.judge_alone(sight, stored)

    # ---- What is known ----

    def learn(self, record: Record) -> None:
        """Without an arbiter, both halves of a split may have made one in the same second."""
        own = self.disk.record
        if (record.number, sorted(record.current)) > (own.number, sorted(own.current)):
            self.disk = self.disk._replace(record=record)
            # A full disk must not stop a takeover.
            with suppress(OSError):
                self.save(self.disk)

    def others_in_record(self) -> frozenset[str]:
        return (self.disk.record.current & self.nodes) - {self.name}

    def needs_arbiter(self) -> bool:
        """Not before it has worked once: a firewall in front of it may still be closed."""
        return self.arbiter is not None and self.disk.record.is_stored

    def is_valid(self, stored: Stored | None) -> bool:
        """The arbiter may be new, or from a snapshot."""
        return stored is not None and stored.record == self.disk.record

    def is_known(self, sight: Sight, stored: Stored | None) -> bool:
        """Returns whether no absent node can have a later record than this one."""
        heard = {self.name, *sight.peers}
        if self.is_valid(stored) or heard >= self.nodes:
            return True
        if stored is None and self.needs_arbiter():
            return False
        return heard >= self.others_in_record() or 2 * len(heard) > len(self.nodes)

    def ask(self, sight: Sight) -> Stored | None:
        """Returns None without an answer, and if there is no reason to ask."""
        self.has_uncounted_data |= sight.has_new_data
        state = (sight.members, sight.has_quorum, self.disk.record)
        is_settled = not self.why and self.disk.record.current & self.nodes == sight.members
        is_overdue = state != self.asked[0] or sight.now > self.asked[1] + (ASK_AGAIN_S if self.error else ASK_S)
        is_overdue |= not self.error and (self.has_uncounted_data or bool(sight.lagging))
        if self.arbiter is None or not sight.members or (is_settled and not is_overdue):
            return None
        self.asked = (state, sight.now)
        try:
            stored = self.arbiter.read(self.name)
            self.error = ""
            if stored.record is not None:
                self.learn(stored.record)
            if stored.generation > self.disk.generation:
                return self.withdraw(sight, stored)
        except OSError as error:
            self.error = str(error)
            return None
        if self.has_uncounted_data:
            self.count(self.arbiter)
        return stored

    # ---- Snapshots ----

    def count(self, arbiter: Arbiter) -> None:
        """The number on the disk is never the lower one, unless the disk has lost what it had."""
        self.has_uncounted_data = False
        self.disk = self.disk._replace(generation=self.disk.generation + 1)
        with suppress(OSError):
            self.save(self.disk)
            arbiter.note_generation(self.name, self.disk.generation)

    def withdraw(self, sight: Sight, stored: Stored) -> Stored | None:
        """This disk is new, or went back in time. Safe to repeat: the number is raised last."""
        self.why = "outdated"
        if self.name not in self.disk.record.current or self.write(sight, stored, self.others_in_record()):
            self.disk = self.disk._replace(generation=stored.generation)
            self.save(self.disk)
        return None

    # ---- This node ----

    def judge(self, sight: Sight, *, is_known: bool, is_checked: bool) -> Why:
        """`is_checked`: the arbiter has just shown that this disk is not from a snapshot."""
        # The first apply starts this program before Corosync, and the server may have visitors already.
        has_begun = self.disk.record.number > 0 or bool(sight.members)
        no_quorum_s = self.lasts("no quorum", sight, holds=has_begun and not sight.has_quorum and not sight.has_address)
        # This program starts again with Corosync.
        if self.excused_until is None or not sight.members:
            self.excused_until = sight.now + (REJOIN_S if sight.has_address else 0)
        if self.is_caught_up:
            return ""
        if self.name not in self.disk.record.current:
            is_excused = sight.now < self.excused_until and self.others_in_record() <= sight.members
            return self.why if is_excused else "outdated"
        if not self.why:
            return "quorum" if no_quorum_s > NO_QUORUM_S else ""
        is_own_disk_trusted = is_checked or self.why in {"quorum", "unrecorded"}
        # Otherwise, it is compared with a current node if there is one.
        is_own_disk_trusted |= self.why == "boot" and not self.others_in_record() & sight.members
        return "" if sight.has_quorum and is_known and is_own_disk_trusted else self.why

    def judge_alone(self, sight: Sight, stored: Stored | None) -> Why:
        """A node that is absent, but still in the record, would serve its old data after its return."""
        # Without the arbiter, one that has booted is not back before it has caught up.
        waiting = {name for name, peer in sight.peers.items() if peer.why == "boot" and stored is None}
        is_open = sight.has_quorum and self.needs_arbiter() and not self.others_in_record() <= sight.members - waiting
        is_open &= stored is None or sight.has_address
        return "unrecorded" if self.lasts("unrecorded", sight, holds=is_open) >= UNRECORDED_S else ""

    def lasts(self, name: str, sight: Sight, *, holds: bool) -> float:
        if not holds:
            self.since.pop(name, None)
            return 0
        return sight.now - self.since.setdefault(name, sight.now)

    # ---- The record ----

    def update(self, sight: Sight, stored: Stored | None) -> None:
        record, current = self.disk.record, self.disk.record.current & self.nodes
        if record.number == 0:
            # The first record: a new node may still be getting its data.
            if not sight.has_address or sight.members != {self.name, *sight.peers}:
                return
            current = frozenset([self.name, *(name for name, peer in sight.peers.items() if peer.has_address)])
        elif self.name not in current:
            if current & sight.members or not self.is_caught_up:
                return
            current = frozenset([self.name])
        if sight.has_address:
            current = (current & sight.members) - sight.lagging
            if sight.has_new_data:
                # One that still waits after its boot would trust its disk as soon as this node is gone.
                current -= {name for name, peer in sight.peers.items() if peer.why}
        current |= {name for name, peer in sight.peers.items() if peer.is_caught_up}
        if record.number == 0 or current != record.current or (stored is not None and not self.is_valid(stored)):
            self.write(sight, stored, current)

    def write(self, sight: Sight, stored: Stored | None, current: frozenset[str]) -> bool:
        record = self.successor(sight, current, is_stored=stored is not None)
        try:
            if stored is None and self.needs_arbiter():
                return False
            if stored is not None and self.arbiter is not None and not self.arbiter.replace(stored, record):
                return False
        except OSError as error:
            self.error = str(error)
            return False
        self.learn(record)
        return True

    def successor(self, sight: Sight, current: frozenset[str], *, is_stored: bool) -> Record:
        """With the time, a record of `relais recover` is later than one that this node has never seen."""
        return Record(max(self.disk.record.number + 1, sight.epoch_s), current, is_stored)
