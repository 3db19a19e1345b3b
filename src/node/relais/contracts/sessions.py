"""Generated from src/contracts/sessions.ts, which explains each field."""

from typing import TypedDict


class Settings(TypedDict):
    folder: str
    port: int
    nodes: dict[str, list[str]]
    addresses: list[str]


class Link(TypedDict):
    since: float
    why: str
    waiting: float


State = dict[str, Link]
