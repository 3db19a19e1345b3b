"""Reads the files of MariaDB's log: see its documentation, "Replication Protocol"."""

import os
import re
import struct
from collections.abc import Callable, Iterator
from functools import partial
from typing import NamedTuple

from relais.offsite.formats import Position
from relais.offsite.programs import Refused

EVENT_HEAD = struct.Struct("<IBIIIH")
QUERY_EVENT, STOP_EVENT, ROTATE_EVENT, XID_EVENT, GTID_EVENT, ENCRYPTION_EVENT = 2, 3, 4, 16, 162, 164
NAME = r"""(?:`(?:[^`]|``)+`|"(?:[^"]|"")+"|[\w$]+)"""
# Names are matched first, so that they may have the signs of a comment. Text in /*! … */ counts.
COMMENT = re.compile(rf"({NAME})|/\*(?!M?!).*?(?:\*/|\Z)|/\*M?!\d*|\*/|(?:--\s|#)[^\n]*", re.DOTALL)


class Query(NamedTuple):
    # The one in use.
    database: str
    statement: str


def number_of(path: str) -> int:
    return int(path.rsplit(".", 1)[1])


def events(path: str, offset: int) -> Iterator[tuple[int, int, int, int, Callable[[], bytes]]]:
    """Yields offset, size, time, kind, and a function that reads the rest. The last event may be cut off."""
    with open(path, "rb") as file:
        end = os.fstat(file.fileno()).st_size
        while offset + EVENT_HEAD.size <= end:
            file.seek(offset)
            at, kind, _, size, _, _ = EVENT_HEAD.unpack(file.read(EVENT_HEAD.size))
            if size < EVENT_HEAD.size or offset + size > end:
                return
            if kind == ENCRYPTION_EVENT:
                raise Refused("The binary log is encrypted (encrypt_binlog), so relais can't read it.")
            yield offset, size, at, kind, partial(file.read, min(size - EVENT_HEAD.size, 1 << 20))
            offset += size


def transactions(position: Position, files: list[str]) -> Iterator[tuple[int, Position, Query | None]]:
    """Yields time and place of each, and again for each of its statements that is logged as text."""
    for index, path in enumerate(files):
        begin: Position | None = None
        for offset, _, at, kind, read_body in events(path, position["offset"] if index == 0 else 4):
            if kind == GTID_EVENT:
                begin = Position(file=os.path.basename(path), offset=offset)
                yield at, begin, None
            elif kind == QUERY_EVENT and begin is not None:
                yield at, begin, read_query(read_body())


def whole_transactions_end(path: str) -> int:
    """The file was read while MariaDB wrote it, so its last transaction may be there only in part."""
    end, is_open, is_alone = 4, False, False
    for offset, size, _, kind, read_body in events(path, 4):
        if kind == GTID_EVENT:
            # FL_STANDALONE: a single statement, without COMMIT.
            end, is_open, is_alone = offset, True, bool(read_body()[12] & 1)
        elif kind == XID_EVENT or (kind == QUERY_EVENT and (is_alone or read_query(read_body()).statement == "COMMIT")):
            is_open = False
        if not is_open:
            end = offset + size
    return end


def ends_in_order(path: str) -> bool:
    """Whether its last event is a stop, or names the next file."""
    with open(path, "rb") as file:
        file.seek(max(0, os.fstat(file.fileno()).st_size - 400))
        tail = file.read()
    heads = ((*EVENT_HEAD.unpack_from(tail, at), len(tail) - at) for at in range(len(tail) - EVENT_HEAD.size + 1))
    return any(kind in (STOP_EVENT, ROTATE_EVENT) and size == left for _, kind, _, size, _, _, left in heads)


def read_query(body: bytes) -> Query:
    """Leaves out the checksum."""
    _, _, name_size, _, status_size = struct.unpack_from("<IIBHH", body)
    name_at = 13 + status_size
    text = body[name_at + name_size + 1 : -4]
    return Query(body[name_at : name_at + name_size].decode(errors="replace"), text.decode(errors="replace"))


def dropped_by(database: str, statement: str) -> list[str]:
    """Returns what a statement empties or deletes: shop.orders, or shop for all of it."""
    text = COMMENT.sub(lambda found: found[1] or " ", statement[:100000])
    verb = r"(?:DROP|CREATE\s+OR\s+REPLACE)\s+(?:DATABASE|SCHEMA)\b\s*(?:IF\s+EXISTS\b\s*)?"
    if found := re.match(rf"\s*{verb}({NAME})", text, re.I):
        return [unquote(found[1])]
    path = rf"(?:({NAME})\s*\.\s*)?({NAME})"
    verb = r"DROP\s+TABLES?\b\s*(?:IF\s+EXISTS\b)?|TRUNCATE\b(?:\s+TABLE\b)?|CREATE\s+OR\s+REPLACE\s+TABLE\b"
    found = re.match(rf"\s*(?:{verb})\s*(?P<list>{path}(?:\s*,\s*{path})*)", text, re.I)
    listed = re.findall(path, found["list"]) if found else []
    return [f"{unquote(of) if of else database}.{unquote(table)}" for of, table in listed]


def unquote(name: str) -> str:
    return name[1:-1].replace(name[0] * 2, name[0]) if name[0] in '`"' else name
