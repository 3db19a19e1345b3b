"""Generated from src/contracts/restore.ts, which explains each field."""

from typing import NotRequired, TypedDict


class FindOrder(TypedDict):
    to: NotRequired[str]
    hasDatabase: bool
    ownFiles: list[str]


class ChosenFiles(TypedDict):
    id: str
    at: int
    time: str
    site: str


class ChosenLog(TypedDict):
    id: str
    at: int
    time: str
    to: int | None
    bytes: float


class Passed(TypedDict):
    kind: str
    time: str
    why: str


class Folder(TypedDict):
    path: str
    kind: str
    volume: NotRequired[str]


class SentVolume(TypedDict):
    at: int
    bytes: float
    isStale: bool


class FoundAboutSettings(TypedDict):
    cluster: str
    node: str
    nodes: list[str]
    addresses: list[str]
    folders: list[Folder]
    engine: NotRequired[str]
    secondEngine: NotRequired[str]
    keepDays: float
    hasSiteDefaults: NotRequired[bool]


class FoundAbout(TypedDict):
    settings: FoundAboutSettings
    ownAddresses: list[str]
    debian: str
    architecture: str
    packages: list[str]
    emptied: dict[str, str]
    volumes: dict[str, SentVolume]
    count: float
    bytes: float


class Found(TypedDict):
    files: ChosenFiles
    database: ChosenLog | None
    secondDatabase: NotRequired[ChosenLog | None]
    passed: list[Passed]
    about: FoundAbout
    file: str | None
    ownFiles: dict[str, str]
    newest: list[str]


class InspectOrder(TypedDict):
    folders: list[Folder]
    engine: NotRequired[str]
    secondEngine: NotRequired[str]
    old: list[tuple[str, int]]
    places: list[str]


class Inspected(TypedDict):
    filled: list[str]
    databases: list[str]
    answering: list[str]
    free: float


class BeginOrder(TypedDict):
    files: ChosenFiles
    database: ChosenLog | None
    secondDatabase: NotRequired[ChosenLog | None]
    run: str
    machines: list[str]


class Progress(TypedDict):
    files: ChosenFiles
    database: ChosenLog | None
    secondDatabase: NotRequired[ChosenLog | None]
    run: str
    machines: list[str]
    done: list[str]


class SettingsOrder(TypedDict):
    keep: list[str]
    users: list[str]
    addresses: dict[str, str]
    bound: NotRequired[dict[str, str]]


class FilesOrder(TypedDict):
    isFirst: bool


class PackOrder(TypedDict):
    link: str


class ServerOrder(TypedDict):
    ofMachine: str
    addresses: dict[str, str]


class JobsOrder(TypedDict):
    ofMachine: str
    addresses: dict[str, str]
    ofRelais: str
    isFirst: bool


class Jobs(TypedDict):
    hasConditions: bool
    units: list[str]


class StartOrder(TypedDict):
    ofRelais: str
    pausesJobs: bool


class Started(TypedDict):
    failed: list[str]
    leftOut: list[str]
    paused: list[str]
