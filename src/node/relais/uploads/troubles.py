"""Finds what is wrong with the copies of one user. src/subjects/uploads/findings.ts has the words for each kind."""

import glob
import os
import socket
import stat
import time
from collections.abc import Iterator
from urllib.parse import urlsplit
from xml.etree import ElementTree

from relais.clients.syncthing import Syncthing
from relais.contracts.uploads import FolderState, Trouble
from relais.system.process import succeeds
from relais.uploads import copies
from relais.uploads.copies import CONFIGURATIONS, DAY_S, MANY, STATES, Copy
from relais.uploads.errors import sort_errors
from relais.uploads.watch_record import FolderNotes, WatchRecord


def look_at_copy(copy: Copy, record: WatchRecord) -> tuple[list[Trouble], list[FolderState]]:
    user, folders, devices = copy
    syncthing = copies.connect(user)
    try:
        own = syncthing.ask("GET", "system/status")["myID"]
    except OSError as error:
        return [{"kind": "stopped", "user": user, "folders": folders, "why": str(error)}], []
    connections, members = syncthing.ask("GET", "system/connections")["connections"], copies.list_members()
    others = {device: name for device, name in devices.items() if device != own}
    away = [
        name
        for device, name in others.items()
        if not connections.get(device, {}).get("connected") or (members and name not in members)
    ]
    connected = {device: name for device, name in others.items() if name not in away}
    troubles: list[Trouble] = [] if own in devices else [{"kind": "new-key", "user": user, "folders": folders}]
    troubles += report_unconnected(syncthing, copy, away, members)
    states = []
    for folder in folders:
        notes = record.get("folders", {}).get(folder, {})
        state, found = look_at_folder(syncthing, user, folder, away)
        states.append(state)
        troubles += [*found, *report_lacking(syncthing, state, connected, notes), *report_notes(folder, notes)]
    troubles += [*report_power_cut(user, folders, away), *report_databases(user, away)]
    if os.path.exists(f"{CONFIGURATIONS}/{user}.owners"):
        for each in troubles:
            each["keepsOwners"] = True
    return troubles, states


# ---- The other nodes ----


def report_unconnected(syncthing: Syncthing, copy: Copy, away: list[str], members: list[str]) -> Iterator[Trouble]:
    strangers = [each.get("address", "") for each in (syncthing.ask("GET", "cluster/pending/devices") or {}).values()]
    for name in away:
        why = why_unreachable(copy.user, name) if name in members else ""
        found: Trouble = {"kind": "unconnected", "user": copy.user, "folders": copy.folders, "peer": name, "why": why}
        if strangers:
            found["strangers"] = strangers
        yield found


def why_unreachable(user: str, peer: str) -> str:
    """Returns '' if it can be reached. Syncthing keeps a connection for minutes after a firewall has closed it."""
    reason = ""
    for address in ElementTree.parse(f"{CONFIGURATIONS}/{user}.xml").findall(f"device[@name='{peer}']/address"):
        url = urlsplit(address.text or "")
        try:
            socket.create_connection((url.hostname, url.port or 0), 1.5).close()
            return ""
        except OSError as error:
            reason = (error.strerror or str(error)).lower()
    return reason


def report_lacking(
    syncthing: Syncthing, state: FolderState, connected: dict[str, str], notes: FolderNotes
) -> Iterator[Trouble]:
    user, folder = state["user"], state["folder"]
    for device, name in connected.items():
        completion = syncthing.ask("GET", "db/completion", folder=folder, device=device)
        lacks = completion["needItems"] + completion["needDeletes"]
        if not lacks or not is_stuck(syncthing, folder, device, notes.get("lacking", {}).get(name)):
            continue
        if reason := why_unreachable(user, name):
            yield {"kind": "unconnected", "user": user, "folders": [folder], "peer": name, "why": reason}
        else:
            yield {"kind": "incomplete", "folders": [folder], "peer": name, "count": lacks, "items": state["items"]}


def is_stuck(syncthing: Syncthing, folder: str, device: str, before: object) -> bool:
    """While visitors upload, some file is always on its way. It counts if it was missing at the last look, too."""
    names = copies.list_lacking(syncthing, folder, device)
    return isinstance(before, list) and bool(before) and (len(names) >= MANY or not set(names).isdisjoint(before))


