"""Generated from src/contracts/valkey.ts, which explains each field."""

from typing import Literal, NotRequired, TypedDict


class Settings(TypedDict):
    own: str
    address: str
    ports: dict[str, int]


class StackSettings(TypedDict):
    own: str
    address: str
    ports: dict[str, int]
    host: str
    port: int
    account: NotRequired[str]


class StateMemory(TypedDict):
    usedBytes: int
    maxBytes: float
    policy: str


class State(TypedDict):
    role: Literal["writes", "copy", "stopped"]
    copied: NotRequired[bool]
    keys: NotRequired[float]
    disk: NotRequired[bool]
    why: NotRequired[str]
    server: NotRequired[Literal["valkey", "redis"]]
    log: NotRequired[str]
    otherPassword: NotRequired[list[str]]
    hasPassword: NotRequired[bool]
    memory: NotRequired[StateMemory]


StackStates = dict[str, State]
