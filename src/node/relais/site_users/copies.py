"""A folder is replicated by the Syncthing of its owner. So its snapshots and deleted files go to a new owner, too."""

import json
import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from relais.clients.syncthing import SNAPSHOTS, Syncthing
from relais.site_users.machine import acting_as, as_user, call, is_active, update_file
from relais.system.files import read_json, touch
from relais.system.paths import only_copy_until, syncthing_socket
from relais.system.process import PIPE, Failed, start

STATES = Path("/var/lib/relais-files")
SNAPSHOTS_UNIT = "relais-hand-over.service"


def refuse_if_behind(folder: str, former: str) -> None:
    """The new owner would not know which files a power cut has damaged."""
    record = _read(former, "examined.json").get(folder, {})
    if record.get("held") or record.get("suspects"):
        raise Failed(f"{folder} has files that were not compared with another node's yet. See: relais status")


@contextmanager
def stopped(users: set[str]) -> Iterator[None]:
    """The apply or the rollback starts Syncthing again, with its new folders."""
    units = [f"{name}@{user}.service" for user in sorted(users) for name in ("relais-files", "relais-files-flush")]
    running = [unit for unit in (*units, SNAPSHOTS_UNIT) if users and is_active(unit)]
    owners = {folder: os.stat(folder).st_uid for user in users for folder in _list_sent(user)}
    try:
        if running:
            call("systemctl", "stop", *running)
        yield
        # The new index will not know what visitors delete until then. The spare must not bring it back.
        for folder in (each for each, owner in owners.items() if os.stat(each).st_uid != owner):
            touch(only_copy_until(folder))
    finally:
        if SNAPSHOTS_UNIT in running:
            call("systemctl", "start", SNAPSHOTS_UNIT)


def _list_sent(user: str) -> list[str]:
    """Returns the folders of which each other node is connected, and needs nothing. Without an answer, none."""
    syncthing, sent = Syncthing(syncthing_socket(user), 10), []
    with suppress(OSError, KeyError):
        own = syncthing.ask("GET", "system/status")["myID"]
        for folder in syncthing.ask("GET", "config/folders"):
            peers = [each["deviceID"] for each in folder["devices"] if each["deviceID"] != own]
            states = [syncthing.ask("GET", "db/completion", folder=folder["id"], device=peer) for peer in peers]
            is_sent = all(each["remoteState"] == "valid" and each["needItems"] == 0 for each in states)
            if is_sent and folder["id"] != SNAPSHOTS and os.path.isdir(folder["path"]):
                sent.append(folder["path"])
    return sent


def hand_over(folder: str, former: str, user: str) -> None:
    if not (STATES / former).is_dir():
        return
    call("install", "-d", "-m", "700", "-o", user, "-g", user, str(STATES / user))
    # See `key_of` in sqlite/home.py.
    key = f"{folder}/".replace("/", "%2F")[:150]
    for pattern in (f"databases/*/{key}*", f"history/{key}*", f"versions{folder}"):
        _move(pattern, former, user)
    known = _read(former, "databases.json")
    moved = {path: entry for path, entry in known.items() if path.startswith(f"{folder}/")}
    _write(user, "databases.json", _read(user, "databases.json") | moved)
    _write(former, "databases.json", {path: entry for path, entry in known.items() if path not in moved})
    _write(former, "markers.json", {path: at for path, at in _read(former, "markers.json").items() if path != folder})
    # As after a lost index, no file counts as deleted.
    if record := _read(former, "examined.json").get(folder):
        record |= {"held": [], "holds_all": True, "is_learning": True, "is_behind": True}
        _write(user, "examined.json", _read(user, "examined.json") | {folder: record})


def _move(pattern: str, former: str, user: str) -> None:
    """Each side works with its own rights. Nothing is deleted before its copy is on the disk."""
    source, target = STATES / former, str(STATES / user)
    with acting_as(former):
        names = [str(path.relative_to(source)) for path in sorted(source.glob(pattern))]
    if not names:
        return
    pack = [*as_user(former), "tar", "--format=posix", "-C", str(source), "-c", "--", *names]
    with start(*pack, stdout=PIPE) as packing:
        unpack_code = start(*as_user(user), "tar", "-C", target, "-xp", stdin=packing.stdout).wait()
    if packing.returncode != 0 or unpack_code != 0:
        raise Failed(f"{source}/{pattern} could not be copied to {target}. Is the disk full?")
    call("sync", "-f", target)
    call(*as_user(former), "rm", "-rf", "--", *(str(source / name) for name in names))


def _read(user: str, name: str) -> dict[str, Any]:
    with acting_as(user):
        return dict(read_json(STATES / user / name, {}))


def _write(user: str, name: str, value: dict[str, Any]) -> None:
    with acting_as(user):
        update_file(STATES / user / name, json.dumps(value, ensure_ascii=False))
