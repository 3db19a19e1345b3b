"""Generated from src/contracts/jobs.ts, which explains each field."""

from typing import TypedDict


class Job(TypedDict):
    name: str
    repeats: bool
    calendar: str


class Service(TypedDict):
    name: str
    address: str
    readyAttribute: str
    jobs: list[Job]


class Settings(TypedDict):
    nodes: list[str]
    services: list[Service]
