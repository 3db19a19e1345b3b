"""Generated from src/contracts/mariadb.ts, which explains each field."""

from typing import NotRequired, TypedDict


class Settings(TypedDict):
    node: str
    nodes: list[str]
    addresses: list[str]
    suffix: NotRequired[str]
    movesAlong: NotRequired[str]
