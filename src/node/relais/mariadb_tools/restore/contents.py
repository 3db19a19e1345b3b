"""Lists what a server has, and what is wanted of the backup."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field

from relais.mariadb_tools.program import Refused
from relais.mariadb_tools.restore.servers import THERE, Server, literal
from relais.mariadb_tools.sql import quoted

# This database shows all nodes that a restore is under way. Tables are loaded into relais_restored_1, and so on.
STAGE = "relais_restored"
STAGES = f"'^{STAGE}(_[0-9]+)?$'"


@dataclass
class Database:
    """One that is wanted of the backup."""

    name: str
    # None: all of it.
    table: str | None = None
    # Those of the backup, and the database into which they are loaded.
    tables: list[str] = field(default_factory=list)
    stage: str = ""
    # Those in use that give way, and the database that keeps them.
    replaced: list[str] = field(default_factory=list)
    kept: str = ""


def find_wanted(what: str, backup: str = "The backup") -> list[Database]:
    """Names may have dots."""
    names = list_databases(THERE)
    if what == "all":
        # Tables that a restore set aside come back only by their own name.
        return [Database(name) for name in names if not re.search(r"_before_[0-9]{8}_[0-9]{6}$", name)]
    if what in names:
        return [Database(what)]
    for name in sorted(names, key=len, reverse=True):
        if what.startswith(f"{name}.") and list_tables(THERE, name, table := what[len(name) + 1 :]):
            return [Database(name, table)]
    raise Refused(f"{backup} has no {what}. It has: {', '.join(names)}")


def list_databases(server: Server) -> list[str]:
    """All but the server's own, and those of relais."""
    return server.column(
        f"""SELECT schema_name FROM information_schema.schemata
        WHERE schema_name NOT IN ('mysql', 'sys', 'performance_schema', 'information_schema', 'relais')
        AND schema_name NOT REGEXP {STAGES} ORDER BY 1"""
    )


def list_tables(server: Server, database: str, table: str | None = None) -> list[str]:
    return select_tables(server, database, table, "table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')")


def list_sequences(server: Server, database: str) -> list[str]:
    return select_tables(server, database, None, "table_type = 'SEQUENCE'")


def select_tables(server: Server, database: str, table: str | None, condition: str) -> list[str]:
    only = "" if table is None else f" AND table_name = {literal(table)}"
    return server.column(
        "SELECT table_name FROM information_schema.tables "
        f"WHERE {condition} AND table_schema = {literal(database)}{only} ORDER BY 1"
    )


def list_views(server: Server, database: str) -> list[str]:
    return server.column(
        f"SELECT table_name FROM information_schema.views WHERE table_schema = {literal(database)} ORDER BY 1"
    )


def count_rows(server: Server, database: str, tables: Sequence[str]) -> dict[str, int]:
    """With the earlier versions of rows where a table keeps them."""
    versioned = select_tables(server, database, None, "table_type = 'SYSTEM VERSIONED'")
    queries = (
        f"SELECT {literal(table)}, COUNT(*) FROM {quoted(database, table)}"
        + (" FOR SYSTEM_TIME ALL" if table in versioned else "")
        for table in tables
    )
    return {table: int(count) for table, count in server.rows(";\n".join(queries))}
