"""Generated from src/contracts/metrics.ts, which explains each field."""

from typing import TypedDict


class Service(TypedDict):
    name: str
    address: str


class Page(TypedDict):
    service: str
    address: str
    site: str
    port: int
    url: str


class Settings(TypedDict):
    file: str
    services: list[Service]
    pages: list[Page]
    descriptions: dict[str, str]
    showCertificates: str
