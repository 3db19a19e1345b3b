"""Asks Syncthing through its REST API (https://docs.syncthing.net/dev/rest.html)."""

import http.client
import json
import socket
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from itertools import count
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import urlencode

# The id of the folder with the snapshots of SQLite databases.
SNAPSHOTS = "relais-databases"
# All other types are links (bep.proto).
_KINDS = {"FILE_INFO_TYPE_FILE": "file", "FILE_INFO_TYPE_DIRECTORY": "folder"}
# Syncthing allocates a whole page before it fills it.
_PAGE = 10_000


class Indexed(NamedTuple):
    """A name in the index."""

    # `file`, `folder` or `link`
    kind: str
    size: int
    # Seconds since 1970.
    modified_at: float


@dataclass(frozen=True)
class Announced:
    """The newest state of a name that any node has announced."""

    # `file`, `folder`, `link` or `deleted`
    kind: str
    size: int
    # Seconds since 1970: of the last change, or of the deletion.
    modified_at: float
    # The first 7 letters of a node's id → the second at which that node last announced a change of it.
    changed_by: dict[str, int]


class Syncthing:
    """One running Syncthing. Each method raises OSError if it does not answer, or answers with an error."""

    def __init__(self, api_socket: str | Path, timeout_s: float | None = None) -> None:
        self._socket, self._timeout_s = api_socket, timeout_s

    def ask(self, method: str, path: str, text: str | None = None, **query: str | int | list[str]) -> Any:
        """Returns the JSON of the answer. A scan takes as long as its folder needs, so the default is no timeout."""
        connection = http.client.HTTPConnection("localhost")
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.settimeout(self._timeout_s)
        try:
            connection.sock.connect(str(self._socket))
            url = f"/rest/{path}?{urlencode(query, doseq=True, errors='surrogateescape')}"
            connection.request(method, url, text, headers={"X-API-Key": "relais"})
            answer = connection.getresponse()
            body = answer.read()
        except http.client.HTTPException as error:
            raise OSError(repr(error)) from error
        finally:
            connection.close()
        if answer.status == http.HTTPStatus.OK:
            return json.loads(body or b"null")
        # A folder that does not run gives 404, too.
        if body.startswith(b"No such object in the index"):
            return None
        raise OSError(body.decode(errors="replace").strip())

    def scan(self, folder: str) -> None:
        """Reads the ignore file again, and returns when the index has all changes of the folder."""
        self.ask("POST", "db/scan", folder=folder)

    def begin_scan(self, folder: str, names: list[str], wait_s: float) -> None:
        """Without names, it scans the whole folder. Syncthing continues a scan that takes longer."""
        with suppress(TimeoutError):
            Syncthing(self._socket, wait_s).ask("POST", "db/scan", folder=folder, sub=names)

    def list_all(self, folder: str) -> dict[str, Indexed]:
        """Returns the newest state of all names that are neither deleted nor ignored."""
        entries = {}
        waiting = [("", self.ask("GET", "db/browse", folder=folder) or [])]
        while waiting:
            parent, children = waiting.pop()
            for child in children:
                name, kind = parent + child["name"], _KINDS.get(child["type"], "link")
                entries[name] = Indexed(kind, child["size"], _seconds(child["modTime"]))
                waiting.append((f"{name}/", child.get("children", [])))
        return entries

    def list_needed(self, folder: str) -> Iterator[str]:
        """Yields the names of which another node has a newer state."""
        for page in count(1):
            answer = self.ask("GET", "db/need", folder=folder, page=page, perpage=_PAGE)
            names = [each["name"] for part in ("progress", "queued", "rest") for each in answer[part] or []]
            yield from names
            if len(names) < _PAGE:
                return

    def forgotten_change(self, folder: str, name: str, own_id: str) -> Indexed | None:
        """Returns this node's entry, if other nodes know a later change by this very node."""
        answer = self.ask("GET", "db/file", folder=folder, file=name)
        if answer is None or not answer["local"]["name"] or answer["local"]["invalid"] or answer["local"]["deleted"]:
            return None
        local = answer["local"]
        if _changed_by(answer["global"]).get(own_id[:7], 0) <= _changed_by(local).get(own_id[:7], 0):
            return None
        return Indexed(_KINDS.get(local["type"], "link"), local["size"], _seconds(local["modified"]))

    def start_fetching(self, folders: set[str]) -> None:
        """Ends send-only. An id with slashes does not fit into the path of a request, so all folders are sent."""
        configured = self.ask("GET", "config/folders")
        changed = [{**each, "type": "sendreceive"} if each["id"] in folders else each for each in configured]
        if changed != configured:
            self.ask("PUT", "config/folders", json.dumps(changed))

    def announced(self, folder: str, name: str) -> Announced | None:
        """Returns None if no node offers or has deleted the name."""
        found = (self.ask("GET", "db/file", folder=folder, file=name) or {}).get("global", {})
        # A deletion without a version is that of a node that has lost the file, and wants it back.
        if not found.get("name") or found["invalid"] or not found["version"]:
            return None
        return Announced(
            kind="deleted" if found["deleted"] else _KINDS.get(found["type"], "link"),
            size=found["size"],
            modified_at=_seconds(found["modified"]),
            changed_by=_changed_by(found),
        )


def _seconds(moment: str) -> float:
    return datetime.fromisoformat(moment).timestamp()


def _changed_by(entry: dict[str, list[str]]) -> dict[str, int]:
    return {node: int(at) for node, _, at in (each.partition(":") for each in entry["version"] or [])}
