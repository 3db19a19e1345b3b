"""Generated from src/contracts/uploads.ts, which explains each field."""

from typing import NotRequired, TypedDict


ReplicatedFolder = TypedDict(
    "ReplicatedFolder",
    {
        "path": str,
        "service": str,
        "address": str,
        "except": list[str],
    },
)


class TroubleRename(TypedDict):
    bytes: str
    to: str


class Trouble(TypedDict):
    kind: str
    folders: list[str]
    user: NotRequired[str]
    keepsOwners: NotRequired[bool]
    peer: NotRequired[str]
    peers: NotRequired[list[str]]
    strangers: NotRequired[list[str]]
    passing: NotRequired[bool]
    why: NotRequired[str]
    count: NotRequired[float]
    items: NotRequired[float]
    names: NotRequired[list[str]]
    rename: NotRequired[TroubleRename]
    at: NotRequired[float]


class FolderState(TypedDict):
    folder: str
    user: str
    state: str
    items: float
    missing: float
    names: list[str]


class State(TypedDict):
    troubles: list[Trouble]
    folders: NotRequired[list[FolderState]]
    aside: NotRequired[list[str]]
