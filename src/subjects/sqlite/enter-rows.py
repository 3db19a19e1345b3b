#!/usr/bin/python3
"""Made by relais: enters what only a failed node had into the live SQLite database, if that needs no judgement.

  enter-rows offer KEPT BEFORE      prints the changes from BEFORE to KEPT, if any, as one line of JSON
  enter-rows enter OFFER DATABASE   makes the changes in the last line of OFFER, all or none, and prints them

Exit code 1, with the reason: a person has to decide. 3: the database is busy, try again.
Runs as the owner of the database, for the program `databases` next to it.
"""

import json
import os
import re
import sqlite3
import sys
import time
import urllib.parse
from dataclasses import asdict, dataclass
from typing import Any

Row = dict[str, Any]
MOST_CHANGES = 10_000
# Visitors cannot write during that time.
LONGEST_ENTERING_S = 3
BUSY = 3
# Many programs declare no foreign keys. Such a name counts as one.
REFERENCE = re.compile(r"(?i:(^|_)(u?id|ref|parent|fk)s?($|_))|[a-z]I[dD]s?$")


class NeedsPersonError(Exception):
    pass


@dataclass
class Change:
    table: str
    # None for an inserted row.
    old: Row | None
    # None for a deleted row.
    new: Row | None


@dataclass
class Offer:
    changes: list[Change]
    # For each changed table: its definition, and its highest number in BEFORE.
    definitions: dict[str, list[str]]
    last_numbers: dict[str, int]
    # Rows that new values may refer to, as [table, key].
    needed: list[list[Any]]
    # How many rows may refer to the deleted ones in KEPT.
    references_to_deleted: int


