"""Decides when a standby takes over the writes, because visitors come to it: see docs/decisions/postgresql.md."""

import re

from relais.postgresql.steps import read_output

# An address that only passes by, as during a restart of the web server, leaves the database where it is.
PATIENCE_S = 3
RETRY_S = 30


class Follower:
    """All times are those of time.monotonic()."""

    def __init__(self, addresses: frozenset[str]) -> None:
        # The addresses of all services that use the database.
        self.addresses = addresses
        # They were here while this node accepted writes, and have not followed the database.
        self.left_behind: frozenset[str] = frozenset()
        self.wanted_since: float | None = None
        self.next_attempt = 0.0

    def should_take_over(self, state: str, held: frozenset[str], now: float) -> bool:
        """Called at each turn of the watcher, with this node's state and the addresses that it has."""
        self.left_behind = held if state in ("ready", "full") else self.left_behind & held
        # If two addresses can't be on one node, each would take the database from the other.
        is_wanted = state == "standby" and bool(held) and (held == self.addresses or held != self.left_behind)
        if not is_wanted:
            self.wanted_since = None
            return False
        if self.wanted_since is None:
            self.wanted_since = now
        return now >= max(self.wanted_since + PATIENCE_S, self.next_attempt)

    def note_attempt(self, now: float) -> None:
        self.next_attempt = now + RETRY_S


def is_settled() -> bool:
    """Pacemaker has nothing more to do, so the addresses stay where they are."""
    controller = read_output("crmadmin", "--quiet", "--dc_lookup", limit_s=5).strip()
    return bool(controller and re.search(r"\bS_IDLE\b", read_output("crmadmin", "--status", controller, limit_s=5)))
