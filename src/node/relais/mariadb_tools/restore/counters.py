"""Numbers of new rows: no number of a lost row is given to another one, since rows elsewhere may refer to it."""

import os
import re
from collections.abc import Sequence

from relais.mariadb_tools.restore.contents import Database, select_tables
from relais.mariadb_tools.restore.result import RESULT
from relais.mariadb_tools.restore.servers import HERE, THERE, TRIAL, Server, literal
from relais.mariadb_tools.sql import quoted

# The next number, by database and table.
Counters = dict[tuple[str, str], int]

TYPE_BYTES = {"tinyint": 1, "smallint": 2, "mediumint": 3, "int": 4, "bigint": 8}


def read_counters(databases: Sequence[Database]) -> Counters:
    """Those in use."""
    return {(each.name, table): number for each in databases for table, number, _ in list_counters(HERE, each.name)}


def list_counters(server: Server, database: str) -> list[tuple[str, int, str]]:
    """Returns each table with its next number, and the type of that column."""
    rows = server.rows(
        f"""SELECT table_name, auto_increment, column_type
        FROM information_schema.tables JOIN information_schema.columns USING (table_schema, table_name)
        WHERE auto_increment IS NOT NULL AND extra LIKE '%auto_increment%' AND table_schema = {literal(database)}
        ORDER BY 1"""
    )
    return [(table, int(number), column_type) for table, number, column_type in rows]


def raise_counters(databases: Sequence[Database], before_load: Counters) -> None:
    """Those of the loaded tables, before the exchange."""
    present, given = read_counters(databases), read_given()
    for database in databases:
        for table, first, column_type in list_counters(THERE, database.name):
            if table not in database.tables:
                continue
            key = database.name, table
            if number := present.get(key):
                # Visitors go on writing until the exchange.
                number += 10 * (number - before_load.get(key, 0))
            if not number:
                number = max(first, given.get(key, 0))
                # With that file, the log was applied up to the statement that deleted the table.
                if not os.path.exists(f"{TRIAL}/complete"):
                    number += guess_lost(number, column_type)
            if number > first:
                set_counter(database.stage, table, number)
                note_given(database.name, table, number)
                RESULT["numbers"].append(
                    {"table": ".".join(key), "from": first, "to": number - 1, "isKnown": key in present}
                )


def guess_lost(first: int, column_type: str) -> int:
    """Nobody knows how many rows a deleted table got after the backup.

    As many as ever before, but not all that the column has left.
    """
    bits = 8 * TYPE_BYTES.get(re.split(r"\W", column_type)[0], 3) - ("unsigned" not in column_type)
    return max(0, min(10_000_000, max(first, 10_000), ((1 << bits) - first) // 4))


def read_given() -> Counters:
    """A later restore of a deleted table has to know how far an earlier one went. Backups hold this list, too."""
    given: Counters = {}
    for server in HERE, THERE:
        if select_tables(server, "relais", "given_numbers", "TRUE"):
            query = "SELECT database_name, table_name, next_number FROM relais.given_numbers"
            for database, table, number in server.rows(query):
                given[database, table] = max(int(number), given.get((database, table), 0))
    return given


def note_given(database: str, table: str, number: int) -> None:
    HERE.execute(
        f"""CREATE DATABASE IF NOT EXISTS relais;
        CREATE TABLE IF NOT EXISTS relais.given_numbers (database_name VARCHAR(64), table_name VARCHAR(64),
            next_number BIGINT UNSIGNED NOT NULL, PRIMARY KEY (database_name, table_name));
        REPLACE INTO relais.given_numbers VALUES ({literal(database, table)}, {number})"""
    )


def set_counter(database: str, table: str, number: int) -> None:
    HERE.execute(
        f"SET system_versioning_alter_history = KEEP; ALTER TABLE {quoted(database, table)} AUTO_INCREMENT = {number}"
    )


def check_counters(database: Database) -> None:
    """For rows that came in the moment before the exchange."""
    if not database.kept:
        return
    present = read_counters([database])
    for table, number, _ in list_counters(HERE, database.kept):
        if table in database.tables and number > present.get((database.name, table), number):
            set_counter(database.name, table, number)
