"""Generated from src/contracts/visitors.ts, which explains each field."""

from typing import Literal, NotRequired, TypedDict


class QueueSettings(TypedDict):
    name: str
    sites: list[str]
    page: str


class Settings(TypedDict):
    logs: list[str]
    errorLogs: NotRequired[list[str]]
    addresses: NotRequired[list[str]]
    frontPorts: list[int]
    proxies: NotRequired[list[str]]
    queues: list[QueueSettings]


class Figures(TypedDict):
    requests: int
    errors: int
    refused: int
    abandoned: int
    late: int
    p90Ms: int


class Trouble(TypedDict):
    site: str
    kind: Literal["files", "pages", "forms"]
    what: Literal["errors", "waits"]
    failed: int
    requests: int
    seconds: int
    status: int
    path: str
    isRare: NotRequired[bool]


class Workers(TypedDict):
    all: int
    script: str
    inScript: int
    longestS: int


class FullQueue(TypedDict):
    name: str
    waiting: int
    answersPerS: float
    workers: Workers | None


class State(TypedDict):
    minute: Figures
    recent: Figures | None
    troubles: list[Trouble]
    queues: list[FullQueue]
    lacksConnections: NotRequired[bool]
