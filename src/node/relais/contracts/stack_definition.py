"""Generated from src/contracts/stack-definition.ts, which explains each field."""

from typing import Literal, NotRequired, TypedDict


class Port(TypedDict):
    ip: str
    published: int
    target: int
    protocol: Literal["tcp", "udp"]


Mount = TypedDict(
    "Mount",
    {
        "kind": Literal["copied", "cache", "file", "node"],
        "from": str,
        "below": NotRequired[str],
        "to": str,
        "isReadOnly": bool,
        "isFilled": NotRequired[Literal[True]],
    },
)


class ContainerDefinition(TypedDict):
    name: str
    names: list[str]
    reference: str
    pin: str
    options: list[str]
    command: list[str]
    environment: dict[str, str]
    ports: list[Port]
    further: NotRequired[list[Port]]
    mounts: list[Mount]
    after: dict[str, Literal["started", "healthy", "completed"]]
    restarts: Literal["always", "after a failure"]
    writes: NotRequired[Literal[True]]


class Server(TypedDict):
    port: int
    names: list[str]
    inside: NotRequired[int]
    host: NotRequired[str]
    password: NotRequired[str]
    peer: NotRequired[Literal["postgres"]]


class Account(TypedDict):
    engine: Literal["postgresql", "mariadb"]
    user: str
    password: str
    database: str
    collation: NotRequired[str]
    inDocker: NotRequired[Literal["root"]]


class DatabaseSetUpScripts(TypedDict):
    name: str
    text: str


class DatabaseSetUp(TypedDict):
    options: dict[str, str]
    timeZone: NotRequired[str]
    extensions: list[str]
    scripts: list[DatabaseSetUpScripts]
    environment: dict[str, str]


class StackDefinition(TypedDict):
    format: Literal[1]
    addresses: list[str]
    site: NotRequired[str]
    overlap: NotRequired[Literal[True]]
    isTriedLive: NotRequired[Literal[True]]
    owner: NotRequired[int]
    keepsOwners: NotRequired[Literal[True]]
    volumeNumber: NotRequired[int]
    page: NotRequired[str]
    account: NotRequired[Account]
    database: NotRequired[DatabaseSetUp]
    servers: list[Server]
    files: dict[str, str]
    containers: list[ContainerDefinition]


SecondServers = dict[str, list[str]]
