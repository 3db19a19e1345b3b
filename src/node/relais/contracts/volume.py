"""Generated from src/contracts/volume.ts, which explains each field."""

from typing import Literal, NotRequired, TypedDict


BoundFolder = TypedDict(
    "BoundFolder",
    {
        "path": str,
        "except": list[str],
        "isCopied": NotRequired[Literal[True]],
    },
)


class SettingsTunnel(TypedDict):
    end: int
    ends: list[str]
    other: str
    port: int


class SettingsArbiter(TypedDict):
    address: str
    port: int


class Settings(TypedDict):
    node: str
    peer: str
    folder: str
    address: str
    folders: NotRequired[list[BoundFolder]]
    moreAddresses: NotRequired[list[str]]
    hasWebServer: NotRequired[bool]
    homesExcept: NotRequired[list[str]]
    number: int
    tunnel: SettingsTunnel
    keys: str
    arbiter: SettingsArbiter
    lossMs: int


class RecordJson(TypedDict):
    number: float
    complete: list[str]
    size: float
    isInUse: bool
    recovered: float


class State(TypedDict):
    record: RecordJson
    isComplete: bool
    role: str
    connection: str
    disk: str
    peerDisk: str
    size: float
    free: float | None
    outOfSync: float
    written: NotRequired[float]
    isHolding: bool
    arbiterError: str
    error: str
