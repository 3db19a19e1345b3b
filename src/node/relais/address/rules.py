"""Decides whether this node may serve. It starts no program and has no clock: see docs/decisions/address.md.

The messages between the nodes:
    ask ID               the sender has no lease, and wants to know who has an address
    have ID RESOURCE...  the answer to that
    took RESOURCE...     Pacemaker has just started these on the sender
"""

from collections.abc import Callable
from typing import Protocol

from relais.address.corosync import News

# A Corosync that wakes still reports its old quorum. It delivers one question with the next membership, and accepts a
# second one only when it has counted the votes again.
ROUNDS = 2
# Then a node whose program hangs is not waited for any longer.
PATIENCE_S = 0.5


class Machine(Protocol):
    def list_held(self) -> frozenset[str]:
        """Returns the resources that Pacemaker has started here, and that are not moving away live."""

    def is_leaving(self, resource: str) -> bool: ...

    def give_way(self, resource: str, reason: str) -> None:
        """Removes its addresses, if they are here."""


class Question:
    def __init__(self, new_id: str, members: frozenset[int]) -> None:
        self.id = new_id
        # The nodes that have not answered yet, including this one.
        self.awaited = set(members)
        self.echoed_at: float | None = None


class Rules:
    def __init__(self, own: int, machine: Machine, make_id: Callable[[], str], has_served: bool) -> None:
        self.own, self.machine, self.make_id = own, machine, make_id
        # Whether this process has had a lease. If not, it has only just started, perhaps during a live move.
        self.has_served = has_served
        self.members: frozenset[int] = frozenset()
        self.outbox: list[str] = []
        self.question: Question | None = None
        self.rounds = 0
        self.announced: frozenset[str] | None = None

    def is_confirmed(self) -> bool:
        return self.rounds >= ROUNDS

    def start_over(self) -> None:
        self.question, self.rounds = None, 0

    def hear(self, news: News, now: float, has_lease: bool) -> None:
        if isinstance(news, frozenset):
            self.members = news
            self.start_over()
            return
        node, text = news
        match text.split():
            case ["ask", asked] if node != self.own:
                held = self.machine.list_held() if has_lease else frozenset()
                self.outbox.append(" ".join(["have", asked, *sorted(held)]))
            case ["ask", asked] if self.question and self.question.id == asked:
                self.question.awaited.discard(node)
                self.question.echoed_at = now
            case ["have", asked, *resources] if self.question and self.question.id == asked:
                for resource in resources:
                    if self.has_served or not self.machine.is_leaving(resource):
                        self.machine.give_way(resource, "another node has taken it meanwhile")
                self.question.awaited.discard(node)
            case ["took", *resources] if node != self.own:
                for resource in resources:
                    if not self.machine.is_leaving(resource):
                        self.machine.give_way(resource, "Pacemaker has started it on another node")

    def ask(self, now: float) -> None:
        """Takes the next step towards a new lease."""
        if (question := self.question) and question.echoed_at is not None:
            if question.awaited and now - question.echoed_at < PATIENCE_S:
                return
            self.question, self.rounds = None, self.rounds + 1
        if self.question is None and not self.is_confirmed() and self.own in self.members:
            self.question = Question(self.make_id(), self.members)
            self.outbox.append(f"ask {self.question.id}")

    def announce(self) -> None:
        """Pacemaker gives up a node whose controller has ended, although Corosync still has quorum there."""
        held = self.machine.list_held()
        if self.announced is not None and (new := held - self.announced):
            self.outbox.append(" ".join(["took", *sorted(new)]))
        self.announced = held
