"""What only its journal says about a server that does not answer."""

import re

from relais.mariadb.cluster import ready_elsewhere
from relais.mariadb.machine import find, find_all, to_number
from relais.mariadb.unit import read_journal, read_journal_of_this_start, read_property

DAMAGE = (
    "(?i:Aria recovery failed|Aria engine: log initialization failed|Aria engine.*(?:corrupt|damaged)|InnoDB:.*corrupt)"
    "|Size of control file is smaller than expected"
)
OTHER_REASONS = r"(?i)(Can't lock|Permission denied|No space left|err(?:no|code): (?:13|28)\b)"


def has_found_group() -> bool:
    """A server that starts first finds its group, and then opens its tables, which takes long after a crash.

    It does not answer until then, so only its journal says that it has a majority and all data.
    A JOINER gets its missing rows afterwards, if a node is there to send them.
    """
    state = ["", *find_all(r"WSREP: Shifting \S+ -> (\w+)", read_journal_of_this_start("--lines=2000"))][-1]
    return state in ("JOINED", "SYNCED", "DONOR") or (state == "JOINER" and bool(ready_elsewhere()))


def find_failed_transfer() -> str | None:
    """Returns the line about an incremental state transfer (IST) that failed."""
    return find(r"^(.*\[ERROR\] WSREP: Receiving IST failed.*)", read_journal_of_this_start("--lines=2000"))


def find_damage() -> str | None:
    """It starts again and again, and ends each time.

    Only its own word for a damage counts; any other reason is the admin's.
    """
    if to_number(read_property("NRestarts")) < 3:
        return None
    journal = read_journal("-3min")
    line = None if find(OTHER_REASONS, journal) else find(f"^(.*(?:{DAMAGE}).*)", journal)
    # Without date, time and thread.
    return line and re.sub(r"(?a)^\S+ +\S+ +\d+ ", "", line)
