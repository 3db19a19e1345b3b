"""Generated from src/contracts/look-back.ts, which explains each field."""

from typing import Literal, NotRequired, TypedDict


class MachineRecordBusiest(TypedDict):
    unit: str
    percent: int


class MachineRecord(TypedDict):
    minute: int
    kind: Literal["machine"]
    load: float
    processors: int
    totalMb: int
    availableMb: int
    waitedPercent: dict[str, float]
    busiest: list[MachineRecordBusiest]
    troubles: list[str]


class Path(TypedDict):
    site: str
    path: str
    requests: int
    failed: int
    totalMs: int
    longestMs: int
    beganS: int


class VisitorsRecordFigures(TypedDict):
    requests: int
    errors: int
    refused: int
    abandoned: int
    late: int
    p90Ms: int


class VisitorsRecordTroubles(TypedDict):
    site: str
    kind: Literal["files", "pages", "forms"]
    what: Literal["errors", "waits"]
    failed: int
    requests: int
    seconds: int
    status: int
    path: str
    isRare: NotRequired[bool]


class VisitorsRecordQueuesQueueWorkers(TypedDict):
    all: int
    script: str
    inScript: int
    longestS: int


class VisitorsRecordQueuesQueue(TypedDict):
    name: str
    waiting: int
    answersPerS: float
    workers: VisitorsRecordQueuesQueueWorkers | None


class VisitorsRecordQueues(TypedDict):
    queue: VisitorsRecordQueuesQueue
    recent: VisitorsRecordFigures | None


class VisitorsRecord(TypedDict):
    minute: int
    kind: Literal["visitors"]
    fromS: int
    figures: VisitorsRecordFigures
    paths: list[Path]
    troubles: list[VisitorsRecordTroubles]
    queues: list[VisitorsRecordQueues]
    lacksConnections: bool


class Statement(TypedDict):
    database: str
    text: str
    seconds: int
    waitsForLock: bool


class DatabaseRecordLocks(TypedDict):
    pid: int
    account: str
    database: str
    isIdle: bool
    ageS: float
    table: str
    waiting: float
    waitedS: float
    holdsUpRows: bool


class DatabaseRecord(TypedDict):
    minute: int
    kind: Literal["database"]
    engine: Literal["mariadb", "postgresql"]
    locks: list[DatabaseRecordLocks]
    statements: list[Statement]
