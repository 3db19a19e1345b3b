"""Finds out whether another node has this node's files, sessions, Valkey's data and record of jobs.

The node that has the data is asked. The other one may not have heard of them yet.
"""

import glob
import json
import os
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import TypedDict

from relais.contracts import sessions, valkey
from relais.contracts.current import Settings
from relais.system import paths
from relais.system.process import run

SESSIONS = Path(paths.SESSIONS, "state")
FILES = "/var/lib/relais-files"
# Each changes with some of the data, and is read in steps of so many nanoseconds. Valkey's log also grows when idle.
WITNESSES = {
    f"{FILES}/*/index-*/*.log": 1,
    "/var/lib/php/sessions": 1,
    "/var/lib/relais/sessions/removed": 1,
    "/var/lib/relais/jobs": 1,
    "/var/lib/valkey/appendonlydir/*": 60 * 10**9,
    "/var/lib/redis/appendonlydir/*": 60 * 10**9,
}
# While visitors write, some files and sessions are always on their way.
LITTLE = 100
# A member that lacks a file for so long is no longer current. It is looked at this often, while data change.
LAG_S, LAG_LOOK_S = 60, 15


class Holdings(TypedDict):
    """What a node reports about itself while it catches up."""

    # The kinds of data that it knows to be missing.
    waits: list[str]
    valkeys: dict[str, str] | None
    jobs: dict[str, list[int]]


def read_change_times() -> dict[str, int]:
    times: dict[str, int] = {}
    for pattern, step_ns in WITNESSES.items():
        with suppress(OSError):
            times |= {path: os.stat(path).st_mtime_ns // step_ns for path in glob.glob(pattern)}
    return times


class Copies:
    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        # For each other node, the files that it lacked at the look before.
        self.missing: dict[str, set[tuple[str, ...]]] = {}
        # For each other node: what it lacks, and since when.
        self.lacks_since: dict[str, dict[tuple[str, ...], float]] = {}
        self.lag_seen_at, self.has_news = 0.0, False

    def find_lagging(self, nodes: list[str], *, has_new_data: bool) -> frozenset[str]:
        now = time.monotonic()
        self.has_news |= has_new_data
        self.lacks_since = {node: self.lacks_since.get(node, {}) for node in nodes}
        # An index does not change while its Syncthing is down.
        is_down = not all(os.path.exists(paths.syncthing_socket(user)) for user in self.list_users())
        if now > self.lag_seen_at + LAG_LOOK_S and (self.has_news or is_down or any(self.lacks_since.values())):
            self.lag_seen_at, self.has_news = now, False
            for node, before in self.lacks_since.items():
                self.lacks_since[node] = {each: before.get(each, now) for each in self.list_lacks(node)}
        limit = self.lag_seen_at - LAG_S
        return frozenset(node for node, lacks in self.lacks_since.items() if any(at <= limit for at in lacks.values()))

    def list_lacks(self, node: str) -> set[tuple[str, ...]]:
        lacks: set[tuple[str, ...]] = set() if self.has_sent_sessions(node) else {("sessions",)}
        try:
            files = {each for user in self.list_users() for each in list_missing(user, node)}
        except (OSError, KeyError):
            return {*lacks, ("files",)}
        return lacks | (files if len(files) < LITTLE else {("files",)})

    def describe(self, sources: list[str]) -> Holdings:
        waits = []
        if any(os.path.exists(f"{FILES}/{user}/behind") for user in self.list_users()):
            waits.append("files")
        # Each node deletes its own sessions that have ended elsewhere.
        if not all(map(self.has_sent_sessions, sources)):
            waits.append("sessions")
        return {"waits": waits, "valkeys": self.read_valkeys(), "jobs": self.read_jobs()}

    def find_missing(self, node: str, theirs: Holdings) -> list[str]:
        """Returns the kinds of data of which that node lacks some."""
        own, other = self.read_valkeys(), theirs["valkeys"] or {}
        has = {
            "files": self.has_sent_files(node),
            "sessions": self.has_sent_sessions(node),
            "Valkey": own is not None and all(is_linked(own[name], other.get(name)) for name in own),
            "jobs": all(theirs["jobs"].get(name, [0, 0]) >= count for name, count in self.read_jobs().items()),
        }
        return [kind for kind, is_there in has.items() if not is_there or kind in theirs["waits"]]

    def list_users(self) -> list[str]:
        return [Path(path).stem for path in glob.glob("/etc/relais/files/*.xml")] if self.settings["hasFiles"] else []

    def has_sent_files(self, node: str) -> bool:
        """Returns whether all has arrived that was missing at the look before."""
        before = self.missing.pop(node, None)
        try:
            now = {each for user in self.list_users() for each in list_missing(user, node)}
        except (OSError, KeyError):
            return False
        if len(now) < LITTLE:
            self.missing[node] = now
        return before is not None and len(now) < LITTLE and not before & now

    def has_sent_sessions(self, node: str) -> bool:
        if not self.settings["hasSessions"]:
            return True
        try:
            link: sessions.Link = json.loads(SESSIONS.read_text())[node]
        except (OSError, ValueError, KeyError):
            return False
        return link["why"] == "" and link["waiting"] < LITTLE

    def read_valkeys(self) -> dict[str, str] | None:
        """Returns `copied` or the role of each server, and None without an answer."""
        states: valkey.StackStates = {}
        try:
            if self.settings["hasValkey"]:
                states[""] = json.loads(run(f"{paths.PROGRAMS}/valkey", "state", limit_s=3))
            if self.settings["hasStackValkeys"]:
                states |= json.loads(run(f"{paths.PROGRAMS}/valkey", "stacks", "state", limit_s=3))
        except (OSError, ValueError):
            return None
        return {name: "copied" if state.get("copied") else state["role"] for name, state in states.items()}

    def read_jobs(self) -> dict[str, list[int]]:
        """Returns turn and number of the record of each service: see jobs/record.py."""
        counts = {}
        for service in self.settings["servicesWithJobs"]:
            with suppress(OSError, ValueError):
                counts[service] = [int(word) for word in Path("/var/lib/relais/jobs", service).read_text().split()[:2]]
        return counts


def is_linked(own: str, theirs: str | None) -> bool:
    """A server follows another one only if that has the better data: valkey/roles.py."""
    return (own, theirs) in {("writes", "copied"), ("copied", "writes"), ("copied", "copied")}


def list_missing(user: str, node: str) -> Iterator[tuple[str, ...]]:
    """Raises OSError if that is not known. After a boot, it is send-only while it holds files back."""
    # Only clusters with replicated folders need it.
    from relais.clients.syncthing import Syncthing

    syncthing = Syncthing(Path(paths.syncthing_socket(user)), timeout_s=3)
    devices = {each["name"]: each["deviceID"] for each in syncthing.ask("GET", "config/devices")}
    is_connected = syncthing.ask("GET", "system/connections")["connections"][devices[node]]["connected"]
    for folder in syncthing.ask("GET", "config/folders"):
        if not is_connected or folder["type"] == "sendonly":
            raise OSError("the folders are not compared yet")
        answer = syncthing.ask("GET", "db/remoteneed", folder=folder["id"], device=devices[node], perpage=LITTLE)
        for each in answer["files"] or []:
            # A folder with files that are not replicated is never deleted.
            if not (each["deleted"] and "DIRECTORY" in each["type"]):
                yield folder["id"], each["name"], each["modified"]