def named(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


class Table:
    def __init__(self, database: sqlite3.Connection, name: str, all_names: list[str]) -> None:
        self.database, self.name, self.sql = database, name, named(name)
        # A hidden column is computed.
        info = [row for row in database.execute(f"pragma main.table_xinfo({self.sql})") if not row[6]]
        declared_keys = [row[1] for row in info if row[5]]
        self.keys: list[str] = declared_keys or ["_rowid_"]
        self.columns: list[str] = [row[1] for row in info] + ([] if declared_keys else self.keys)
        self.foreign = {row[3] for row in database.execute(f"pragma main.foreign_key_list({self.sql})")}
        tables = {each.lower().removesuffix("s") for each in all_names}
        self.references = [
            column
            for column in self.columns
            if column in self.foreign
            or ([column] != self.keys and (REFERENCE.search(column) or column.lower() in tables))
        ]
        # Any other primary key has an index (sqlite.org/rowidtable.html). SQLite itself numbers these rows.
        has_index = any(row[3] == "pk" for row in database.execute(f"pragma main.index_list({self.sql})"))
        self.number = None if has_index or self.keys[0] in self.foreign else self.keys[0]

    def definition(self, schema: str = "main") -> list[str]:
        query = f"select sql from {schema}.sqlite_master where tbl_name = ? and sql is not null order by sql"
        return [sql for (sql,) in self.database.execute(query, [self.name])]

    def key_of(self, row: Row) -> Row:
        return {key: row[key] for key in self.keys}

    def rows(self, query: str, values: list[Any]) -> list[Row]:
        found = self.database.execute(query, values).fetchmany(MOST_CHANGES + 1)
        return [dict(zip(self.columns, row, strict=True)) for row in found]

    def select(self, schema: str) -> str:
        return f"select {', '.join(f'{named(each)} collate binary' for each in self.columns)} from {schema}.{self.sql}"

    def only_in(self, schema: str, other: str) -> dict[tuple[Any, ...], Row]:
        rows = self.rows(f"{self.select(schema)} except {self.select(other)}", [])
        by_key = {tuple(self.key_of(row).values()): row for row in rows}
        if len(rows) > MOST_CHANGES or len(by_key) < len(rows):
            raise NeedsPersonError(f"{self.name} has too many changes, or rows without a key")
        return by_key

    def find(self, values: Row, schema: str = "main", above: int | None = None) -> Row | None:
        test = matching(values) + ("" if above is None else f" and {named(self.keys[0])} > {above}")
        return next(iter(self.rows(f"{self.select(schema)} where {test} limit 1", list(values.values()))), None)

    def last_number(self, schema: str = "main") -> int:
        """With AUTOINCREMENT, the number of a deleted row is used, too."""
        if self.number is None:
            return 0
        found = self.database.execute(f"select max({named(self.number)}) from {schema}.{self.sql}").fetchall()
        if any("autoincrement" in sql.lower() for sql in self.definition(schema)):
            found += self.database.execute(f"select seq from {schema}.sqlite_sequence where name = ?", [self.name])
        return max(int(number or 0) for (number,) in found)


def matching(values: Row) -> str:
    return " and ".join(f"{named(column)} is ?" for column in values) or "true"


def tables_of(database: sqlite3.Connection) -> dict[str, Table]:
    query = "select name from main.sqlite_master where type = 'table' and rootpage > 0 and name not glob 'sqlite_*'"
    names = [name for (name,) in database.execute(query)]
    return {name: Table(database, name, names) for name in names}


def count_references(tables: dict[str, Table], changes: list[Change]) -> int:
    """Counts the rows that may refer to a deleted one."""
    deleted = [each.old[tables[each.table].keys[0]] for each in changes if each.old and not each.new]
    marks = ", ".join("?" * len(deleted))
    return sum(
        table.database.execute(
            f"select count(*) from main.{table.sql} where {named(column)} in ({marks})", deleted
        ).fetchone()[0]
        for table in (tables.values() if deleted else [])
        for column in table.references
    )


def act_as_owner_of(path: str) -> None:
    """Only in volumes whose files have several owners."""
    if "RELAIS_OWNER" in os.environ:
        sys.path.append(os.path.realpath("/usr/local/lib/relais/python/current"))
        from relais.uploads import act_as

        act_as.act_as_owner_of(path)


def address(path: str, options: str) -> str:
    return f"file:{urllib.parse.quote(os.fsencode(path))}?{options}"


# ---- On the node that failed ----


def make_offer(kept: str, before: str) -> Offer:
    database = sqlite3.connect(address(kept, "immutable=1"), uri=True)
    database.execute("attach ? as before", [address(before, "immutable=1")])
    if database.execute("pragma main.quick_check(1)").fetchone()[0] != "ok":
        raise NeedsPersonError("it is damaged")
    definitions = "select sql from {}.sqlite_master where name not glob 'sqlite_*'"
    if set(database.execute(definitions.format("main"))) != set(database.execute(definitions.format("before"))):
        raise NeedsPersonError("its tables were changed")
    searches = [
        name for (name,) in database.execute("select name from sqlite_master where type = 'table' and not rootpage")
    ]
    tables, changes = tables_of(database), []
    # Subversion's cache would point into revisions whose numbers have been used again. It needs none of its rows.
    if list(tables) == ["rep_cache"] and tables["rep_cache"].columns[:3] == ["hash", "revision", "offset"]:
        tables = {}
    for name, table in tables.items():
        old, new = table.only_in("before", "main"), table.only_in("main", "before")
        changes += [Change(name, old.get(key), new.get(key)) for key in {**old, **new}]
        # A trigger would do its work a second time, and the parts of a search index fit only together.
        has_trigger = any(sql.upper().startswith("CREATE TRIGGER") for sql in table.definition())
        if (old or new) and (has_trigger or any(name.startswith(f"{each}_") for each in searches)):
            raise NeedsPersonError(f"{name} has a trigger, or belongs to a search index")
    changed = [table for name, table in tables.items() if any(each.table == name for each in changes)]
    values = {each.new[column] for each in changes if each.new for column in tables[each.table].references} - {None}
    needed = [
        [name, value]
        for name, table in tables.items()
        for value in (values if len(table.keys) == 1 else [])
        if all(table.find({table.keys[0]: value}, schema) for schema in ("before", "main"))
    ]
    return Offer(
        changes,
        {table.name: table.definition() for table in changed},
        {table.name: table.last_number("before") for table in changed},
        needed,
        count_references(tables, changes),
    )


# ---- On the node with the visitors ----


def enter(offer: Offer, path: str) -> list[str]:
    """Returns what was done. A broken constraint ends it with an error of SQLite, and nothing is changed."""
    act_as_owner_of(path)
    database = sqlite3.connect(address(path, "mode=rw"), uri=True, timeout=5, isolation_level=None)
    database.execute("begin immediate")
    end = time.monotonic() + LONGEST_ENTERING_S
    database.set_progress_handler(lambda: time.monotonic() > end, 10_000)
    tables = tables_of(database)
    for name, definition in offer.definitions.items():
        if name not in tables or tables[name].definition() != definition:
            raise NeedsPersonError(f"the table {name} was changed since")
    for name, key in offer.needed:
        if name not in tables or not tables[name].find({tables[name].keys[0]: key}):
            raise NeedsPersonError(f"an entry may refer to {key} of {name}, which was deleted since")
    broken = set(database.execute("pragma foreign_key_check"))
    changes = [each for each in offer.changes if is_still_needed(each, tables[each.table], offer)]
    for each in offer.changes if changes else []:
        # Two orders may each have lowered the stock from 10 to 9.
        if each.old and each.new and tables[each.table].find(each.new):
            raise NeedsPersonError(f"{tables[each.table].key_of(each.old)} of {each.table} was changed on both nodes")
    last_numbers = {name: tables[name].last_number() for name in offer.definitions}
    clashing = [each for each in changes if has_used_number(each, tables[each.table], last_numbers[each.table])]
    refuse_referred(clashing, offer, tables)
    # Deletions first, which may free a unique value. New numbers last, so that they take none that an entry can keep.
    keeping = [each for each in changes if not has_used_number(each, tables[each.table], last_numbers[each.table])]
    keeping.sort(key=lambda each: (bool(each.new), not each.old))
    done = [make(each, tables[each.table]) for each in keeping]
    done += [make_with_new_number(each, tables[each.table]) for each in clashing]
    if count_references(tables, offer.changes) > offer.references_to_deleted:
        raise NeedsPersonError("a newer row may refer to a deleted one")
    if set(database.execute("pragma foreign_key_check")) - broken:
        raise NeedsPersonError("it would break a foreign key")
    database.set_progress_handler(None, 0)
    database.execute("commit")
    database.close()
    return done


def is_still_needed(change: Change, table: Table, offer: Offer) -> bool:
    """Refuses a change of a row that visitors have changed since."""
    key = table.key_of(change.old or change.new or {})
    live = table.find(key)
    if live == change.new:
        return False
    if change.old and live != change.old:
        # The later deletion would have removed the changed row, too.
        if live is None and len(offer.definitions) == 1:
            return False
        raise NeedsPersonError(f"{key} of {table.name} was changed on both nodes")
    if change.new and not change.old and table.number:
        content = {column: value for column, value in change.new.items() if column != table.number}
        if table.find(content, above=offer.last_numbers[table.name]):
            raise NeedsPersonError(f"{key} of {table.name} may be there already, with another number")
    return True


def has_used_number(change: Change, table: Table, last_number: int) -> bool:
    if change.old or not change.new or not table.number:
        return False
    return bool(change.new[table.number] <= last_number)


def refuse_referred(clashing: list[Change], offer: Offer, tables: dict[str, Table]) -> None:
    """An entry may get another number only if SQLite had chosen its number, and nothing refers to it.

    Only changes of this offer can refer to it, because the other node has never seen it.
    """
    words: dict[str, set[str]] = {name: set() for name in offer.definitions}
    for each in offer.changes:
        for column, value in (each.new or {}).items():
            table = tables[each.table]
            if (column in ("_rowid_", "id") and column == table.number) or (each.old and each.old[column] == value):
                continue
            # In another table, any value may be a reference, also within a text.
            for name, found in words.items():
                if name != each.table or column in table.references:
                    found.update(re.findall(r"\d+", str(value)))
    for each in clashing:
        table = tables[each.table]
        number = (each.new or {})[table.keys[0]]
        is_next = 0 < number - offer.last_numbers[table.name] <= 2 * len(offer.changes) + 10
        if table.number != "_rowid_" and (not is_next or str(number) in words[table.name]):
            raise NeedsPersonError(f"the number {number} of {table.name} is used, and the entry may need it")


def make(change: Change, table: Table) -> str:
    """OR ABORT: a table may ask to replace the row that is in the way."""
    key, new = table.key_of(change.old or change.new or {}), change.new or {}
    names = [named(column) for column in new]
    if not change.old:
        insert = f"insert or abort into {table.sql} ({', '.join(names)}) values ({', '.join('?' * len(new))})"
        table.database.execute(insert, [*new.values()])
    elif new:
        update = f"update or abort {table.sql} set {', '.join(f'{name} = ?' for name in names)}"
        table.database.execute(f"{update} where {matching(key)}", [*new.values(), *key.values()])
    else:
        table.database.execute(f"delete from {table.sql} where {matching(key)}", [*key.values()])
    return f"{'inserted' if not change.old else 'changed' if new else 'deleted'} {table.name} {key}"


def make_with_new_number(change: Change, table: Table) -> str:
    row, column = change.new or {}, table.keys[0]
    done = make(Change(change.table, None, {**row, column: table.last_number() + 1}), table)
    return f"{done}, which had the number {row[column]}"


def read_offer(path: str) -> Offer:
    with open(path, "rb") as file:
        fields = json.loads(file.readlines()[-1], object_hook=with_blob)
    fields["changes"] = [Change(**each) for each in fields["changes"]]
    return Offer(**fields)


def with_blob(fields: dict[str, Any]) -> dict[str, Any] | bytes:
    return bytes.fromhex(fields["\0"]) if "\0" in fields else fields


def main(task: str, first: str, second: str) -> None:
    try:
        if task == "enter":
            print("\n".join(enter(read_offer(first), second)))
        elif (offer := make_offer(first, second)).changes:
            print(json.dumps(asdict(offer), default=lambda blob: {"\0": blob.hex()}))
    except (NeedsPersonError, sqlite3.Error) as error:
        print(error, file=sys.stderr)
        sys.exit(BUSY if getattr(error, "sqlite_errorname", "").startswith("SQLITE_BUSY") else 1)


if __name__ == "__main__":
    if len(sys.argv) != 4 or sys.argv[1] not in ("offer", "enter"):
        sys.exit("usage: enter-rows offer KEPT BEFORE | enter OFFER DATABASE")
    main(*sys.argv[1:])
