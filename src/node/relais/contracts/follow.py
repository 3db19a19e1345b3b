"""Generated from src/contracts/follow.ts, which explains each field."""

from typing import Literal, TypedDict


class Settings(TypedDict):
    node: str
    nodes: dict[str, str]
    port: int
    address: str
    ownPackages: str
    modules: str
    heldPackages: str
    heldUnits: str
    manual: str


class Left(TypedDict):
    why: Literal["conflict", "manual", "pages", "failed"]
    keys: list[str]
    detail: str
