"""Locks a table on all nodes, without stopping the commits of other tables."""

from relais.mariadb_tools.program import Refused
from relais.mariadb_tools.tables.group import Group
from relais.mariadb_tools.tables.table import Table

# A statement that changes a table's definition, or that of another node, stops all commits while it waits for a lock.
COUNT_BLOCKING = """SELECT COUNT(*) FROM information_schema.processlist WHERE state LIKE 'Waiting for %lock'
  AND (user = 'system user' OR info RLIKE '^[^a-z]*(ALTER|CREATE|DROP|OPTIMIZE|RENAME|REPAIR|TRUNCATE)')"""


def lock_everywhere(group: Group, table: Table, leader: str) -> bool:
    """The node that writes to the table has to be first.

    Otherwise its statement waits for the lock of another node, and all commits wait behind it.
    That node then gives way.
    """

    def refuse_if_blocking() -> None:
        if is_blocking(group):
            raise Refused(f"Another statement needs {table.sql}")

    for first in [leader, *(node for node in group.nodes if node != leader)] * 3:
        # The channel may wait, so no beat can be sent.
        on_wait, group.connection.on_wait = group.connection.on_wait, None
        is_locked = try_lock(group, table, first)
        group.connection.on_wait, group.on_delay = on_wait, refuse_if_blocking if is_locked else None
        if is_locked:
            return True
    return False


def try_lock(group: Group, table: Table, first: str) -> bool:
    gave_way = False

    def give_way() -> None:
        nonlocal gave_way
        if is_blocking(group):
            group.connection.query("UNLOCK TABLES")
            gave_way = True

    group.on_delay = give_way
    for has_turn in group.own == first, group.own != first:
        if has_turn:
            group.connection.query(f"LOCK TABLES {table.sql} WRITE")
        group.exchange()
    if group.share_reason("yes" if gave_way else ""):
        group.connection.query("UNLOCK TABLES")
        group.exchange()
        return False
    # During the last exchange.
    if gave_way:
        raise Refused(f"A statement of another node needs {table.sql}")
    return True


def is_blocking(group: Group) -> bool:
    """While it reads the rows that it sends, the connection can't ask. Then `max_wait_s` ends a wait."""
    return not group.connection.is_busy and group.connection.value(COUNT_BLOCKING) not in ("", "0")
