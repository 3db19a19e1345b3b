"""Sends each mirrored volume as a snapshot of its own kind. It counts only once a snapshot of the files names it.

See docs/decisions/backups.md
"""

import os
import stat
import time
from collections.abc import Collection
from contextlib import suppress
from typing import NamedTuple

from relais.clients.volume import read_owner, volume_snapshot
from relais.contracts.offsite import SentFolder
from relais.contracts.volume import State
from relais.offsite.disk import read_record
from relais.offsite.folders import excepted, mirrored_folders, walk
from relais.offsite.formats import About, SentVolume, Snapshot
from relais.offsite.programs import FAILURES, Refused, succeeds_soon
from relais.offsite.snapshots import back_up_changes
from relais.offsite.state import HOME, ROOT, SETTINGS
from relais.system.files import read_text
from relais.system.paths import VOLUMES

# A file system with coarse times might hide a write.
AGAIN_S = 3600
# The time of a file can reach the disk before its content does, above all with mmap(2).
RECENT_S = 120


class Sent(NamedTuple):
    # By their folders. One that has failed has its last good snapshot, if there is one.
    volumes: dict[str, SentVolume]
    failures: list[str]


def send_volumes(at: int, before: dict[str, SentVolume]) -> Sent:
    """A volume that fails does not keep the others, or the files, from being sent."""
    sent = Sent({}, [])
    for name in dict.fromkeys(map(name_of, mirrored_folders())):
        folders = [each for each in mirrored_folders() if name_of(each) == name]
        paths, mark = [each["path"] for each in folders], "".join(map(mark_of, folders))
        last = {path: before[path] for path in paths if path in before}
        is_same = all(
            each["mark"] == mark and 0 <= at - each["at"] < AGAIN_S and not each["isStale"] for each in last.values()
        )
        try:
            if mark and len(last) == len(paths) and is_same:
                sent.volumes.update(last)
            elif last or not all(map(is_new, folders)):
                sent.volumes.update(send_volume(folders, at, mark))
                refuse_absent([path for path in paths if path not in sent.volumes])
        except FAILURES as why:
            failed = [path for path in paths if path not in sent.volumes]
            sent.failures.append(f"{', '.join(failed)} is not backed up: {str(why).rstrip('.')}.")
            for path in last.keys() & failed:
                sent.volumes[path] = last[path].copy()
                sent.volumes[path]["isStale"] = True
    return sent


def refuse_absent(paths: list[str]) -> None:
    if paths:
        raise Refused("It is not on its volume yet. See why: relais status")


def send_volume(folders: list[SentFolder], at: int, mark: str) -> dict[str, SentVolume]:
    """The folders of a service share one snapshot. One that the volume lacks is left out."""
    name, state = name_of(folders[0]), state_of(folders[0])
    if state is not None and not state["record"]["isInUse"]:
        raise Refused(f"Its volume has no file system yet. See why: relais logs {name}")
    top = os.path.realpath(f"{HOME}/volumes/{name}")
    # A killed process may have left it.
    if os.path.ismount(top):
        succeeds_soon("umount", "--lazy", top)
    reals = {each["path"]: top + (each["path"] if "volume" in each else "") for each in folders}
    left_out = {
        each["path"]: excepted({"path": reals[each["path"]], "kind": "mirrored", "except": each.get("except", [])})
        for each in folders
    }
    with volume_snapshot(name, top):
        if not (reals := {path: real for path, real in reals.items() if os.path.isdir(real)}):
            return {}
        sizes = {path: prepare_files(real, left_out[path]) for path, real in reals.items()}
        owners = {path: read_owner(real) for path, real in reals.items()}
        words = ["--ignore-inode", *(f"--exclude={each}" for own in left_out.values() for each in own)]
        made = back_up_changes("all", {"kind": f"volume-{name}", "at": at}, *words, "--", *reals.values())
    sent: dict[str, SentVolume] = {
        path: {"id": made, "at": at, "real": reals[path], "count": count, "bytes": size, "mark": mark, "isStale": False}
        for path, (count, size) in sizes.items()
    }
    for path in filter(owners.get, owners):
        sent[path]["owner"] = owners[path]
    return sent


def prepare_files(top: str, left_out: list[str]) -> tuple[int, int]:
    """Returns their number and size. A recent one gets another time, so that restic reads it again in the next run."""
    count = size = 0
    now = time.time_ns()
    for path, found in walk(top, left_out):
        if stat.S_ISREG(found.st_mode):
            count, size = count + 1, size + found.st_size
            if abs(now - found.st_mtime_ns) < RECENT_S * 10**9:
                with suppress(PermissionError):
                    os.utime(path, ns=(found.st_atime_ns, found.st_mtime_ns + 1 + now // 1000 % 10**6))
    return count, size


# ---- What the watcher of a volume reports ----
def name_of(folder: SentFolder) -> str:
    return folder.get("volume") or os.path.basename(folder["path"])


def state_of(folder: SentFolder) -> State | None:
    state: State | None = read_record(f"{ROOT}{VOLUMES}/{name_of(folder)}/state")
    return state


def is_current(state: State | None) -> bool:
    if state is None or not state["isComplete"]:
        return False
    return state["role"] == "Primary" or state["connection"] == "Connected"


def is_new(folder: SentFolder) -> bool:
    """It has no file system, and no files wait for one. So there is nothing to back up."""
    state, path = state_of(folder), folder["path"]
    is_unused = state is not None and not state["record"]["isInUse"] and not state["arbiterError"]
    return is_unused and not (os.path.isdir(path) and os.listdir(path))


def mark_of(folder: SentFolder) -> str:
    """Changes with each write. Empty if it is unknown whether the volume has changed."""
    state = state_of(folder)
    if state is None or not is_current(state) or "written" not in state:
        return ""
    boot = read_text("/proc/sys/kernel/random/boot_id").strip()
    return repr((SETTINGS["node"], boot, state["written"], state["record"]["isInUse"], folder.get("except")))


def marks_of_volumes() -> str:
    return "".join(map(mark_of, mirrored_folders()))


def has_unused_volume() -> bool:
    return any(state is None or not state["record"]["isInUse"] for state in map(state_of, mirrored_folders()))


def refuse_old_volumes() -> None:
    for folder in mirrored_folders():
        if not is_current(state_of(folder)) and not is_new(folder):
            raise Refused(f"This node may lack the newest data of {folder['path']}.")


# ---- For a restore ----
def refuse_lost_volumes(about: About, everything: Collection[Snapshot]) -> None:
    for path, volume in about.get("volumes", {}).items():
        if all(each["id"][:8] != volume["id"][:8] for each in everything):
            raise Refused(f"The snapshot of {path} that belongs to it is not there.", "Take another moment.")
