"""Remembers what the databases need of their machine. Asking costs a connection to each of them."""

from collections.abc import Callable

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
