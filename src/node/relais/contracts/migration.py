"""Generated from src/contracts/migration.ts, which explains each field."""

from typing import Literal, NotRequired, TypedDict


class Job(TypedDict):
    words: list[str]
    address: NotRequired[str]
    data_folders: NotRequired[list[str]]
    is_staged: NotRequired[bool]
    folder: NotRequired[str]
    user: NotRequired[str]
    group: NotRequired[str]
    groups: NotRequired[list[str]]
    state_folders: NotRequired[list[str]]


class SqliteCopies(TypedDict):
    name: str
    databases: list[str]


class SqliteBackup(TypedDict):
    node: str
    name: str
    databases: list[str]


class MigrationRun(TypedDict):
    state: Literal["begun", "done", "failed"]
    version: str
    node: str
    backups: dict[str, str]
    firstBackups: NotRequired[dict[str, str]]
    sqlite: NotRequired[SqliteBackup]
    firstSqlite: NotRequired[SqliteBackup]


class MigrationRecord(TypedDict):
    format: Literal[1]
    serial: int
    done: list[str]
    last: NotRequired[MigrationRun]
