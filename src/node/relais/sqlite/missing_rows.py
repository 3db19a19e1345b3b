"""The program `missing-rows` prints what only a database that was set aside has, as SQL for the live one.

all KEPT DATABASE [BEFORE]       BEFORE is what both had last, so that only what was written since counts
entered KEPT DATABASE [BEFORE]   what is left after that SQL was run: rows may have another number then

All are only read.
"""

import os
import sqlite3
import sys
from collections.abc import Iterator
from sqlite3 import Connection

from relais.sqlite.opening import act_as_owner_of, address_of


def main() -> None:
    if len(sys.argv) not in (4, 5) or sys.argv[1] not in ("all", "entered"):
        sys.exit(__doc__)
    try:
        for statement in list_missing(*sys.argv[1:]):
            sys.stdout.buffer.write(os.fsencode(f"{statement}\n"))
    except sqlite3.Error as error:
        sys.exit(f"{sys.argv[2]}: {error}")


def named(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


class Table:
    def __init__(self, source: Connection, name: str, schemas: list[str]) -> None:
        """`schemas`: those of `live` and `before` that have the table, too."""
        self.name, self.schemas = named(name), schemas
        # A hidden column is computed.
        info = [row for row in source.execute(f"pragma main.table_xinfo({self.name})") if not row[6]]
        for schema in schemas:
            there = {row[1] for row in source.execute(f"pragma {schema}.table_xinfo({self.name})")}
            info = [row for row in info if row[1] in there]
        self.columns = [named(row[1]) for row in info]
        self.keys = [named(row[1]) for row in info if row[5]]
        # SQLite itself numbers the rows of such a column.
        self.number = (
            self.keys[0]
            if len(self.keys) == 1 and any(row[5] and row[2].upper() == "INTEGER" for row in info)
            else None
        )

    def is_in(self, schema: str, columns: list[str]) -> str:
        """SQL for: the row of `own` is in that schema, judged by these columns. `=` finds keys by their index."""
        if schema not in self.schemas or not columns:
            return "false"
        same = " and ".join(f"other.{each} {'=' if each in self.keys else 'is'} own.{each}" for each in columns)
        return f"exists (select 1 from {schema}.{self.name} other where {same})"


def list_missing(mode: str, kept: str, database: str, before: str = "") -> Iterator[str]:
    act_as_owner_of(database)
    # Nobody writes those that were set aside.
    source = sqlite3.connect(address_of(kept, "immutable=1"), uri=True)
    source.text_factory = os.fsdecode
    source.execute("attach ? as live", [address_of(database, "mode=ro")])
    if before:
        source.execute("attach ? as before", [address_of(before, "immutable=1")])
    tables = source.execute(
        "select name, sql from main.sqlite_master where type = 'table' and name not like 'sqlite_%' order by rowid"
    ).fetchall()
    searches = [name for name, sql in tables if sql.lower().startswith("create virtual")]
    for name, sql in tables:
        # A search index is filled by triggers or by its program. Rows in the tables behind it would damage it.
        if any(name == each or name.startswith(f"{each}_") for each in searches):
            continue
        schemas = [each for each in ("live", "before")[: 2 if before else 1] if has_table(source, each, name)]
        if "live" not in schemas:
            yield f"{sql};"
        yield from statements(source, Table(source, name, schemas), mode)


def has_table(source: Connection, schema: str, name: str) -> bool:
    return (
        source.execute(f"select 1 from {schema}.sqlite_master where type = 'table' and name = ?", [name]).fetchone()
        is not None
    )


def statements(source: Connection, table: Table, mode: str) -> Iterator[str]:
    listed = ", ".join(table.columns)
    quoted = ", ".join(f"quote(own.{each})" for each in table.columns)
    if not table.keys and table.schemas:
        known = " ".join(f"except select {listed} from {schema}.{table.name}" for schema in table.schemas)
        rows = source.execute(f"select {quoted}, false from (select {listed} from main.{table.name} {known}) own")
    else:
        # With another number it is looked for only if nothing else has it: there is no index for that.
        others = [each for each in table.columns if each != table.number]
        tests = [
            table.is_in("before", table.columns),
            table.is_in("live", table.columns),
            table.is_in("live", others) if mode == "entered" else "false",
        ]
        is_known = "case " + " ".join(f"when {test} then true" for test in tests) + " else false end"
        has_changed = (
            table.is_in("before", table.keys)
            if "before" in table.schemas or table.number
            else table.is_in("live", table.keys)
        )
        rows = source.execute(f"select {quoted}, {has_changed} from main.{table.name} own where not {is_known}")
    for *values, is_changed in rows:
        if not is_changed:
            entered = ", ".join(free_number(table, *each) for each in zip(table.columns, values, strict=True))
            yield f"INSERT INTO {table.name} ({listed}) VALUES ({entered});"
        elif mode == "all":
            yield from change(source, table, dict(zip(table.columns, values, strict=True)))


def free_number(table: Table, name: str, value: str) -> str:
    """A new entry may have the number of a lost one by now. Then the lost one gets the next free number."""
    if name != table.number:
        return value
    return f"CASE WHEN EXISTS (SELECT 1 FROM {table.name} WHERE {name} = {value}) THEN NULL ELSE {value} END"


def change(source: Connection, table: Table, values: dict[str, str]) -> Iterator[str]:
    """A row that both had is changed only if nobody has changed it since."""
    key = " AND ".join(f"{name} = {values[name]}" for name in table.keys)
    if "before" not in table.schemas:
        return
    former = source.execute(
        f"select {', '.join(f'quote({name})' for name in table.columns)} from before.{table.name} where {key}"
    ).fetchone()
    changed = [(name, then) for name, then in zip(table.columns, former, strict=True) if then != values[name]]
    new = ", ".join(f"{name} = {values[name]}" for name, _ in changed)
    yield (
        f"UPDATE {table.name} SET {new} WHERE {key} AND {' AND '.join(f'{name} IS {then}' for name, then in changed)};"
    )
