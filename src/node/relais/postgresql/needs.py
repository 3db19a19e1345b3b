"""What the databases need of their machine: database-needs. It is remembered, as asking costs a connection to each."""

from collections.abc import Callable

from relais.clients.postgresql import ask_once
from relais.postgresql.queries import HERE, rows, run_client
from relais.postgresql.settings import own_version
from relais.postgresql.steps import run_or_exit
from relais.system.paths import PROGRAMS

NEEDS = f"{PROGRAMS}/database-needs"
# Its answer changes with each write, each reload of the settings, and each start of the server.
STAMP = "SELECT (pg_current_snapshot(), pg_conf_load_time(), pg_postmaster_start_time())"


class Needs:
    def __init__(self, read_stamp: Callable[[str], list[str]], ask: Callable[[str], str]) -> None:
        """Both functions get the server, and raise OSError."""
        self.read_stamp, self.ask = read_stamp, ask
        self.stamp: list[str] | None = None
        self.found = ""

    def of(self, server: str) -> str:
        stamp = self.read_stamp(server)
        if stamp != self.stamp:
            self.found = self.ask(server)
            self.stamp = stamp
        return self.found


def list_needs(server: str) -> str:
    """Lines of database-needs: all that the databases use of their machine. Raises OSError if it does not say all."""
    return run_client(NEEDS, "list", server, limit_s=120)


KNOWN_NEEDS = Needs(lambda server: ask_once(STAMP, rows) if server == HERE else rows(STAMP, server), list_needs)


def with_packages(needs: str) -> list[str]:
    """Each line has the package of this machine that brought it."""
    return run_or_exit(NEEDS, "packages", own_version(), stdin=needs).splitlines()


def lacking(server: str, version: str) -> list[str]:
    """Lines of database-needs that this machine does not meet."""
    return run_or_exit(NEEDS, "missing", version, stdin=KNOWN_NEEDS.of(server)).splitlines()
