"""Generated from src/contracts/site-users.ts, which explains each field."""

from typing import NotRequired, TypedDict


class Site(TypedDict):
    name: str
    user: str
    pool: str
    workers: int
    memoryMb: int
    written: list[str]
    closed: list[str]
    served: NotRequired[list[str]]


class Login(TypedDict):
    engine: str
    database: str
    user: str
    connections: int


class Settings(TypedDict):
    sites: list[Site]
    logins: list[Login]
    hidden: list[str]
