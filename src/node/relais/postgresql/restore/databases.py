"""Brings databases back from the second server. Each is loaded beside the one in use, then the two change names."""

import re
import time

from relais.postgresql.restore.compare import (
    REPORT,
    Key,
    compare,
    copy,
    load_missing_rows,
    make_missing,
    missing,
    parts,
    report_missing,
)
from relais.postgresql.restore.roles import make_roles
from relais.postgresql.restore.sequences import counters, go_on_counting
from relais.postgresql.restore.sql import (
    STAGE,
    THERE,
    Refused,
    Table,
    databases,
    in_use,
    literal,
    name,
    rows,
    sql,
    tables,
    writer,
)


def restored_with_all() -> list[str]:
    """Not those that a restore set aside."""
    return [each for each in databases(THERE) if not re.search(r"_before_\d{8}_\d{6}$", each)]


def check_extensions(found: list[str]) -> None:
    """Tables that use the types of one would be missing."""
    there = {each["name"] for each in rows(writer(), "postgres", "SELECT name FROM pg_available_extensions")}
    wanted = {
        each["extname"] for database in found for each in rows(THERE, database, "SELECT extname FROM pg_extension")
    }
    if wanted - there:
        raise Refused(
            f"The backup needs the extension {', '.join(sorted(wanted - there))}, which the new server lacks. "
            "Install its package on every node. To find it: apt-cache search postgresql. Nothing was replaced."
        )


def replace_database(database: str) -> None:
    """Everything is loaded beside the database in use.
    Then the two change their names: new connections wait meanwhile, and open ones end.
    """
    is_there = database in databases(writer())
    began = counters(writer(), database) if is_there else {}
    drop_stage()
    drop_kept(database)
    load_database(database, STAGE, must_be_whole=is_there)
    go_on_counting(database, STAGE, began, counters(writer(), database) if is_there else {})
    if not is_there:
        sql(writer(), "postgres", f"ALTER DATABASE {STAGE} RENAME TO {name(database)};")
        return
    # PostgreSQL cuts names after 63 bytes.
    kept = database.encode()[:40].decode(errors="ignore") + time.strftime("_before_%Y%m%d_%H%M%S")
    sql(
        writer(),
        "postgres",
        f"""SET lock_timeout = '20s';
BEGIN;
LOCK TABLE pg_database IN ACCESS EXCLUSIVE MODE;
SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE datname IN ({literal(database)}, '{STAGE}');
ALTER DATABASE {name(database)} RENAME TO {name(kept)};
ALTER DATABASE {STAGE} RENAME TO {name(database)};
COMMIT;""",
    )
    REPORT["databases"].append(kept)


def has_database(database: str) -> bool:
    return rows(writer(), "postgres", f"SELECT FROM pg_database WHERE datname = {literal(database)}") != []


def drop_stage() -> None:
    """Remains of a restore that was cut off."""
    if has_database(STAGE):
        sql(writer(), "postgres", f"ALTER DATABASE {STAGE} IS_TEMPLATE false; DROP DATABASE {STAGE} WITH (FORCE);")


def load_database(database: str, new: str, *, must_be_whole: bool = False) -> None:
    """With its owner, rights and settings.
    pg_dump writes the name that a database has, so it gets the new one there, too, for that time.
    """
    make_roles(database)
    sql(THERE, "postgres", f"ALTER DATABASE {name(database)} RENAME TO {name(new)};")
    try:
        load_renamed(database, new, must_be_whole=must_be_whole)
    finally:
        sql(THERE, "postgres", f"ALTER DATABASE {name(new)} RENAME TO {name(database)};")


def load_renamed(database: str, new: str, *, must_be_whole: bool) -> None:
    # A tablespace is a folder on each machine, which new ones may lack.
    places = {each["spcname"] for each in rows(THERE, "postgres", "SELECT spcname FROM pg_tablespace")} - {
        each["spcname"] for each in rows(writer(), "postgres", "SELECT spcname FROM pg_tablespace")
    }
    error = copy(["--create", *(["--no-tablespaces"] if places else [])], new, "postgres")
    if not has_database(new):
        raise Refused(f"{error} Nothing was replaced.")
    found, wanted = [each.path for each in tables(THERE, new)], parts(THERE, new)
    why: dict[Key, str | None] = {}
    if error:
        make_missing(new, wanted)
        load_missing_rows(new, found)
        why = make_missing(new, wanted)
    report_missing(new, database, wanted, why)
    compare(new, new, found, database if not must_be_whole else None)
    # Both servers need statistics of their own.
    sql(writer(), new, "ANALYZE;")


def add_to_postgres() -> None:
    """PostgreSQL needs that database for itself, so it is not exchanged."""
    found = tables(THERE, "postgres", "r,p,v,m")
    if not found:
        return
    present = {each.path for each in tables(writer(), "postgres", "r,p,v,m")}
    for each in found:
        if each.path in present:
            missing(f"postgres.{each.label}", "the database postgres has such a table; restore it by its name")
    if not present:
        wanted = parts(THERE, "postgres")
        copy(["--exclude-schema=relais"], "postgres", "postgres")
        go_on_counting("postgres", "postgres", {}, {})
        report_missing(
            "postgres",
            "postgres",
            {key: part for key, part in wanted.items() if "relais" not in key},
            make_missing("postgres", wanted),
        )


def drop_kept(database: str) -> None:
    schemas = {each.schema for each in tables(THERE, database)} - {
        each.schema for each in in_use(tables(THERE, database))
    }
    sql(THERE, database, "\n".join(f"DROP SCHEMA {schema} CASCADE;" for schema in schemas))


def keep_only(database: str, table: Table) -> None:
    """Types and functions that the table needs stay."""
    others = [each.path for each in tables(THERE, database, "r,p") if each.path != table.path]
    parents = rows(
        THERE,
        database,
        "SELECT inhparent::regclass::text AS path, relispartition AS is_partition FROM pg_inherits "
        f"JOIN pg_class ON pg_class.oid = inhrelid WHERE inhrelid = {literal(table.path)}::regclass",
    )
    apart = [
        f"ALTER TABLE {each['path']} DETACH PARTITION {table.path};"
        if each["is_partition"]
        else f"ALTER TABLE {table.path} NO INHERIT {each['path']};"
        for each in parents
    ]
    sql(THERE, database, "\n".join([*apart, *(f"DROP TABLE IF EXISTS {path} CASCADE;" for path in others)]))
