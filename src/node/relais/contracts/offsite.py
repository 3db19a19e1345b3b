"""Generated from src/contracts/offsite.ts, which explains each field."""

from typing import Literal, NotRequired, TypedDict


class ArbiterStore(TypedDict):
    name: str
    host: str
    port: int
    kind: Literal["arbiter"]
    user: str
    cluster: str


class SftpStore(TypedDict):
    name: str
    host: str
    port: int
    kind: Literal["sftp"]
    user: str
    path: str


class S3Store(TypedDict):
    name: str
    host: str
    port: int
    kind: Literal["s3"]
    url: str


Store = ArbiterStore | SftpStore | S3Store


SentFolder = TypedDict(
    "SentFolder",
    {
        "path": str,
        "kind": Literal["copied", "also", "if there", "mirrored"],
        "volume": NotRequired[str],
        "except": NotRequired[list[str]],
        "filledBy": NotRequired[str],
    },
)


class Settings(TypedDict):
    cluster: str
    node: str
    nodes: list[str]
    addresses: list[str]
    servicesWithFiles: list[str]
    folders: list[SentFolder]
    volumeOfHomes: NotRequired[str]
    keepDays: int
    hasSiteDefaults: NotRequired[Literal[True]]
    engine: NotRequired[str]
    secondEngine: NotRequired[str]
    backupsFolder: NotRequired[str]


class Sent(TypedDict):
    at: float
    count: NotRequired[float]


class RestoreTest(TypedDict):
    at: float
    seconds: float
    why: NotRequired[str]
    rows: NotRequired[int]
    missing: NotRequired[int]
    tables: NotRequired[list[str]]
    files: NotRequired[int]


class Trouble(TypedDict):
    since: float
    why: str


class Room(TypedDict):
    free: float
    used: NotRequired[float]


State = TypedDict(
    "State",
    {
        "beganAt": NotRequired[float],
        "role": NotRequired[Literal["sends", "waits"]],
        "files": NotRequired[Sent],
        "log": NotRequired[Sent],
        "log-mariadb": NotRequired[Sent],
        "log-postgresql": NotRequired[Sent],
        "troubles": dict[str, Trouble],
        "room": NotRequired[Room | None],
        "test": NotRequired[RestoreTest],
    },
)


Span = TypedDict(
    "Span",
    {
        "from": float,
        "to": float,
        "fromText": str,
        "toText": str,
    },
)


MomentsFiles = TypedDict(
    "MomentsFiles",
    {
        "from": float,
        "to": float,
        "fromText": str,
        "toText": str,
        "count": float,
    },
)


class Moments(TypedDict):
    store: str
    database: list[Span] | None
    stored: list[Span] | None
    secondDatabase: NotRequired[list[Span]]
    secondStored: NotRequired[list[Span]]
    files: MomentsFiles | None


class Backup(TypedDict):
    name: str
    at: int
    isGood: bool
    seconds: NotRequired[int]
    bytes: NotRequired[float]
    dataBytes: NotRequired[float]
    engine: NotRequired[str]


class Moment(TypedDict):
    at: int
    time: str
    statement: NotRequired[str]
    statements: NotRequired[int]
    base: Backup
    of: str
