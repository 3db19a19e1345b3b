"""Generated from src/contracts/stack-state.ts, which explains each field."""

from typing import NotRequired, TypedDict


class Failing(TypedDict):
    count: int
    error: str


class Trouble(TypedDict):
    status: int
    cause: str
    detail: str


class StackState(TypedDict):
    missing: list[str]
    failing: dict[str, Failing]
    outside: NotRequired[dict[str, str]]
    isElsewhere: NotRequired[bool]
    trouble: NotRequired[Trouble | None]
    restarts: NotRequired[int]


StackStates = dict[str, StackState]
