"""Brings a single table back from the second server into its database."""

import re
import time

from relais.postgresql.restore.compare import REPORT, compare, copy, load_missing_rows, make_missing, parts
from relais.postgresql.restore.sequences import counters, go_on_counting
from relais.postgresql.restore.sql import STAGE, THERE, Refused, Table, literal, name, rows, sql, tables, writer


def replace_table(database: str, table: Table) -> None:
    """It is loaded into a schema of its own, and changes its place with the one in use."""
    path, schema = table.path, name(table.schema)
    is_there = any(each.path == path for each in tables(writer(), database))
    if is_there:
        refuse_references(database, path)
    oid = f"{literal(path)}::regclass"
    # Rows that they refer to may be gone since.
    keys = rows(
        THERE,
        database,
        "SELECT quote_ident(conname) AS name, pg_get_constraintdef(oid) AS text "
        f"FROM pg_constraint WHERE contype = 'f' AND conrelid = {oid} AND conparentid = 0",
    )
    owner = rows(
        THERE, database, f"SELECT quote_ident(pg_get_userbyid(relowner)) AS name FROM pg_class WHERE oid = {oid}"
    )[0]["name"]
    sql(
        THERE,
        database,
        "\n".join(
            [
                *(f"ALTER TABLE {path} DROP CONSTRAINT {key['name']};" for key in keys),
                f"CREATE SCHEMA {STAGE} AUTHORIZATION {owner};",
                f"ALTER TABLE {path} SET SCHEMA {STAGE};",
            ]
        ),
    )
    began = counters(writer(), database, table.schema)
    sql(writer(), database, f"DROP SCHEMA IF EXISTS {STAGE} CASCADE;")
    staged = f"{STAGE}.{name(table.name)}"
    try:
        load_table(database, staged)
        go_on_counting(database, database, began, counters(writer(), database, table.schema), STAGE, table.schema)
    except Refused:
        sql(writer(), database, f"DROP SCHEMA IF EXISTS {STAGE} CASCADE;")
        raise
    kept = time.strftime("before_%Y%m%d_%H%M%S")
    aside = [f"CREATE SCHEMA {kept};", f"ALTER TABLE {path} SET SCHEMA {kept};"] if is_there else []
    checks = [(key["name"], re.sub(r" NOT VALID$", "", key["text"])) for key in keys]
    sql(
        writer(),
        database,
        "\n".join(
            [
                *(
                    "SET lock_timeout = '20s';",
                    "BEGIN;",
                    *aside,
                    f"CREATE SCHEMA IF NOT EXISTS {schema};",
                    f"ALTER TABLE {staged} SET SCHEMA {schema};",
                    f"DROP SCHEMA {STAGE};",
                ),
                *(f"ALTER TABLE {path} ADD CONSTRAINT {key} {text} NOT VALID;" for key, text in checks),
                "COMMIT;",
            ]
        ),
    )
    if is_there:
        REPORT["schemas"].append(kept)
    for key, _ in checks:
        try:
            sql(writer(), database, f"ALTER TABLE {path} VALIDATE CONSTRAINT {key};")
        except Refused:
            REPORT["brokenKeys"].append(key)


def load_table(database: str, staged: str) -> None:
    wanted = {key: part for key, part in parts(THERE, database).items() if key[1] == STAGE}
    error = copy([f"--schema={STAGE}"], database, database)
    if error:
        make_missing(database, wanted)
        load_missing_rows(database, [staged])
        why = make_missing(database, wanted)
        left = [each or "" for key, each in why.items() if key not in parts(writer(), database)]
        if left:
            raise Refused(f"{left[0].rstrip('.')}. Nothing was replaced.")
    compare(database, database, [staged])
    load_large_objects(database, staged)
    sql(writer(), database, f"ANALYZE {staged};")


def load_large_objects(database: str, path: str) -> None:
    """Those that rows of the table name, where they are gone: pg_dump leaves them out of a single table."""
    columns = rows(
        THERE,
        database,
        "SELECT quote_ident(attname) AS name FROM pg_attribute "
        f"WHERE attrelid = {literal(path)}::regclass AND attnum > 0 AND atttypid::regtype::text ~ '^(oid|lo|.*[.]lo)$'",
    )
    if not columns:
        return
    named = " UNION ".join(f"SELECT {each['name']}::oid FROM {path}" for each in columns)
    wanted = {
        each["oid"]
        for each in rows(THERE, database, f"SELECT oid::bigint FROM pg_largeobject_metadata WHERE oid IN ({named})")
    }
    absent = wanted - {
        each["oid"] for each in rows(writer(), database, "SELECT oid::bigint FROM pg_largeobject_metadata")
    }
    for each in sorted(absent):
        made = (
            "format('SELECT lo_from_bytea(%s, %L); "
            "ALTER LARGE OBJECT %s OWNER TO %I;', oid, lo_get(oid), oid, pg_get_userbyid(lomowner))"
        )
        sql(writer(), database, sql(THERE, database, f"SELECT {made} FROM pg_largeobject_metadata WHERE oid = {each};"))


def refuse_references(database: str, path: str) -> None:
    """They would follow the table that is set aside."""
    oid = f"{literal(path)}::regclass"
    others = rows(
        writer(),
        database,
        f"""SELECT DISTINCT coalesce('view ' || ev_class::regclass, 'table ' || nullif(conrelid, 0)::regclass,
          pg_describe_object(classid, objid, 0)) AS it
        FROM pg_depend
          LEFT JOIN pg_rewrite ON classid = 'pg_rewrite'::regclass AND pg_rewrite.oid = objid
          LEFT JOIN pg_constraint ON classid = 'pg_constraint'::regclass AND pg_constraint.oid = objid
        WHERE deptype = 'n'
          AND (refclassid = 'pg_class'::regclass AND refobjid = {oid}
            OR refclassid = 'pg_type'::regclass AND refobjid = (SELECT reltype FROM pg_class WHERE oid = {oid}))
          AND classid IN ('pg_rewrite'::regclass, 'pg_constraint'::regclass, 'pg_proc'::regclass, 'pg_class'::regclass)
          AND coalesce(ev_class, conrelid, 0) <> {oid}
        UNION SELECT 'table ' || inhparent::regclass FROM pg_inherits WHERE inhrelid = {oid} ORDER BY 1""",
    )
    if others:
        raise Refused(
            f"{', '.join(each['it'] for each in others)} belongs to {path}, so it can't be replaced alone. "
            "Restore all of the database, or restore the table into a new one: --as NAME"
        )