# ---- One folder ----


def look_at_folder(syncthing: Syncthing, user: str, folder: str, away: list[str]) -> tuple[FolderState, list[Trouble]]:
    status = syncthing.ask("GET", "db/status", folder=folder)
    need, names = status["needTotalItems"], []
    if need:
        missing = syncthing.ask("GET", "db/need", folder=folder, perpage=20)
        names = [each["name"] for part in ("progress", "queued", "rest") for each in missing.get(part) or []]
    state: FolderState = {
        "folder": folder,
        "user": user,
        "state": status["state"],
        "items": status["globalTotalItems"],
        "missing": need,
        "names": names,
    }
    troubles: list[Trouble] = []
    if status.get("error"):
        troubles.append({"kind": "folder-error", "folders": [folder], "why": status["error"]})
    if errors := copies.list_errors(syncthing, folder):
        troubles += sort_errors(folder, user, errors, max(status["errors"], status.get("pullErrors", 0)))
    if status.get("watchError"):
        troubles.append({"kind": "unwatched", "folders": [folder], "why": status["watchError"]})
    if need and away:
        troubles.append({"kind": "missing", "folders": [folder], "peers": away, "count": need, "names": names[:3]})
    return state, troubles


def report_notes(folder: str, notes: FolderNotes) -> Iterator[Trouble]:
    """Yields what changes.py has noted."""
    if conflicts := [path for path in notes.get("conflicts", []) if os.path.lexists(os.path.join(folder, path))]:
        yield {"kind": "conflicts", "folders": [folder], "count": len(conflicts), "names": conflicts[:3]}
    deleted, late, written = notes.get("deleted"), notes.get("late"), notes.get("written")
    if deleted and time.time() - deleted["at"] < DAY_S:
        yield {"kind": "deleted", "folders": [folder], "at": deleted["at"], "count": deleted["count"]}
    if late and late.get("again") and time.time() - late["at"] < 3600:
        yield {"kind": "late", "folders": [folder], "count": late["count"], "names": late["names"]}
    # Visitors may have come since the last look.
    if written and time.time() - written["at"] < DAY_S and not copies.has_visitors(folder):
        yield {"kind": "written-here", "folders": [folder], "at": written["at"], "names": written["names"]}


# ---- The notes of other programs ----


def report_power_cut(user: str, folders: list[str], away: list[str]) -> Iterator[Trouble]:
    """Files that wait for a comparison with another node's, and files that are not written to the disk at once."""
    records = copies.read_note(f"{STATES}/{user}/examined.json")
    for folder in folders:
        record = records.get(folder, {})
        names = record.get("held", [])
        if names or record.get("holds_all"):
            count = len(names)
            yield {"kind": "held", "user": user, "folders": [folder], "peers": away, "count": count, "names": names[:3]}
    if records and not succeeds("systemctl", "is-active", "--quiet", f"relais-files-flush@{user}"):
        yield {"kind": "unflushed", "user": user, "folders": folders}


def report_databases(user: str, away: list[str]) -> Iterator[Trouble]:
    """SQLite entries that only one node has, and databases without a new snapshot: see sqlite/."""
    for file in sorted(glob.glob(f"{STATES}/{user}/databases/*/entries/*.sql")):
        path, count = count_entries(file)
        if count:
            peer = file.split("/")[-3]
            yield {"kind": "rows-kept", "user": user, "folders": [path], "peer": peer, "count": count, "names": [file]}
    for path, entry in sorted(copies.read_note(f"{STATES}/{user}/databases.json").items()):
        behind, failing = entry.get("behind"), entry.get("failing")
        if behind and behind["node"] in away:
            yield {"kind": "rows-away", "folders": [path], "peer": behind["node"], "at": behind["at"]}
        if failing:
            since, why = failing["since"], failing.get("why", "")
            yield {"kind": "no-snapshot", "user": user, "folders": [path], "at": since, "why": why}


def count_entries(file: str) -> tuple[str, int]:
    """A list of entries begins with the path of its database. The owner of the folders may write anything there."""
    if not stat.S_ISREG(os.lstat(file).st_mode):
        return "", 0
    with open(file, errors="replace") as lines:
        path = lines.readline()[3:].rstrip("\n")
        return path, sum(line.startswith(("INSERT INTO ", "UPDATE ")) for line in lines)
