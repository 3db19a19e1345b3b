"""The copies of all users on this node, as /usr/local/lib/relais/files finds them."""

import glob
import os
import sys
from collections.abc import Iterator
from typing import Any, NamedTuple
from xml.etree import ElementTree

from relais.clients.replicated_folders import find_replicated
from relais.clients.syncthing import Syncthing
from relais.system import pacemaker, paths
from relais.system.addresses import find_present
from relais.system.files import Path, read_json
from relais.system.process import attempt

CONFIGURATIONS = "/etc/relais/files"
# Has a folder for each user.
STATES = "/var/lib/relais-files"
# From one look to the next: relais-files-watch.timer.
PERIOD_S = 30
DAY_S = 86400
MANY = 100


class Copy(NamedTuple):
    """What relais has configured for one user."""

    user: str
    folders: list[str]
    # The names of all nodes, by their ids.
    devices: dict[str, str]


def list_copies() -> Iterator[Copy]:
    for file in sorted(glob.glob(f"{CONFIGURATIONS}/*.xml")):
        root = ElementTree.parse(file).getroot()
        yield Copy(
            user=os.path.basename(file).removesuffix(".xml"),
            folders=[each.attrib["id"] for each in root.findall("folder") if each.get("id") == each.get("path")],
            devices={each.attrib["id"]: each.get("name", "") for each in root.findall("device")},
        )


def read_note(path: Path) -> Any:
    """Returns the JSON of a file. One that is missing or damaged is empty."""
    try:
        return read_json(path, {})
    except (OSError, ValueError):
        return {}


def identify_marker(folder: str) -> str:
    """Returns its inode and time of birth, or ''. A copy of it, as on a disk that was restored, has others."""
    return attempt("stat", "-c", "%i %W", f"{folder}/.stfolder").text.strip()


# ---- Syncthing ----


def connect(user: str) -> Syncthing:
    """An admin waits for `state`, and nobody for the timer."""
    limit_s = 20 if sys.argv[1:] == ["watch"] else 3 * int(os.environ.get("RELAIS_SLOWNESS", "1"))
    return Syncthing(paths.syncthing_socket(user), limit_s)


def list_lacking(syncthing: Syncthing, folder: str, device: str) -> list[str]:
    """Returns the first names that another node has not fetched yet."""
    answer = syncthing.ask("GET", "db/remoteneed", folder=folder, device=device, perpage=MANY)
    return [each["name"] for each in answer.get("files") or []]


def list_errors(syncthing: Syncthing, folder: str) -> list[dict[str, str]]:
    return syncthing.ask("GET", "folder/errors", folder=folder, perpage=MANY).get("errors") or []


# ---- The cluster ----


def list_members() -> list[str]:
    """Returns none where the cluster does not run. Syncthing itself notices a dead node only after five minutes."""
    try:
        return pacemaker.list_members()
    except OSError:
        return []


def has_visitors(folder: str) -> bool | None:
    """Returns None if the address of the folder's service is not known."""
    try:
        return bool(find_present([found["address"]])) if (found := find_replicated(folder)) else None
    except OSError:
        return None


def left_at(folder: str) -> float:
    """Returns when its address last left this node, or 0. Visitors may come and go between two looks."""
    try:
        return os.path.getmtime(paths.address_left(found["address"])) if (found := find_replicated(folder)) else 0
    except OSError:
        return 0
