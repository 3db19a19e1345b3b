"""Generated from src/contracts/leave.ts, which explains each field."""

from typing import NotRequired, TypedDict


class Text(TypedDict):
    path: str
    content: str
    mode: int


class Moved(TypedDict):
    path: str
    source: str


class Link(TypedDict):
    path: str
    target: str


class Gone(TypedDict):
    pattern: str
    target: NotRequired[str]


class Files(TypedDict):
    texts: list[Text]
    copies: list[Moved]
    folders: list[Moved]
    links: list[Link]
    gone: list[Gone]
