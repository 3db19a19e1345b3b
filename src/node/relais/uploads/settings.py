"""Reads what relais has configured for one user on this node, in /etc/relais/files."""

import os
import re
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

from relais.clients.replicated_folders import list_replicated
from relais.clients.syncthing import SNAPSHOTS
from relais.system import paths
from relais.system.addresses import is_local

_OF_SYNCTHING = {".stfolder", ".stignore", ".stversions"}
# A folder that exists for a moment. An index is sent in order, so it is complete when it has this name.
SCANNED = ".relais-scanned"


@dataclass(frozen=True)
class Folder:
    """A folder that Syncthing copies."""

    id: str
    path: Path
    # The address of its service.
    address: str | None
    # Matches the names that `except:` leaves out.
    excepted: re.Pattern[str] | None

    @property
    def has_snapshots(self) -> bool:
        """Snapshots are on the disk before they get their names, and can be made again."""
        return self.id == SNAPSHOTS

    @property
    def marker(self) -> Path:
        """Syncthing stops copying a folder without it: the disk may not be mounted."""
        return self.path / ".stfolder"

    def has_visitors(self) -> bool:
        """Returns whether this node has the service's address. In a move, the folder has to be here, too."""
        mark = paths.files_elsewhere(self.path)
        return self.address is not None and is_local(self.address) and not os.path.exists(mark)

    def only_copy_until(self) -> float | None:
        """In seconds since 1970. A node with visitors keeps what they see."""
        if self.has_visitors() or not self.is_copied(SCANNED):
            return None
        try:
            return os.stat(paths.only_copy_until(self.path)).st_mtime
        except FileNotFoundError:
            return None

    def is_copied(self, name: str) -> bool:
        """Returns False for Syncthing's own files and for `except:`. The name is relative to the folder."""
        if name.partition("/")[0] in _OF_SYNCTHING or name.rpartition("/")[2].startswith(".syncthing."):
            return False
        return self.excepted is None or not self.excepted.fullmatch(name)


@dataclass(frozen=True)
class Settings:
    """The copies of one user."""

    configuration: Path
    # The user's key, Syncthing's index, and the records of these programs.
    state: Path
    api_socket: Path
    folders: tuple[Folder, ...]
    # The ids of all nodes, this one included.
    devices: tuple[str, ...]


def read_settings(configuration: Path, state: Path) -> Settings:
    """Reads Syncthing's configuration, and folders.json next to it."""
    root = ElementTree.parse(configuration).getroot()
    listed = list_replicated(configuration.with_name("folders.json"))
    addresses = {each["path"]: each["address"] for each in listed}
    exceptions = {each["path"]: each["except"] for each in listed}
    folders = tuple(
        Folder(
            id=each.attrib["id"],
            path=Path(each.attrib["path"]),
            address=addresses.get(each.attrib["path"]),
            excepted=_compile(exceptions.get(each.attrib["path"], [])),
        )
        for each in root.findall("folder")
    )
    devices = tuple(each.attrib["id"] for each in root.findall("device"))
    return Settings(configuration, state, Path(root.findtext("gui/address", "")), folders, devices)


def _compile(patterns: list[str]) -> re.Pattern[str] | None:
    wildcards = {"**": ".*", "*": "[^/]*", "?": "[^/]"}
    alternatives = [
        ("" if pattern.startswith("/") else "(?:.*/)?")
        + "".join(wildcards.get(part, re.escape(part)) for part in re.split(r"(\*\*|\*|\?)", pattern.lstrip("/")))
        for pattern in patterns
    ]
    return re.compile(f"(?:{'|'.join(alternatives)})(?:/.*)?", re.DOTALL) if alternatives else None
