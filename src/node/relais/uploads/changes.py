"""Notes changes and deletions that were not copied as they should be, and lets Syncthing catch up on them."""

import glob
import os
import re
import stat
import time
from datetime import datetime
from typing import Any

from relais.clients.syncthing import Syncthing
from relais.system import paths
from relais.system.output import log
from relais.system.process import attempt, start
from relais.uploads import copies
from relais.uploads.copies import MANY, PERIOD_S, Copy
from relais.uploads.errors import find_outdated
from relais.uploads.watch_record import FolderNotes, WatchRecord

CONFLICT = re.compile(r"\.sync-conflict-\d{8}-\d{6}-")

# Syncthing's answer to /rest/db/status.
FolderStatus = dict[str, Any]


def note_changes(record: WatchRecord) -> None:
    """Updates the record with what Syncthing saw since the last look."""
    now = time.time()
    record.setdefault("folders", {})
    for copy in copies.list_copies():
        try:
            note_copy(copy, record, now)
        except (OSError, KeyError, ValueError) as error:
            log(f"{copy.user}: {error}")


def note_copy(copy: Copy, record: WatchRecord, now: float) -> None:
    syncthing = copies.connect(copy.user)
    system = syncthing.ask("GET", "system/status")
    started = system["startTime"]
    started_at = datetime.fromisoformat(started).timestamp()
    last = record.setdefault("events", {}).get(copy.user)
    since = last["id"] if last and last["started"] == started else 0
    events = syncthing.ask("GET", "events/disk", since=since, timeout=0) or []
    record["events"][copy.user] = {"started": started, "id": events[-1]["id"] if events else since}
    has_lost_events = bool(events) and events[0]["id"] > since + 1
    others = {device: name for device, name in copy.devices.items() if device != system["myID"]}
    for folder in copy.folders:
        notes = record["folders"].setdefault(folder, {})
        # A file that was written here before a power cut may have come from another node since.
        newest = {each["data"]["path"]: each for each in events if each["data"]["folder"] == folder}
        changed = {path: each["type"] for path, each in newest.items() if each["data"]["action"] != "deleted"}
        note_conflicts(notes, folder, list(changed), now, has_lost_events=has_lost_events)
        local = [path for path, kind in changed.items() if kind == "LocalChangeDetected"]
        note_writer(notes, copy.user, folder, local, started_at, now)
        status: FolderStatus = syncthing.ask("GET", "db/status", folder=folder)
        notes["lacking"] = {name: copies.list_lacking(syncthing, folder, device) for device, name in others.items()}
        note_deletions(notes, status, now)
        # Syncthing scans nothing while it waits for a download from a lost node.
        if notes["held"] and not status.get("state", "").startswith("sync") and (late := find_late(syncthing, folder)):
            note_late(notes, late, now)
        wake(copy.user, folder, status)
        if status.get("errors") and not status.get("error"):
            clear_outdated_errors(syncthing, folder)
        # Syncthing misses what is written during its first scan, while it does not watch all of the folder yet.
        # It would find that after an hour.
        if now - started_at > PERIOD_S and status.get("state") == "idle" and notes.get("lookedAgain") != started:
            notes["lookedAgain"] = started
            syncthing.begin_scan(folder, [], wait_s=1)


def note_conflicts(notes: FolderNotes, folder: str, changed: list[str], now: float, *, has_lost_events: bool) -> None:
    """Syncthing keeps only its last 1000 events."""
    conflicts = {*notes.get("conflicts", []), *filter(CONFLICT.search, changed)}
    if has_lost_events or now - notes.get("walked", 0) > 3600:
        found = (f"{top}/{name}" for top, _, names in os.walk(folder) for name in names if CONFLICT.search(name))
        conflicts, notes["walked"] = {os.path.relpath(path, folder) for path in found}, now
    notes["conflicts"] = sorted(path for path in conflicts if os.path.lexists(os.path.join(folder, path)))


# ---- A program that writes where no visitors are ----


def note_writer(notes: FolderNotes, user: str, folder: str, local: list[str], started_at: float, now: float) -> None:
    has_visitors = copies.has_visitors(folder)
    if has_visitors:
        notes["heldAt"] = now
        notes.pop("written", None)
    # On a busy node Syncthing finds the last uploads some time after the address has left.
    since = max(started_at, max(notes.get("heldAt", 0), copies.left_at(folder)) + 2 * PERIOD_S)
    written = [path for path in local if is_new(folder, path, since, read_restore_times(user))]
    if written and has_visitors is False and notes.get("held") is False:
        notes["written"] = {"at": now, "names": written[-1:]}
    notes["held"] = has_visitors


