"""Generated from src/contracts/ingress.ts, which explains each field."""

from typing import TypedDict


class Family(TypedDict):
    number: int
    address: str
    prefix: int
    own_end: str
    other_end: str
    doors: list[str]
    other: list[str]
    peers: list[str]
    public: list[str]
    other_public: list[str]


class Settings(TypedDict):
    number: int
    own: str
    private: str | None
    other: str
    port: int
    families: list[Family]
    ports: list[tuple[str, int]]
    name: str | None
    unit: str | None


class Report(TypedDict):
    runs: bool
    error: str
    nameAnswers: bool | None
