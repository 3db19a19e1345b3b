"""What the backup has."""

import json
from collections.abc import Sequence

from relais.contracts.database_restore import TriedTable
from relais.postgresql.restore.databases import restored_with_all
from relais.postgresql.restore.sql import (
    THERE,
    Refused,
    Row,
    Table,
    counted,
    databases,
    in_use,
    literal,
    sql,
    tables,
    writer,
)


def print_tables(backup: str, what: str) -> None:
    print(json.dumps({"tables": show(backup, what)}))


def show(backup: str, what: str) -> list[TriedTable]:
    present = databases(writer())
    if what == "all":
        chosen: list[tuple[str, Table | None]] = [(database, None) for database in restored_with_all()]
    else:
        chosen = [wanted_of(what, backup)]
    shown: list[TriedTable] = []
    for database, table in chosen:
        found = [table] if table else in_use(tables(THERE, database))
        now = tables(writer(), database) if database in present else []
        rows_now = counted(writer(), database, [each.path for each in now if each.path in {one.path for one in found}])
        for each, read in zip(found, read_all(database, found), strict=True):
            shown.append(
                {"database": database, "table": each.label, "rows": read["rows"], "rowsNow": rows_now.get(each.path)}
            )
            if read["fault"]:
                shown[-1]["fault"] = read["fault"]
    return shown


def wanted_of(what: str, backup: str = "The backup") -> tuple[str, Table | None]:
    """The database, and a table of it or nothing."""
    there = databases(THERE)
    if what in there:
        return what, None
    for database in sorted((each for each in there if what.startswith(f"{each}.")), key=len, reverse=True):
        found = tables(THERE, database)
        asked = what[len(database) + 1 :]
        same = [each for each in found if each.label == asked] or [
            each for each in found if each.name == asked or f"{each.schema}.{each.name}" == asked
        ]
        if len(same) == 1:
            return database, same[0]
        if same:
            raise Refused(
                f"{database} has several tables {asked}: {', '.join(each.label for each in same)}. "
                "Name one with its schema."
            )
    raise Refused(f"{backup} has no {what}. It has: {', '.join(there)}")


def read_all(database: str, found: Sequence[Table]) -> list[Row]:
    """Reads every value of every row: a count alone leaves long ones out."""
    if not found:
        return []
    paths = ", ".join(literal(each.path) for each in found)
    read: list[Row] = json.loads(
        sql(
            THERE,
            database,
            f"""CREATE FUNCTION pg_temp.read_all(path text, OUT n bigint, OUT why text) LANGUAGE plpgsql AS $$
BEGIN
  EXECUTE 'COPY ' || path || ' TO ''/dev/null''';
  GET DIAGNOSTICS n = ROW_COUNT;
EXCEPTION WHEN OTHERS THEN why := SQLERRM;
END $$;
SELECT json_agg(json_build_object('rows', n, 'fault', why) ORDER BY place)
FROM unnest(ARRAY[{paths}]) WITH ORDINALITY AS each(path, place), pg_temp.read_all(path);""",
        )
    )
    return read
