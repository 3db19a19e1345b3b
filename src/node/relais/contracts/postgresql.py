"""Generated from src/contracts/postgresql.ts, which explains each field."""

from typing import Any, Literal, NotRequired, TypedDict


class SettingsArbiter(TypedDict):
    address: NotRequired[str]
    port: int


class Settings(TypedDict):
    cluster: str
    node: str
    nodes: dict[str, str]
    arbiter: SettingsArbiter
    keys: str
    addresses: list[str]
    shared: dict[str, Any]
    suffix: NotRequired[str]


class Lock(TypedDict):
    pid: int
    account: str
    database: str
    isIdle: bool
    ageS: float
    table: str
    waiting: float
    waitedS: float
    holdsUpRows: bool


ServerReportConnectionsUsers = TypedDict(
    "ServerReportConnectionsUsers",
    {
        "account": str,
        "database": str,
        "from": str,
        "count": float,
        "idle": float,
        "oldest": list[int],
    },
)


class ServerReportConnections(TypedDict):
    allowed: NotRequired[float]
    refusesAdmin: NotRequired[bool]
    users: list[ServerReportConnectionsUsers]


class ServerReportArchive(TypedDict):
    waiting: float
    gap: bool


class ServerReport(TypedDict):
    state: str
    since: NotRequired[float]
    replayed: NotRequired[str | None]
    serving: NotRequired[bool]
    paused: bool
    complete: NotRequired[list[str]]
    arbiter: Literal["reached", "empty", "stopped", "away"]
    free: float
    blocked: NotRequired[str]
    refuses: NotRequired[str]
    readOnly: list[str]
    needs: list[str]
    lacks: list[str]
    locks: NotRequired[list[Lock]]
    connections: NotRequired[ServerReportConnections]
    killedForMemory: NotRequired[float]
    archive: ServerReportArchive
