"""Compares the InnoDB tables and the accounts of all nodes, without a lock.

Most tables are equal at the first look. The others are read in snapshots that all nodes have taken at the same
position of Galera.
"""

import os
import time

from relais.contracts.mariadb_tables import Comparison
from relais.mariadb_tools.program import Refused
from relais.mariadb_tools.tables.connection import literal
from relais.mariadb_tools.tables.disk import COMPARISON, save_lines
from relais.mariadb_tools.tables.group import Group
from relais.mariadb_tools.tables.table import open_table
from relais.system.paths import PROGRAMS
from relais.system.process import succeeds

ACCOUNT_TABLES = ("global_priv", "db", "tables_priv", "columns_priv", "procs_priv", "roles_mapping")
INNODB_TABLES = """SELECT table_schema, table_name FROM information_schema.tables
WHERE engine = 'InnoDB' AND table_type <> 'SEQUENCE' AND table_schema NOT IN ('mysql', 'sys', 'relais')"""
POSITION = (
    "(SELECT variable_value + 0 FROM information_schema.global_status WHERE variable_name = 'WSREP_LAST_COMMITTED')"
)
# A commit may be visible a moment before or after the position counts it. So a difference has to show each time.
LOOKS = 3


def compare(group: Group) -> Comparison:
    own = {os.fsencode("\0".join(row)).hex() for row in group.connection.query(INNODB_TABLES)}
    keys = sorted({key for each in group.exchange(" ".join(own)).values() for key in each.split()})
    tables = [os.fsdecode(bytes.fromhex(key)).split("\0") for key in keys]
    suspects = find_unequal(group, tables + [["mysql", each] for each in ACCOUNT_TABLES])
    looks = 0
    while suspects and looks < LOOKS and take_snapshot(group):
        suspects = find_unequal(group, suspects)
        group.connection.query("ROLLBACK")
        looks += 1
    names = [".".join(each).replace("\n", " ").replace("\t", " ") for each in suspects]
    if names and looks < LOOKS:
        return {"tables": len(tables), "differing": [], "undecided": names}
    save_lines(COMPARISON, names)
    set_freshness_check()
    return {"tables": len(tables), "differing": names, "undecided": []}


def set_freshness_check(*verb: str) -> None:
    """It reports if no comparison comes to its end for ten days."""
    words = "The comparison of the tables", "Try it, and see why it fails: relais tables compare"
    succeeds(f"{PROGRAMS}/due", *verb, "relais-database-compare.timer", str(10 * 86400), *words)


def find_unequal(group: Group, tables: list[list[str]]) -> list[list[str]]:
    by_node = group.exchange("\n".join(read_checksum(group, *each) for each in tables))
    sums = [by_node[node].split("\n") for node in group.nodes]
    return [table for table, *of_nodes in zip(tables, *sums, strict=True) if len(set(of_nodes)) > 1]


def read_checksum(group: Group, database: str, name: str) -> str:
    """Each other error ends the comparison, such as that of a migration which has aborted the snapshot."""
    try:
        return open_table(group.connection, database, name).read_checksum()
    except Refused as why:
        if str(why).startswith(("ERROR 1146 ", "ERROR 1049 ")):
            return "absent"
        raise


def take_snapshot(group: Group) -> bool:
    """The nodes agree on a position just ahead, and each waits for it inside its server. Returns whether all hit it."""
    connection = group.connection
    connection.query("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ; SET wsrep_sync_wait = 0")
    for _ in range(200):
        earlier = connection.value(f"SELECT {POSITION}")
        time.sleep(0.1)
        target = max(group.exchange(connection.value(f"SELECT 2 * {POSITION} - {earlier}")).values(), key=float)
        block = f"""BEGIN NOT ATOMIC
  SET @turn = 0;
  WHILE (@before := {POSITION}) < {target} AND (@turn := @turn + 1) < 500 DO DO SLEEP(0.0002); END WHILE;
  START TRANSACTION WITH CONSISTENT SNAPSHOT;
  SELECT IF(@before = {POSITION}, @before, 'moved');
END"""
        taken = connection.value(f"EXECUTE IMMEDIATE {literal(block)}")
        # The next commit would move the position of a node that is slower.
        time.sleep(0.3)
        if group.is_unanimous(taken) and taken != "moved":
            return True
        connection.query("ROLLBACK")
    return False
