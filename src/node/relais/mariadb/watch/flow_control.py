"""A returning node must not hold up the others."""

import os
import re
import signal
from contextlib import suppress
from math import sqrt

from relais.clients.mariadb import query_rows, run_sql
from relais.mariadb.cluster import read_settings
from relais.mariadb.machine import find_all, note, now, output_of
from relais.mariadb.server import IN_GROUP, Status
from relais.mariadb.unit import read_options, this_start
from relais.mariadb.upgrade import Upgrade

# Values of gcs.fc_limit: Galera's default, and that of 70-relais.cnf.
USUAL_LIMIT, NO_LIMIT = 16, 1000000
LONG_QUEUE = 100

BLOCKED_COMMITS = "SELECT 1, 1 FROM information_schema.metadata_lock_info WHERE lock_mode LIKE '%BACKUP_WAIT%'"


class FlowControl:
    """Galera's flow control makes all nodes wait for the slowest.

    So MariaDB starts without it (70-relais.cnf), and gets it when it has caught up and its upgrade is done.
    """

    def __init__(self, upgrade: Upgrade) -> None:
        self.upgrade = upgrade
        # What was set last: for which start, the limit, and whether that is to slow the others.
        self.setting = ("", 0, False)
        self.position: int | None = None
        # The shortest that the queue has been while it is long.
        self.shortest: float | None = None
        self.shortest_at = 0.0

    def is_catching_up(self, status: Status) -> bool:
        """Returns whether it still has a long queue."""
        if not status.members:
            return False
        queue, is_member = status.queue, status.state in IN_GROUP
        is_upgraded = is_member and self.upgrade.complete()
        if is_member and self.setting == (this_start(), USUAL_LIMIT, False):
            return False
        if is_upgraded and queue <= LONG_QUEUE:
            self.set_limit(USUAL_LIMIT, "1")
        elif status.state == "waiting":
            self.set_limit(NO_LIMIT, "0.000016")
        applied = 0 if self.position is None else status.position - self.position
        self.position = status.position
        # With a long queue, this node writes no row of its own that could show the deadlock.
        if is_member and queue > LONG_QUEUE and applied == 0:
            self.upgrade.end_deadlock()
        self.shorten(queue, applied)
        return status.state == "ready" and queue > LONG_QUEUE

    def shorten(self, queue: int, applied: int) -> None:
        _, _, is_slowing = self.setting
        if queue <= LONG_QUEUE or applied <= 0:
            self.shortest = None
        elif self.shortest is None or (queue < self.shortest and not is_slowing):
            self.shortest, self.shortest_at = queue, now()
        elif now() - self.shortest_at > 30:
            # The others write faster than it applies, so it would never catch up. They are slowed, and not stopped.
            self.shortest = (min(queue, self.shortest) if is_slowing else queue) - applied / 4
            limit = self.shortest if self.shortest > LONG_QUEUE else USUAL_LIMIT
            # Galera multiplies the limit by the root of the number of nodes.
            self.set_limit(int(limit / sqrt(len(read_settings()["nodes"]))), "1", is_slowing=True)

    def set_limit(self, limit: int, factor: str, *, is_slowing: bool = False) -> None:
        wanted = (this_start(), limit, is_slowing)
        if self.setting == wanted:
            return
        options = ["", *find_all("^--wsrep.provider.options=(.*)", read_options())][-1]
        # MariaDB 11 has a variable for each option, and refuses the other way.
        ways = (
            f"SET GLOBAL wsrep_provider_gcs_fc_factor = {factor}, wsrep_provider_gcs_fc_limit = {limit}",
            f"SET GLOBAL wsrep_provider_options = 'gcs.fc_factor={factor};gcs.fc_limit={limit}'",
        )
        # An admin's own wsrep_provider_options stay as they are.
        if f"gcs.fc_limit={NO_LIMIT}" not in options or [way for way in ways if run_sql(way, 2).is_done]:
            self.setting = wanted


class Donor:
    """At the end of a full copy, the donor blocks all commits until it has sent the rest.

    If the other node stops reading, or loses its power, TCP would try for a quarter of an hour.
    That node asks for a new copy.
    """

    def __init__(self) -> None:
        # The process that sends, and how many bytes it has sent.
        self.sent: tuple[str, ...] = ()
        self.sent_at = 0.0
        self.patience_s = 2

    def end_stalled_copy(self, status: Status) -> None:
        if now() - self.sent_at > 3600:
            self.patience_s = 2
        if "Donor" not in status.galera:
            return
        sockets = output_of("ss", "-HtnOip", "state", "established", "dport", "=", ":4444")
        found = re.search(r'(?am)^\d+\s+[1-9].*"socat[^"]*",pid=(\d+).* bytes_acked:(\d+)', sockets)
        if found is None:
            return
        if self.sent != found.groups():
            self.sent, self.sent_at = found.groups(), now()
        if now() - self.sent_at < self.patience_s or not query_rows(BLOCKED_COMMITS, 2):
            return
        note("The other node does not read its full copy, and commits wait for that: the copy is ended")
        with suppress(OSError):
            os.kill(int(found[1]), signal.SIGKILL)
        # A node that is only slow has to get its copy in the end.
        self.patience_s *= 2
