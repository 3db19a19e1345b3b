"""After each start, Debian runs mariadb-upgrade in the background.

It alters the tables of the accounts after a new version, and after each full copy. A CREATE USER or GRANT of another
node can deadlock with that. MariaDB does not notice, and soon the rows of all nodes wait.
"""

import os
import time

from relais.clients.mariadb import AS_MYSQL, query_rows, run_sql
from relais.mariadb.data_folder import USUAL_FOLDER, folder_of_this_start
from relais.mariadb.job import Job
from relais.mariadb.machine import delete, find, find_all, list_command_lines, note, now, read
from relais.mariadb.places import UPGRADE_FAILURE
from relais.mariadb.unit import read_property, this_start

# Debian's own attempt may have been cut off, or lack root's password. Nothing is done to tables that are upgraded.
# The program writes its note into the data folder only at its end. MariaDB does not sync the tables that it makes.
UPGRADE = rf"""chown -h mysql: "$1"/m*_upgrade_info 2>/dev/null
output=$({" ".join(AS_MYSQL)} mariadb-upgrade --no-defaults --user=mysql --silent 2>&1) && sync -f "$1" &&
  exec rm -f "$2"
printf '%s\n' "$output" >"$2"
exit 1
"""

DEADLOCKED = r"""
SELECT 'upgrade', own.id FROM information_schema.processlist AS own, information_schema.processlist AS applier
WHERE own.user <> 'system user' AND own.db = 'mysql' AND own.info RLIKE '^\\s*ALTER\\s+TABLE'
  AND own.state = 'Waiting for table metadata lock' AND own.time >= 2
  AND applier.user = 'system user' AND applier.state = 'Waiting for table level lock' AND applier.time >= 2;
"""


class Upgrade:
    """The watcher sees to it that each start has one that succeeds."""

    def __init__(self) -> None:
        self.job = Job()
        self.start = ""
        # None once it has succeeded.
        self.next_at: float | None = None
        self.failures = 0

    def complete(self) -> bool:
        """Returns whether no upgrade runs, and none is about to. One that fails is repeated, later each time."""
        if self.start != (start := this_start()):
            self.start, self.next_at, self.failures = start, 0, 0
        code = self.job.collect()
        if code == 0:
            self.next_at = None
        elif code is not None:
            self.failures += 1
            self.next_at = now() + 5 * self.failures**2
            note(f"mariadb-upgrade has failed, and is repeated: {read_upgrade_failure()}")
        if self.next_at is None:
            return True
        if now() < self.next_at:
            return self.failures > 2
        if not self.job.is_started and not is_upgrade_expected():
            self.job.start("sh", "-c", UPGRADE, "sh", folder_of_this_start() or USUAL_FOLDER, UPGRADE_FAILURE)
        return False

    def is_hopeless(self) -> bool:
        """A power cut during an upgrade may leave empty files of the system's tables, which no statement repairs."""
        if self.failures <= 1 or not os.path.exists(UPGRADE_FAILURE):
            return False
        return read_upgrade_failure().startswith(("ERROR 130 ", "ERROR 1033 "))

    def end_deadlock(self) -> None:
        """The statement of the other node can't be ended. The upgrade goes on without its own, and fails in the end."""
        from glob import escape, glob

        if not is_upgrading():
            return
        connections = [number for kind, number in query_rows(DEADLOCKED, 2) if kind == "upgrade"]
        if not connections:
            return
        note("An ALTER TABLE of the upgrade held up all rows, and was ended. The upgrade is repeated")
        # Without its note, also an upgrade that an admin has forced is repeated.
        delete(*glob(f"{escape(folder_of_this_start() or USUAL_FOLDER)}/m*_upgrade_info"))
        self.next_at = 0
        run_sql(f"SET wsrep_sync_wait = 0; KILL QUERY {connections[0]}", 3)


def is_upgrading() -> bool:
    program = r"^([^\0]*\0/etc/mysql/debian-start|[^\0]*(?:mariadb-|mysql_)upgrade)\0"
    return any(find(program, line) for line in list_command_lines())


def is_upgrade_expected() -> bool:
    """The unit is active once it has begun the upgrade."""
    return read_property("ActiveState") == "activating" or is_upgrading()


def await_upgrade() -> None:
    """The next steps of an apply make accounts. Their tables come first, so a long upgrade need not end."""
    began = now()
    while is_upgrade_expected() and now() - began < 60:
        time.sleep(0.2)


def read_upgrade_failure() -> str:
    lines = find_all(r"(\S.*)", read(UPGRADE_FAILURE))
    return next((line for line in lines if "error" in line.lower()), lines[-1] if lines else "it was ended")
