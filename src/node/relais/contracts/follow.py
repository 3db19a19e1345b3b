"""Generated from src/contracts/follow.ts, which explains each field."""

from typing import Literal, TypedDict


class SettingsJobsKinds(TypedDict):
    files: str
    job: str
    condition: str


class SettingsJobs(TypedDict):
    program: str
    programText: str
    dropInText: str
    kinds: list[SettingsJobsKinds]


class Settings(TypedDict):
    node: str
    nodes: dict[str, str]
    port: int
    address: str
    ownPackages: str
    modules: str
    heldPackages: str
    keptPackages: str
    heldUnits: str
    manual: str
    jobs: SettingsJobs


class Left(TypedDict):
    why: Literal["conflict", "manual", "pages", "failed", "homes"]
    keys: list[str]
    detail: str
