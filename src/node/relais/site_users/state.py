"""The settings of an apply, and how far this node has followed them."""

import json
from dataclasses import asdict, dataclass, field
from pathlib import Path

from relais.contracts.site_users import Settings, Site
from relais.site_users.machine import update_file
from relais.system.files import read_json

SETTINGS = Path("/etc/relais/site-users.json")
STATE = Path("/var/lib/relais/site-users/state.json")
# These two are for the plan: the folders that were given to a user, and a mark that nothing is left to do.
FOLDERS, FINISHED = STATE.with_name("folders"), STATE.with_name("finished")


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
        update_file(STATE, json.dumps(asdict(self), indent=2))
        update_file(FOLDERS, "".join(f"{folder}\n" for folder in sorted(self.owners)))


def read_state() -> State:
    return State(**read_json(STATE, {}))


def parse_settings(text: str) -> Settings:
    settings: Settings = json.loads(text) if text else {"sites": [], "logins": [], "hidden": []}
    return settings


def add_once(accounts: list[str], account: str) -> None:
    if account not in accounts:
        accounts.append(account)
