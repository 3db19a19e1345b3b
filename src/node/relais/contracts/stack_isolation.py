"""Generated from src/contracts/stack-isolation.ts, which explains each field."""

from typing import Literal, NotRequired, TypedDict


class IsolationSettings(TypedDict):
    format: Literal[1]
    stacks: list[str]
    isolated: list[str]
    reaching: list[str]
    isReachedByNode: bool
    valkeys: dict[str, str]
    volumes: list[str]
    php: list[str]
    hidden: list[str]
    connections: dict[str, list[str]]
    exceptions: list[str]


class IsolationState(TypedDict):
    problems: list[str]
    refused: NotRequired[dict[str, list[int]]]
    waiting: NotRequired[list[str]]
    largest: NotRequired[str | None]
