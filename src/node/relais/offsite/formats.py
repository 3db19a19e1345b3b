"""What the store has next to the data. A restore reads what any earlier version has written."""

from typing import NotRequired, TypedDict

from relais.contracts.offsite import Backup, Settings, Store


class Snapshot(TypedDict):
    """Its id, and its tags."""

    id: str
    # files, volume-NAME, base or log. A second database has its engine in the kind: base-mariadb, log-mariadb.
    kind: str
    site: str
    restores: int
    node: str
    # Seconds since 1970.
    at: int
    # It counts up whenever another node begins to send, so that no clock decides which snapshot is the newest.
    era: int
    # NODE/NAME of a base, and the earliest moment that its log brings back.
    base: NotRequired[str]
    since: int
    # The snapshots of its volumes, and the last ones in which emptied folders had files, joined by +.
    keeps: NotRequired[str]


class Position(TypedDict, total=False):
    """A place in the log of a database."""

    # MariaDB. The digest is that of the file's first event.
    file: str
    offset: int
    digest: str
    # PostgreSQL: the end of a base, or the record at which a recovery stops.
    timeline: int
    end: int
    madeAt: int
    lsn: str


class Chain(TypedDict):
    """A base with the log that follows it."""

    format: int
    engine: str
    node: str
    store: str
    about: Backup
    position: Position
    # The snapshot of each file of the base.
    parts: dict[str, str]
    # Those of the log.
    files: NotRequired[list[str]]


class SqliteCopy(TypedDict):
    copy: str
    # Size and time of the database, and of its journal.
    seen: list[list[int]]
    uid: int
    gid: int
    mode: int


class SentVolume(TypedDict):
    """The snapshot of a mirrored volume."""

    id: str
    at: int
    # The path that its files have there.
    real: str
    count: int
    bytes: int
    # While it is the same, nothing was written.
    mark: str
    # A later snapshot has failed.
    isStale: bool
    # See `read_owner` in clients/volume.py. The node that sends may know the account by another number.
    owner: NotRequired[dict[str, list[str]]]


class Places(TypedDict, total=False):
    # By their folders.
    volumes: dict[str, SentVolume]
    filled: list[str]
    # With the last snapshot in which each had files.
    emptied: dict[str, str]


class About(Places):
    """What the machine was like. Accounts and packages are in the snapshot's /etc, or here."""

    format: int
    settings: Settings
    store: Store
    debian: str
    architecture: str
    ownAddresses: NotRequired[list[str]]
    installedAt: list[int]
    packages: list[str]
    packagedJobs: NotRequired[list[str]]
    # The real path of each folder.
    places: NotRequired[dict[str, str]]
    owners: list[tuple[int, int]]
    sqlite: dict[str, SqliteCopy]
    count: int
    bytes: int
