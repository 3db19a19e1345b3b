"""An answer waits for each node that has confirmed before, until Corosync has decided that this one goes on alone."""

import time
from collections.abc import Callable, Generator, Sequence, Set
from contextlib import closing
from typing import NamedTuple, Protocol

from relais.system.output import log
from relais.system.quorum import Quorum

# Corosync is not asked about a shorter wait.
USUAL_S = 0.05
# Pacemaker has stopped the address of a node without quorum by then. If it has not, somebody wants it to stay.
CUT_OFF_S = 60


class Copies(Protocol):
    title: str

    def follow(self, awaited: Set[str]) -> Generator[Set[str], None, None]:
        """Yields the nodes that have all writes from before the call: when they change, and ten times a second."""

    def forget(self) -> None:
        """The next `follow` asks, even if nothing was written since the last one."""


class Replicated:
    def __init__(self, make: Callable[[], Copies]) -> None:
        # One for the queue, and one for `admit`, which runs in another thread.
        self.copies, self.trial = make(), make()
        self.awaited: frozenset[str] = frozenset()


def count_members() -> int | None:
    """Returns 0 without quorum, also while Corosync decides, and None if it does not run."""
    try:
        with closing(Quorum()) as quorum:
            quorum.wait(1)
            return len(quorum.members) if quorum.is_quorate else 0
    except BlockingIOError:
        return 0
    except OSError:
        return None


class Hold(NamedTuple):
    nodes: frozenset[str]
    data: Sequence[Replicated]
    # Corosync has noticed a lost node by then. So the fault is in the replication, which `relais status` reports.
    patience_s: float
    is_serving: Callable[[], bool]
    count_members: Callable[[], int | None] = count_members

    def commit(self) -> bool:
        """Returns False if the address has left before the other nodes had the writes."""
        began = time.monotonic()
        return all(self.await_copies(each, began) for each in self.data if len(each.awaited) > 1)

    def await_copies(self, each: Replicated, began: float) -> bool:
        awaited = each.awaited
        with closing(each.copies.follow(awaited)) as confirmations:
            for confirmed in confirmations:
                if not (missing := awaited - confirmed):
                    break
                if (waited_s := time.monotonic() - began) < USUAL_S:
                    continue
                if not self.is_serving():
                    return False
                if self.may_go_on(len(confirmed), waited_s):
                    log(f"Answers no longer wait for {each.copies.title} on {' and '.join(sorted(missing))}.")
                    each.awaited = awaited - missing
                    break
        return True

    def may_go_on(self, confirmed: int, waited_s: float) -> bool:
        members = self.count_members()
        if members == 0:
            return waited_s > self.patience_s + CUT_OFF_S
        return waited_s > self.patience_s or (members is not None and members <= confirmed)

    def admit(self, limit_s: float) -> None:
        """Answers wait for a node again as soon as it keeps up."""
        for each in (each for each in self.data if each.awaited != self.nodes):
            until = time.monotonic() + limit_s
            # A lost node has confirmed once, too.
            each.trial.forget()
            with closing(each.trial.follow(self.nodes)) as confirmations:
                confirmed = next(now for now in confirmations if now >= self.nodes or time.monotonic() > until)
            if len(confirmed) > 1 and not confirmed <= each.awaited:
                each.awaited |= confirmed
                log(f"Answers wait for {each.copies.title} on {' and '.join(sorted(each.awaited))}.")
