"""The files by which the verbs know of each other, and of other programs."""

from relais.mariadb.machine import first_line, to_number
from relais.system.paths import BEHIND, DATABASE, PROGRAMS

CONFIGURATION = "/etc/mysql/mariadb.conf.d/70-relais.cnf"
SET_ASIDE = f"{PROGRAMS}/set-aside"

# ---- Until a reboot ----
# What the watcher saw last.
STATE = f"{DATABASE}.json"
# With which configuration and keys MariaDB was started.
STARTED = f"{DATABASE}.started"
# Why MariaDB may not start.
REFUSED = f"{DATABASE}.refused"
# MariaDB has been a member since the boot.
JOINED = f"{DATABASE}.joined"
# MariaDB is about to stop.
LEAVING = f"{DATABASE}.leaving"
# MariaDB is stopped, so that another node can begin again.
HELD = f"{DATABASE}.held"
# Statements wait for the rows of another node: see the program await-rows.
AWAITS_ROWS = f"{DATABASE}.awaits"
# The output of a mariadb-upgrade that failed.
UPGRADE_FAILURE = f"{DATABASE}.upgrade"
# When MariaDB was killed for lack of memory.
KILLED_FOR_MEMORY = f"{DATABASE}.memory"
# While it exists, the sites that need data answer 503. A planned restart does not make it.
IS_BEHIND = f"{BEHIND}/mariadb"

# ---- Through a reboot ----
# When this node was a member last.
MEMBER_AT = "/var/lib/relais/database"
# It exists from the start of a full copy until that is on the disk.
COPYING = "/var/lib/relais/database-copying"


def read_member_at() -> int | None:
    """Returns none until the first apply has made this node a member."""
    line = first_line(MEMBER_AT)
    return None if line in (None, "", "0") else to_number(line)
