"""Ends the Syncthing of folders that are on a volume now. The apply may be cut off or undone after their move."""

import glob
import os
import re
import time
from collections.abc import Collection

from relais.system.files import read_text, remove, sync_path
from relais.system.paths import syncthing_socket
from relais.system.process import succeeds

CONFIGURATIONS, STATES = "/etc/relais/files", "/var/lib/relais-files"


def read_folders() -> dict[str, set[str]]:
    """For each user."""
    names = glob.glob("*.xml", root_dir=CONFIGURATIONS)
    return {name[:-4]: {*re.findall(r'<folder id="(/[^"]+)"', read_text(f"{CONFIGURATIONS}/{name}"))} for name in names}


def list_users(path: str) -> list[str]:
    return [user for user, folders in read_folders().items() if path in folders]


def end(user: str) -> None:
    """Has to be repeated, until the unit has stopped. A node with its configuration would count as behind."""
    state = f"{STATES}/{user}"
    if os.path.exists(configuration := f"{CONFIGURATIONS}/{user}.xml"):
        succeeds("systemctl", "disable", "--now", "--no-block", f"relais-files@{user}.service")
        succeeds("systemctl", "try-restart", "--no-block", "relais-hand-over.service")
        remove(configuration)
    # Should a folder ever return to Syncthing, these snapshots of SQLite must not replace its databases.
    elif os.path.exists(f"{state}/cert.pem") and not os.path.exists(syncthing_socket(user)):
        os.rename(state, f"{state}.before-volume-{time.strftime('%Y%m%d-%H%M%S')}")
        sync_path(STATES)


def end_for(paths: Collection[str]) -> None:
    """A user with other folders keeps the unit. Without its marker, a folder is not copied."""
    configured = read_folders()
    for user, folders in configured.items():
        if folders <= {*paths}:
            end(user)
    for user in {*glob.glob("*", root_dir=STATES)} - {*configured}:
        if "." not in user and any(f'"{path}"' in read_text(f"{STATES}/{user}/markers.json") for path in paths):
            end(user)
