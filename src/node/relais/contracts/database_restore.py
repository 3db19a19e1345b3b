"""Generated from src/contracts/database-restore.ts, which explains each field."""

from typing import NotRequired, TypedDict


class TriedTable(TypedDict):
    database: str
    table: str
    rows: float | None
    rowsNow: float | None
    fault: NotRequired[str]


LostNumbers = TypedDict(
    "LostNumbers",
    {
        "table": str,
        "from": float,
        "to": float,
        "isKnown": bool,
    },
)


class RestoredMissing(TypedDict):
    what: str
    why: NotRequired[str]


class Restored(TypedDict):
    databases: NotRequired[list[str]]
    schemas: NotRequired[list[str]]
    programFiles: NotRequired[list[str]]
    brokenKeys: NotRequired[list[str]]
    numbers: NotRequired[list[LostNumbers]]
    missing: NotRequired[list[RestoredMissing]]
    rights: NotRequired[list[str]]
