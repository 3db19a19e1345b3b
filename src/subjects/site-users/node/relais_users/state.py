"""The settings of an apply, and how far this node has followed them."""

import json
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import NotRequired, TypedDict

from relais_users.machine import read_text, write_text

SETTINGS = Path("/etc/relais/site-users.json")
STATE = Path("/var/lib/relais/site-users/state.json")
# These two are for the plan: the folders that were given to a user, and a mark that nothing is left to do.
FOLDERS, FINISHED = STATE.with_name("folders"), STATE.with_name("finished")


class Site(TypedDict):
    """See src/subjects/site-users/settings.ts."""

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


@dataclass
class State:
    """An account is noted before it gets something, and forgotten after it has lost it. So a run may end anywhere."""

    sites: dict[str, Site] = field(default_factory=dict)
    # Site → the account of its PHP. It stays when the site loses its user.
    runs_as: dict[str, str] = field(default_factory=dict)
    # Folder → the accounts that may have files there.
    owners: dict[str, list[str]] = field(default_factory=dict)
    # "ENGINE DATABASE" → the accounts that may have rights there.
    grantees: dict[str, list[str]] = field(default_factory=dict)
    # Folder → its ACL before relais changed it, in hexadecimal digits.
    former_acls: dict[str, str] = field(default_factory=dict)

    def save(self) -> None:
        write_text(STATE, json.dumps(asdict(self), indent=2))
        write_text(FOLDERS, "".join(f"{folder}\n" for folder in sorted(self.owners)))


def read_state() -> State:
    return State(**json.loads(read_text(STATE) or "{}"))


def parse_settings(text: str) -> Settings:
    settings: Settings = json.loads(text) if text else {"sites": [], "logins": [], "hidden": []}
    return settings


def add_once(accounts: list[str], account: str) -> None:
    if account not in accounts:
        accounts.append(account)
