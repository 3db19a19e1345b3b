"""Generated from src/contracts/volume-versions.ts, which explains each field."""

from typing import TypedDict


Settings = TypedDict(
    "Settings",
    {
        "keepDays": int,
        "except": list[str],
    },
)
