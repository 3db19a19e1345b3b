"""What the timer remembers from one look to the next. All times are seconds since 1970."""

from typing import Literal, TypedDict

RECORD = "/var/lib/relais/files.json"


class Deleted(TypedDict):
    at: float
    count: int


class Late(TypedDict):
    at: float
    count: int
    names: list[str]
    again: bool


class Written(TypedDict):
    at: float
    names: list[str]


class FolderNotes(TypedDict, total=False):
    conflicts: list[str]
    # When all of the folder was last searched for conflict copies.
    walked: float
    # Whether this node had the visitors at the last look, and when it last had them.
    held: bool | None
    heldAt: float
    # Something wrote here while the visitors were on another node.
    written: Written
    # The first names that each other node lacked.
    lacking: dict[str, list[str]]
    # For each look of the last ten minutes: its time, and Syncthing's numbers of deleted names and of files.
    counts: list[list[float]]
    deleted: Deleted
    late: Late
    # The start of the Syncthing that has scanned the folder a second time.
    lookedAgain: str


class LastEvent(TypedDict):
    """Syncthing numbers its events from its start on."""

    started: str
    id: int


class WatchRecord(TypedDict, total=False):
    looks: int
    folders: dict[str, FolderNotes]
    # By user.
    events: dict[str, LastEvent]
    # These two have an entry for each trouble: see alerts.py.
    since: dict[str, float]
    told: dict[str, Literal["seen", "told"]]
