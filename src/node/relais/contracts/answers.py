"""Generated from src/contracts/answers.ts, which explains each field."""

from typing import NotRequired, TypedDict


class Valkey(TypedDict):
    title: str
    host: str
    port: int
    ports: dict[str, int]
    passwords: str


class Service(TypedDict):
    queue: int
    addresses: list[str]
    sessions: NotRequired[str]
    valkeys: list[Valkey]


class Settings(TypedDict):
    own: str
    nodes: list[str]
    lossMs: int
    services: list[Service]
