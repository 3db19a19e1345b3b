"""Generated from src/contracts/setup.ts, which explains each field."""

from typing import NotRequired, TypedDict


class Settings(TypedDict):
    ofMachine: str
    mayDiffer: list[str]
    skipped: list[str]
    origin: str
    program: NotRequired[str]


class Machine(TypedDict):
    debian: str
    firewall: str


class Origin(TypedDict):
    machine: list[str]
    image: list[str]
    preinstalled: list[str]
    bound: list[str]


class Etc(TypedDict):
    installed: list[str]
    chosen: list[str]
    versions: NotRequired[dict[str, str]]
    own: dict[str, str]
    changedAt: NotRequired[dict[str, int]]
    packaged: list[str]
    origin: NotRequired[Origin]
    adapted: NotRequired[dict[str, str]]
    record: NotRequired[str]


class FolderSummary(TypedDict):
    folders: dict[str, str | None]
    programs: NotRequired[dict[str, dict[str, str]]]


class FolderDetails(TypedDict):
    folders: dict[str, str | None]
    files: dict[str, dict[str, str]]
    acls: NotRequired[dict[str, str]]
    skipped: list[str]
