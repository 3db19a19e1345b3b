"""The folders that Syncthing copies on this node."""

from relais.contracts.uploads import ReplicatedFolder
from relais.system.files import Path, read_json

FOLDERS = "/etc/relais/files/folders.json"


def list_replicated(file: Path | None = None) -> list[ReplicatedFolder]:
    """A node without file replication has none."""
    folders: list[ReplicatedFolder] = read_json(file or FOLDERS, [])
    return folders


def find_replicated(path: str) -> ReplicatedFolder | None:
    return next((each for each in list_replicated() if each["path"] == path), None)