def read_restore_times(user: str) -> tuple[float, float]:
    """Returns from when to when `relais files restore` last brought files back here: see deleted_files.py."""
    file = f"{copies.STATES}/{user}/restored"
    try:
        with open(file) as note:
            return int(note.read()), os.path.getmtime(file) + 1
    except (OSError, ValueError):
        return 0, 0


def is_new(folder: str, path: str, since: float, restore: tuple[float, float]) -> bool:
    """Returns False for what Syncthing's first scan finds, and for what relais itself brings to a site, or restores."""
    site, _, inner = f"{folder}/{path}".partition("/live/")
    if site.startswith("/srv/relais/") and glob.glob(f"{glob.escape(site)}/brought/*/{glob.escape(inner)}"):
        return False
    try:
        found = os.lstat(os.path.join(folder, path))
    except OSError:
        return False
    # A folder also changes with each file that Syncthing brings into it.
    changed = 0 if stat.S_ISDIR(found.st_mode) else found.st_ctime
    return not CONFLICT.search(path) and changed > since and not restore[0] <= changed <= restore[1]


# ---- Deletions ----


def note_deletions(notes: FolderNotes, status: FolderStatus, now: float) -> None:
    """Notes many files that are gone within ten minutes: a script or a person may have meant less.

    Syncthing counts a renamed file as deleted, too, so the number of files must also have fallen.
    """
    deleted, files = status["globalDeleted"], status["globalFiles"]
    # An earlier version of this program did not note the number of files.
    counts = [each for each in notes.get("counts", []) if now - each[0] < 600 and len(each) == 3]
    counts.append([now, deleted, files])
    gone = max(min(deleted - deleted_then, files_then - files) for _, deleted_then, files_then in counts)
    if gone >= MANY and gone >= files / 10:
        before = notes.get("deleted")
        # The last look before any of them was deleted.
        least = min(count for _, count, _ in counts)
        began = max(at for at, count, _ in counts if count == least)
        notes["deleted"] = {"at": before["at"] if before and now - before["at"] < 600 else began, "count": gone}
    notes["counts"] = counts


# ---- What Syncthing has missed ----


def find_late(syncthing: Syncthing, folder: str) -> list[str]:
    """Returns the files that visitors wrote a look ago, and that Syncthing did not know. They are sent at once."""
    end = time.time() - PERIOD_S
    hidden = ["(", "-name", ".st*", "-o", "-name", ".syncthing.*", ")", "-prune", "-o"]
    recent = ["-type", "f", "-newerct", f"@{end - 4 * PERIOD_S}", "!", "-newerct", f"@{end}", "-printf", "%T@ %P\\0"]
    # With timeout(1), the names that were found in time still count.
    found = attempt("timeout", "20", "find", folder, *hidden, *recent).stdout
    files = [each.split(" ", 1) for each in os.fsdecode(found).split("\0") if each][:MANY]
    unknown = [name for changed, name in files if not is_known(syncthing, folder, name, float(changed))]
    if not unknown:
        return []
    syncthing.begin_scan(folder, unknown, wait_s=20)
    # What is unknown even then is left out on purpose, such as a database.
    return [name for name in unknown if is_known(syncthing, folder, name, 0)]


def is_known(syncthing: Syncthing, folder: str, name: str, changed: float) -> bool:
    try:
        local = syncthing.ask("GET", "db/file", folder=folder, file=name)["local"]
        known_at = datetime.fromisoformat(re.sub(r"\.\d+", "", local["modified"])).timestamp()
        return not local.get("ignored") and known_at >= int(changed)
    except (OSError, KeyError, TypeError, ValueError):
        return False


def note_late(notes: FolderNotes, late: list[str], now: float) -> None:
    """Once is not much: Syncthing may just have started, or a folder been new. The second time, it will go on."""
    again = "late" in notes and now - notes["late"]["at"] < 3600
    notes["late"] = {"at": now, "count": len(late), "names": late[:3], "again": again}


def wake(user: str, folder: str, status: FolderStatus) -> None:
    """A disk that was mounted late is examined at a start of the unit, and not copied before."""
    if "marker" in (status.get("error") or "") and copies.identify_marker(folder):
        start("runuser", "-u", user, "--", f"{paths.PROGRAMS}/files", "guard").wait()
        if copies.identify_marker(folder):
            start("systemctl", "try-restart", "--no-block", f"relais-files@{user}.service").wait()


def clear_outdated_errors(syncthing: Syncthing, folder: str) -> None:
    if parents := find_outdated(folder, copies.list_errors(syncthing, folder)):
        syncthing.begin_scan(folder, [] if "" in parents else parents, wait_s=1)
