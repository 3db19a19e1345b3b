"""Generated from src/contracts/volume-versions.ts, which explains each field."""

from typing import NotRequired, TypedDict


Settings = TypedDict(
    "Settings",
    {
        "keepDays": int,
        "keepDaysIn": NotRequired[dict[str, int]],
        "except": list[str],
    },
)
