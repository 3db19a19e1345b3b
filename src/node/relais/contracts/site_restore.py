"""Generated from src/contracts/site-restore.ts, which explains each field."""

from typing import Any, Literal, NotRequired, TypedDict


class SiteParts(TypedDict):
    name: str
    ip: str
    folders: list[str]
    jobs: list[str]
    workers: list[str]
    code: NotRequired[str]
    migration: NotRequired[str]
    pool: NotRequired[str]
    scripts: NotRequired[str]
    stack: NotRequired[str]
    unit: NotRequired[str]
    ready: NotRequired[str]
    once: NotRequired[Literal[True]]


class Answer(TypedDict):
    result: NotRequired[Any]
    refused: NotRequired[list[str]]


class NearSnapshot(TypedDict):
    at: int
    time: str
    id: str


class Around(TypedDict):
    at: int
    time: str
    before: NearSnapshot | None
    after: NearSnapshot | None


class Described(TypedDict):
    version: str
    user: str
    migrations: Any


class Change(TypedDict):
    change: str
    count: int
    first: list[str]


class Compared(TypedDict):
    past: Described
    present: Described
    code: str
    files: list[Change]
