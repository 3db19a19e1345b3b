"""Generated from src/contracts/nightly.ts, which explains each field."""

from typing import NotRequired, TypedDict


class Settings(TypedDict):
    engine: str
    keep: int
    at: str
    folder: str
    isSingle: bool


class About(TypedDict):
    name: str
    at: float
    bytes: float
    dataBytes: float
    seconds: float
    engine: str
    version: str


class Backup(TypedDict):
    name: str
    at: float
    bytes: NotRequired[float]
    dataBytes: NotRequired[float]
    seconds: NotRequired[float]
    engine: NotRequired[str]
    version: NotRequired[str]
    isGood: bool
    isInFuture: NotRequired[bool]


class Failure(TypedDict):
    at: float
    why: str


class LastBackup(TypedDict):
    at: float
    node: str


class State(TypedDict):
    folder: str
    keep: float
    at: str
    setUpAt: NotRequired[float | None]
    freeBytes: NotRequired[float | None]
    hasRoom: NotRequired[bool]
    backups: list[Backup]
    last: NotRequired[LastBackup | None]
    failure: NotRequired[Failure | None]
    isRunning: bool
    isDue: NotRequired[bool]
