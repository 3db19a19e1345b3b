"""Generated from src/contracts/carry.ts, which explains each field."""

from typing import NotRequired, TypedDict


class LookOrder(TypedDict):
    paths: list[str]


FileRow = tuple[int, int, int, bool, bool, str, float]


class PackOrder(TypedDict):
    paths: list[str]
    whole: list[str]
    isAlone: NotRequired[bool]


class KeepOrder(TypedDict):
    replaced: list[str]
    removed: list[str]
