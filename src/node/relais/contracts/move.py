"""Generated from src/contracts/move.ts, which explains each field."""

from typing import Literal, NotRequired, TypedDict


Step = Literal["check", "expect", "prepare", "admit", "hush", "release", "take", "start", "finish"]


Kind = Literal["gate", "exclusive", "data"]


class PlannedPart(TypedDict):
    name: str
    kind: Kind
    needs: list[str]
    commands: dict[str, list[str]]
    marks: NotRequired[list[str]]
    precedes: NotRequired[list[str]]


class Site(TypedDict):
    name: str
    path: str
    url: str
    needs: list[str]
    needsWith: dict[str, str]


class PausePlan(TypedDict):
    server: str
    hasOpenSite: bool
    mayRefuse: bool
    sites: list[Site]


class Plan(TypedDict):
    service: str
    parts: list[PlannedPart]
    gates: NotRequired[PausePlan | None]
    isSequential: NotRequired[bool]
