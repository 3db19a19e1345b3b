"""Events (CREATE EVENT) run beside the service's address alone.

Galera copies the events of a server with its data, and then every node would run them. One that is made later
is SLAVESIDE_DISABLED on all other nodes, and would run nowhere without the node on which it was made.
So the scheduler is on beside the address alone, and the table relais.events says which events are to run there.
Its row without a name says that the scheduler is on.
"""

import os
from math import inf

from relais.clients.mariadb import run_sql
from relais.mariadb.cluster import read_settings
from relais.mariadb.data_folder import folder_of_this_start
from relais.mariadb.machine import find, find_all, now, to_number
from relais.mariadb.unit import read_options, this_start
from relais.system.addresses import is_local
from relais.system.paths import address_arriving

MAKE_TABLE = """CREATE TABLE IF NOT EXISTS relais.events (of_database VARCHAR(64), name VARCHAR(64),
PRIMARY KEY (of_database, name)) ENGINE=InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin"""

# Returns statements.
ENABLE = """SELECT CONCAT('ALTER DEFINER=`', REPLACE(SUBSTRING_INDEX(definer, '@', 1), '`', '``'), '`@`',
  REPLACE(SUBSTRING_INDEX(definer, '@', -1), '`', '``'), '` EVENT `',
  REPLACE(event_schema, '`', '``'), '`.`', REPLACE(event_name, '`', '``'), '` ENABLE;')
FROM information_schema.events
JOIN relais.events ON BINARY event_schema = BINARY of_database AND BINARY event_name = BINARY name
WHERE status = 'SLAVESIDE_DISABLED'
"""

ENABLED = """SELECT event_schema, event_name FROM information_schema.events WHERE status = 'ENABLED'
UNION ALL SELECT '', '' FROM DUAL WHERE @@global.event_scheduler = 'ON'"""

DIGEST = "SELECT MD5(GROUP_CONCAT(HEX({0}), '.', HEX({1}) ORDER BY HEX({0}), HEX({1}))) FROM {2}"

OFFER = """INSERT INTO relais.events SELECT event_schema, event_name FROM information_schema.events
WHERE status = 'ENABLED' AND NOT EXISTS
  (SELECT 1 FROM relais.events WHERE BINARY of_database = BINARY event_schema AND BINARY name = BINARY event_name)"""


class Events:
    def __init__(self) -> None:
        self.serves_since: float | None = None
        # For which start of the server, and which arrival of the address, the scheduler was set.
        self.begun: tuple[str, float] | None = None
        self.looked_at = self.noted_at = -inf

    def keep(self, *, is_on: bool) -> None:
        """`is_on` is about the scheduler of this node."""
        if now() - self.looked_at < 2:
            return
        self.looked_at = now()
        is_here = any(map(has_arrived, read_settings()["addresses"]))
        if not is_here:
            self.serves_since = None
            if is_on:
                run_sql("SET GLOBAL event_scheduler=OFF")
        else:
            self.serves_since = self.serves_since or now()
            # The other node has noticed by then that its address is gone.
            if now() - self.serves_since < 5:
                return
            if self.begun != (present := (this_start(), self.serves_since)):
                is_known, was_on = run_sql("SELECT 1 FROM relais.events WHERE name = ''")
                if (is_known and was_on) or are_events_wanted():
                    run_sql("SET GLOBAL event_scheduler=ON")
                self.begun, self.noted_at = present, -inf
        if now() - self.noted_at < 30:
            return
        self.noted_at = now()
        if is_here:
            note_events()
        else:
            offer_events()


def has_arrived(ip: str) -> bool:
    """During a move, the new node has the address early, while the old one still runs the events."""
    try:
        return is_local(ip) and not os.path.exists(address_arriving(ip))
    except OSError:
        return False


def are_events_wanted() -> bool:
    """relais's own line, in 70-relais.cnf, begins with loose."""
    values = find_all(r"^--event[-_]scheduler(?:=(\S+))?$", read_options())
    return bool(values) and values[-1].upper() in ("", "ON", "1", "TRUE")


def note_events() -> None:
    """Turns on here what ran elsewhere, and writes down what is on now."""
    is_counted, count = run_sql("SELECT COUNT(*) FROM information_schema.events")
    if is_counted and count == "0\n" and lacks_event_table():
        return
    is_known, output = run_sql(ENABLE)
    if not is_counted:
        return
    if not is_known:
        if to_number(count) == 0 or not find("^ERROR (1146) ", output):
            return
        run_sql(MAKE_TABLE)
    elif output:
        run_sql(output)
    present = DIGEST.format("event_schema", "event_name", f"({ENABLED}) AS present")
    digests = run_sql(f"{present} UNION {DIGEST.format('of_database', 'name', 'relais.events')}").output
    # One line: both are the same.
    if not find(r"\A(.*\n)\Z", digests):
        run_sql(f"START TRANSACTION; DELETE FROM relais.events; INSERT INTO relais.events {ENABLED}; COMMIT")


def offer_events() -> None:
    """One that was made or turned on here, beside no address, is to run there."""
    if not lacks_event_table():
        run_sql(OFFER)


def lacks_event_table() -> bool:
    """Most sites never have an event. The file shows that without the start of a client."""
    data = folder_of_this_start()
    if data is None:
        return False
    return os.path.exists(f"{data}/relais/arriving.frm") and not os.path.exists(f"{data}/relais/events.frm")
