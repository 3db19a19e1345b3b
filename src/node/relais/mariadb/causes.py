"""Why visitors wait for a server that runs: locks, and statements of another node. A part of report.py."""

import os
from collections import Counter
from typing import NamedTuple

from relais.clients.mariadb import query_rows
from relais.mariadb.machine import find, to_number
from relais.mariadb.server import Json

PATIENCE_S = 5

# The client ends at the first error, so the list of connections is first.
CONNECTIONS = """SELECT 'connection', id, user, COALESCE(db, ''), command, time, COALESCE(state, '')
FROM information_schema.processlist WHERE id <> CONNECTION_ID();
SELECT 'zones', COUNT(*) FROM mysql.time_zone_name;
"""

# Both return the waiter, the holder, the table, and the seconds for which the holder may have had the lock.
ROW_WAITS = """SELECT waiter.trx_mysql_thread_id, holder.trx_mysql_thread_id, COALESCE(lock_table, ''),
  TIMESTAMPDIFF(SECOND, holder.trx_started, NOW())
FROM information_schema.innodb_lock_waits
JOIN information_schema.innodb_trx AS waiter ON waiter.trx_id = requesting_trx_id
JOIN information_schema.innodb_trx AS holder ON holder.trx_id = blocking_trx_id
LEFT JOIN information_schema.innodb_locks ON lock_id = requested_lock_id;
"""
# MariaDB lists only the holders. Those of LOCK TABLES and FLUSH TABLES WITH READ LOCK make others wait.
TABLE_WAITS = """\
SELECT waiter.id, holder.id, CONCAT_WS('.', NULLIF(table_schema, ''), NULLIF(table_name, '')), holder.time
FROM information_schema.metadata_lock_info
JOIN information_schema.processlist AS holder ON holder.id = thread_id
JOIN information_schema.processlist AS waiter ON waiter.state LIKE 'Waiting for %lock'
WHERE lock_mode LIKE 'MDL_BACKUP_FTWRL%'
  OR lock_mode IN ('MDL_SHARED_NO_READ_WRITE', 'MDL_SHARED_READ_ONLY', 'MDL_SHARED_READ', 'MDL_SHARED_NO_WRITE')
    AND LOCATE(table_name, waiter.info) > 0 AND holder.time >= waiter.time
    AND (lock_mode <> 'MDL_SHARED_READ' OR holder.command = 'Sleep')
ORDER BY lock_mode = 'MDL_SHARED_READ';
"""

# The list of connections has neither the table nor the age of the whole statement.
APPLIED_TABLE = """\
SELECT table_schema, table_name, TIMESTAMPDIFF(SECOND, trx_started, NOW()) FROM information_schema.metadata_lock_info
JOIN information_schema.innodb_trx ON trx_mysql_thread_id = thread_id
WHERE thread_id = {} AND table_name <> '' AND table_schema <> 'mysql' LIMIT 1;
SHOW GLOBAL STATUS LIKE 'wsrep_flow_control_active';
"""
KEY = """SELECT SUM(column_key = 'PRI'), MAX(IF(extra LIKE '%auto_increment%', column_name, ''))
FROM information_schema.columns
WHERE table_schema = CONVERT(X'{}' USING utf8mb4) AND table_name = CONVERT(X'{}' USING utf8mb4)
"""


class Session(NamedTuple):
    """A line of MariaDB's list of connections."""

    number: str
    account: str
    database: str
    command: str
    seconds: int
    state: str

    @property
    def is_own(self) -> bool:
        return self.account in ("mysql", "system user")


class Queue(NamedTuple):
    table: str
    age_s: int
    # For how long each connection has waited.
    waited_s: dict[str, int]


def find_causes() -> Json:
    rows = query_rows(CONNECTIONS, 7)
    sessions = [
        Session(number, account, database, command, to_number(seconds), state)
        for kind, number, account, database, command, seconds, state in rows
        if kind == "connection"
    ]
    found = {
        "timeZones": next((to_number(row[1]) for row in rows if row[0] == "zones"), None),
        "mostConnections": find_most_connections(sessions),
        "applying": find_applying(sessions),
        "locks": find_locks(sessions) or None,
    }
    return {key: value for key, value in found.items() if value is not None}


def find_most_connections(sessions: list[Session]) -> Json | None:
    counts = Counter(each.account for each in sessions if not each.is_own)
    if not counts:
        return None
    account = min(counts, key=lambda name: (-counts[name], name))
    idle = sum(each.account == account and each.command == "Sleep" for each in sessions)
    return {"account": account, "count": counts[account], "idle": idle}


def find_applying(sessions: list[Session]) -> Json | None:
    """A statement of another node. Without a key, this node searches the whole table for each row that was changed."""
    applier = next((one for one in sessions if one.account == "system user" and "_rows_log_event" in one.state), None)
    rows = query_rows(APPLIED_TABLE.format(applier.number), 3) if applier else []
    if len(rows) < 2 or to_number(rows[0][2]) < PATIENCE_S:
        return None
    (database, table, seconds), (_, is_active, _) = rows[:2]
    found = {"database": database, "table": table, "seconds": to_number(seconds), "holdsUpOthers": is_active == "true"}
    keys = query_rows(KEY.format(os.fsencode(database).hex(), os.fsencode(table).hex()), 2)
    return {**found, "keyless": {"counter": keys[0][1]}} if keys and keys[0][0] == "0" else found


def find_locks(sessions: list[Session]) -> list[Json]:
    """Returns the connections for which others wait, and which do not wait themselves. The longest queue is first."""
    slow = [each for each in sessions if each.command in ("Query", "Execute") and each.seconds >= PATIENCE_S]
    if not slow:
        return []
    are_tables_locked = any(find("^(Waiting for .*lock)$", each.state) for each in slow)
    waits = query_rows(ROW_WAITS + (TABLE_WAITS if are_tables_locked else ""), 4)
    by_number, waiting = {each.number: each for each in sessions}, {wait[0] for wait in waits}
    queues: dict[str, Queue] = {}
    for waiter, holder, table, age_s in waits:
        if waiter in by_number and holder in by_number and holder not in waiting:
            queue = queues.setdefault(holder, Queue(table.replace("`", ""), to_number(age_s), {}))
            queue.waited_s[waiter] = by_number[waiter].seconds
    locks = [
        describe_lock(by_number[holder], queue)
        for holder, queue in sorted(queues.items(), key=lambda each: (-len(each[1].waited_s), each[0]))
        # A young transaction only has its turn in a long queue.
        if not by_number[holder].is_own and min(max(queue.waited_s.values()), queue.age_s) >= PATIENCE_S
    ]
    return locks[:3]


def describe_lock(holder: Session, queue: Queue) -> Json:
    return {
        "pid": to_number(holder.number),
        "account": holder.account,
        "database": holder.database,
        "isIdle": holder.command == "Sleep",
        "ageS": queue.age_s,
        "table": queue.table,
        "waiting": len(queue.waited_s),
        "waitedS": max(queue.waited_s.values()),
        "holdsUpRows": True,
    }
