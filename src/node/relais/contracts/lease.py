"""Generated from src/contracts/lease.ts, which explains each field."""

from typing import TypedDict


class Settings(TypedDict):
    leaseMs: int
