"""Generated from src/contracts/provider.ts, which explains each field."""

from typing import NotRequired, TypedDict


class Address(TypedDict):
    ip: str
    provider: str


class Settings(TypedDict):
    here: str
    nodes: dict[str, list[str]]
    addresses: list[Address]
    fencing: NotRequired[str]


Login = dict[str, str]


class Answer(TypedDict):
    ip: str
    at: float
    holder: NotRequired[str]
    error: NotRequired[str]
    refused: NotRequired[str]
