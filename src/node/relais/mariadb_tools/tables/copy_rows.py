"""Gives the other nodes the rows of a locked table. The table of the source is only read."""

import os
import signal
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from relais.mariadb_tools.program import Refused
from relais.mariadb_tools.sql import quoted
from relais.mariadb_tools.tables.connection import SESSION_SETTINGS, literal, take_lines, unescape
from relais.mariadb_tools.tables.disk import saving
from relais.mariadb_tools.tables.group import Group
from relais.mariadb_tools.tables.table import Table

COPY = "relais.copied_rows"
PIECE_BYTES = 1 << 18


def fetch_rows(group: Group, table: Table, source: str, checksum: str) -> dict[str, int]:
    """Fills a temporary table on each other node. Returns for each node how many of its rows the source lacks."""
    own_rows = "0"
    if group.own == source:
        send_rows(group, table)
    else:
        receive_rows(group, table, source)
        if table.read_checksum(COPY) != checksum:
            raise Refused(f"The rows of {table.sql} did not arrive unchanged")
        own_rows = table.connection.value(
            f"""SELECT IFNULL(SUM(surplus), 0) FROM (
  SELECT SUM(n) AS surplus FROM (
    SELECT {table.digest} AS hash, 1 AS n FROM {table.sql} UNION ALL SELECT {table.digest}, -1 FROM {COPY}
  ) AS both_nodes GROUP BY hash HAVING surplus > 0
) AS only_here"""
        )
    return {node: int(count) for node, count in group.exchange(own_rows).items()}


def send_rows(group: Group, table: Table) -> None:
    """In pieces, of which an empty one is the last."""
    text = bytearray()

    def send_piece() -> None:
        group.exchange(os.fsdecode(bytes(text[:PIECE_BYTES])))
        del text[:PIECE_BYTES]

    def add_row(line: bytes) -> None:
        if line == b"NULL":
            raise Refused(f"A row of {table.sql} is larger than max_allowed_packet")
        text.extend(line + b"\n")
        while len(text) >= PIECE_BYTES:
            send_piece()

    table.connection.read_lines(f"SELECT {table.row} FROM {table.sql}", add_row)
    if text:
        send_piece()
    group.exchange()


def receive_rows(group: Group, table: Table, source: str) -> None:
    table.connection.query_locally(
        f"CREATE OR REPLACE TEMPORARY TABLE {COPY} ENGINE=InnoDB AS SELECT {table.columns} FROM {table.sql} LIMIT 0"
    )
    rest = bytearray()
    while piece := group.exchange()[source]:
        if rows := take_lines(rest, os.fsencode(piece)):
            values = os.fsdecode(b",".join(map(unescape, rows)))
            table.connection.query_locally(f"INSERT INTO {COPY} ({table.columns}) VALUES {values}")


def save_own_rows(table: Table, path: str) -> None:
    """Those that the source does not have."""
    of_source = f"SELECT hash FROM (SELECT DISTINCT {table.digest} AS hash FROM {COPY}) AS of_source"
    query = f"SELECT {table.row} FROM {table.sql} WHERE {table.digest} NOT IN ({of_source})"
    insert = os.fsencode(f"INSERT INTO {table.sql} ({table.columns}) VALUES ")
    with saving(path) as file:

        def save_row(line: bytes) -> None:
            file.write(insert + unescape(line).replace(b"\r", b"\\r").replace(b"\n", b"\\n") + b";\n")

        file.write(f"{SESSION_SETTINGS};\n".encode())
        table.connection.read_lines(query, save_row)


def replace_rows(group: Group, table: Table) -> None:
    """Triggers have done their work when the rows were new, and must not do it again."""
    triggers = [quoted(table.database, name) for name in table.list_triggers()]
    statements = [
        f"DELETE FROM {table.sql}",
        f"INSERT INTO {table.sql} ({table.columns}) SELECT {table.columns} FROM {COPY}",
        *(read_trigger(table, each) for each in triggers),
        SESSION_SETTINGS,
        f"DROP TEMPORARY TABLE {COPY}",
    ]
    with uninterrupted(group):
        if triggers:
            table.connection.query_locally(";\n".join(f"DROP TRIGGER {each}" for each in triggers))
        table.connection.query_locally(";\n".join(statements))


def read_trigger(table: Table, trigger: str) -> str:
    """Returns the statements that make it again."""
    _, mode, text, charset, collation, *_ = table.connection.query(f"SHOW CREATE TRIGGER {trigger}")[0]
    return (
        f"SET sql_mode = '{mode}', character_set_client = '{charset}', collation_connection = '{collation}';\n"
        f"EXECUTE IMMEDIATE _{charset} {literal(text)}"
    )


@contextmanager
def uninterrupted(group: Group) -> Iterator[None]:
    """Nothing may end the connection half-way."""

    def beat(_: float) -> None:
        with suppress(Exception):
            group.beat()

    handlers = {each: signal.signal(each, signal.SIG_IGN) for each in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM)}
    on_wait, group.connection.on_wait = group.connection.on_wait, beat
    try:
        yield
    finally:
        group.connection.on_wait = on_wait
        for each, handler in handlers.items():
            signal.signal(each, handler)
