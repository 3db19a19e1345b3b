"""Copies tables with their rows from the second server into a database that nobody uses yet."""

import re
from collections.abc import Callable, Sequence

from relais.mariadb_tools.program import Refused
from relais.mariadb_tools.restore.contents import Database, count_rows, select_tables
from relais.mariadb_tools.restore.servers import HERE, THERE, literal, run_client
from relais.mariadb_tools.sql import TO_INNODB, quoted

DUMP = THERE.dump(
    "--single-transaction", "--skip-add-locks", "--skip-dump-date", "--hex-blob", "--dump-history",
    "--skip-no-autocommit", "--skip-triggers",
)
NAME = "`(?:[^`]|``)+`"

# Returns the table that a foreign key is to name, from the quoted database and table that it names in the backup.
FindParent = Callable[[str, str], str]


def make_database(like: str, name: str) -> None:
    text = THERE.rows(f"SHOW CREATE DATABASE {quoted(like)}")[0][1]
    HERE.execute(re.sub(f"^CREATE DATABASE {NAME}", lambda _: f"CREATE DATABASE IF NOT EXISTS {quoted(name)}", text))


def use_innodb(database: Database) -> None:
    """In the second server, so that Galera replicates each row. A table that InnoDB refuses comes back as it is."""
    if select_tables(THERE, database.name, database.table, "engine = 'MRG_MyISAM'"):
        return
    is_unsafe = "engine IN ('MyISAM', 'Aria', 'MEMORY', 'CSV') AND table_comment NOT LIKE '%relais: local%'"
    for table in select_tables(THERE, database.name, database.table, is_unsafe):
        THERE.attempt(f"SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO'; ALTER TABLE {quoted(database.name, table)} {TO_INNODB}")


def load_tables(source: str, tables: Sequence[str], into: str, sequences: str, find_parent: FindParent) -> None:
    """`sequences` is the database whose sequences the tables use."""
    if not tables:
        return
    lines, why = run_client([*DUMP, "--no-data", "--", source, *tables])
    refuse_if(why)
    refuse_if(HERE.using(into).attempt("\n".join(redirect(line, source, sequences, find_parent) for line in lines)))
    widen_numbers(source, tables)
    refuse_if(HERE.using(into).load([*DUMP, "--no-create-info", "--", source, *tables]))
    wanted, loaded = count_rows(THERE, source, tables), count_rows(HERE, into, tables)
    for table in tables:
        if wanted[table] != loaded[table]:
            raise Refused(f"{source}.{table} has {wanted[table]} rows in the backup, and {loaded[table]} arrived.")


def refuse_if(why: str | None) -> None:
    if why is not None:
        raise Refused(why)


def redirect(line: str, source: str, sequences: str, find_parent: FindParent) -> str:
    """Changes the sequences and the foreign key in a line of a table's definition."""
    for function in "nextval", "lastval":
        line = line.replace(f"{function}({quoted(source)}.", f"{function}({quoted(sequences)}.")
    if not re.match("  CONSTRAINT .* FOREIGN KEY ", line):
        return line
    return re.sub(
        rf" REFERENCES (?:({NAME})\.)?({NAME})(?= \()",
        lambda found: f" REFERENCES {find_parent(found[1] or quoted(source), found[2])}",
        line,
        count=1,
    )


def widen_numbers(database: str, tables: Sequence[str]) -> None:
    """MariaDB prints a FLOAT with 6 digits, and a DOUBLE with all that it has."""
    changes: dict[str, list[str]] = {}
    for table, column in THERE.rows(
        f"""SELECT table_name, column_name FROM information_schema.columns
        WHERE data_type = 'float' AND generation_expression IS NULL
        AND table_schema = {literal(database)} AND table_name IN ({literal(*tables)})"""
    ):
        changes.setdefault(table, []).append(f"MODIFY {quoted(column)} DOUBLE")
    for table in sorted(changes):
        alter = f"ALTER TABLE {quoted(database, table)} {', '.join(changes[table])}"
        THERE.execute(f"SET system_versioning_alter_history = KEEP; {alter}")
