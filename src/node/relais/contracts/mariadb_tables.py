"""Generated from src/contracts/mariadb-tables.ts, which explains each field."""

from typing import NotRequired, TypedDict


class UnsafeTable(TypedDict):
    file: str
    name: str
    engine: str


class ConvertedTable(TypedDict):
    file: str
    name: str
    why: NotRequired[str]
    source: str
    rows: dict[str, int]
    ownRows: dict[str, int]


class Conversion(TypedDict):
    backup: str
    tables: list[ConvertedTable]


class Comparison(TypedDict):
    tables: int
    differing: list[str]
    undecided: list[str]
