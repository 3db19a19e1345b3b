"""Decides when the writes leave a node on which the program of a site is gone: see docs/decisions/postgresql.md."""

import re
from collections.abc import Callable, Mapping
from contextlib import suppress

from relais.system.paths import server_state

# Pacemaker and systemd have started a program again by then, if it can start.
PATIENCE_S = 20
# A fault that comes along with the writes must not move them all the time.
RETRY_S = 600
SERVERS = ("apache2-ready", "nginx-ready")
DATABASES = ("database-ready", "database-mariadb-ready")


class DeadEnd:
    """All times are those of time.monotonic()."""

    def __init__(self) -> None:
        self.since: float | None = None
        self.next_attempt = 0.0

    def should_leave(self, now: float, *, is_failing: bool) -> bool:
        if not is_failing:
            self.since = None
            return False
        if self.since is None:
            self.since = now
        return now >= max(self.since + PATIENCE_S, self.next_attempt)

    def note_attempt(self, now: float) -> None:
        self.next_attempt = now + RETRY_S


def find_failing_server() -> str | None:
    """Returns the node attribute of a web server that finds no program for a page. A slow one gives another code."""
    for server in SERVERS:
        with suppress(OSError), open(f"{server_state(server)}.answers") as file:
            if re.search(r"^50[23] ", file.read(), re.M):
                return server
    return None


def find_better_nodes(server: str, own: str, writes: str, read: Callable[[str], Mapping[str, str]]) -> list[str]:
    """`writes` is PostgreSQL's attribute. `read` returns the values of an attribute by node."""
    answers = read(server)
    of_mariadb = [read(name) for name in DATABASES if name != writes]
    away = {node for values in of_mariadb for node, value in values.items() if value in ("0", "leaving")}
    healthy = [node for node, value in answers.items() if value == "1" and node not in away]
    return healthy if answers.get(own) == "0" else []
