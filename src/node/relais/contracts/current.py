"""Generated from src/contracts/current.ts, which explains each field."""

from typing import NotRequired, TypedDict


class SettingsArbiter(TypedDict):
    address: str
    port: int


class Settings(TypedDict):
    node: str
    nodes: list[str]
    addresses: list[str]
    withoutWebServer: list[str]
    keys: str
    arbiter: SettingsArbiter | None
    hasFiles: bool
    hasSessions: bool
    hasValkey: bool
    hasStackValkeys: bool
    servicesWithJobs: list[str]


class RecordJson(TypedDict):
    number: float
    current: list[str]
    isStored: bool


class State(TypedDict):
    record: RecordJson
    error: str
    lacks: list[str]
    behind: NotRequired[list[str]]
