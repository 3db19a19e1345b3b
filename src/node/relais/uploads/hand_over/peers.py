"""Asks the Syncthing of one user about the other nodes."""

import os
import re
import time
from collections.abc import Iterable
from contextlib import suppress
from datetime import datetime
from typing import Any, NamedTuple

from relais.clients.syncthing import SNAPSHOTS, Syncthing
from relais.system import paths
from relais.system.process import attempt
from relais.system.waiting import wait_until
from relais.uploads.hand_over.owners import Owned

# For more names, the whole folder is scanned.
MOST_NAMES = 300
# Their names by their device ids.
Peers = dict[str, str]


class Lack(NamedTuple):
    files: int
    size: int

    def is_little(self) -> bool:
        """While visitors write, something is always on its way. The hand-over itself can wait for this much."""
        return self.files <= 100 and self.size < 20e6


def are_lost(nodes: Iterable[str]) -> bool:
    """Syncthing counts a node without power as connected for minutes."""
    with suppress(OSError):
        members = set(attempt("crm_node", "--partition", limit_s=2).text.split())
        return bool(members) and members.isdisjoint(nodes)
    return False


class Copier:
    def __init__(self, owned: Owned, scanned_at: dict[str, float] | None = None) -> None:
        self.owned, self.folders, self.limit_s = owned, (*owned.folders, SNAPSHOTS), 30
        # When a folder was looked at before in this move: visitors do not wait for the same files twice.
        self.scanned_at = {} if scanned_at is None else scanned_at

    def ask(self, method: str, path: str, **query: str | list[str]) -> Any:
        """Returns None without an answer."""
        with suppress(OSError, ValueError):
            syncthing = Syncthing(paths.syncthing_socket(self.owned.user), self.limit_s)
            return syncthing.ask(method, path, None, **query) or {}
        return None

    def list_peers(self, target: str = "") -> Peers:
        """Those that are connected. Only the target, if that is among them."""
        connections = (self.ask("GET", "system/connections") or {}).get("connections") or {}
        names = {each["deviceID"]: each["name"] for each in self.ask("GET", "config/devices") or []}
        connected = {key: name for key, name in names.items() if name and connections.get(key, {}).get("connected")}
        return {key: name for key, name in connected.items() if name == target} or connected

    def scan(self, folder: str, names: list[str]) -> bool:
        return self.ask("POST", "db/scan", folder=folder, sub=names if len(names) <= MOST_NAMES else []) is not None

    def scan_changed(self, folder: str) -> None:
        """Syncthing may not have been told of what changed since its last full scan. All else would take it long."""
        now, names = time.time(), []
        since = self.scanned_at[folder] - 2 if folder in self.scanned_at else self.read_last_scan(folder) - 60
        # Where the clock was set back, nothing would be new.
        if folder != SNAPSHOTS and 0 < since < now:
            find = ("find", folder, "-type", "f", "-newerct", f"@{since}", "-printf", "%P\\0")
            found = map(os.fsdecode, attempt(*self.owned.as_user(*find)).stdout.split(b"\0")[:-1])
            if not (names := [name for name in found if not re.search(r"^\.st|(?:^|/)\.syncthing\.", name)]):
                return
        if self.scan(folder, names):
            self.scanned_at[folder] = now

    def read_last_scan(self, folder: str) -> float:
        with suppress(KeyError, ValueError, OverflowError):
            return datetime.fromisoformat((self.ask("GET", "stats/folder") or {})[folder]["lastScan"]).timestamp()
        return 0

    def find_lacks(self, peers: Peers, folders: Iterable[str]) -> dict[str, Lack]:
        lacks: dict[str, Lack] = {}
        for device, node, folder in ((*peer, folder) for folder in folders for peer in peers.items()):
            state = self.ask("GET", "db/completion", folder=folder, device=device)
            if state and (files := state["needItems"] + state["needDeletes"]):
                before = lacks.get(node, Lack(0, 0))
                lacks[node] = Lack(before.files + files, before.size + state["needBytes"])
        return lacks

    def await_snapshots(self, limit_s: float) -> bool:
        peers = self.list_peers()
        self.scan(SNAPSHOTS, [])
        return wait_until(lambda: not self.find_lacks(peers, [SNAPSHOTS]), limit_s, 0.05)
