"""
Notices that this node's disk went back in time, as by a restored snapshot: see docs/decisions/postgresql.md.

While the WAL changes, the node raises a number: first on its disk, then in etcd. So the number on the disk is never
the lower one, unless the disk has lost what it had confirmed.
"""

import base64
import contextlib
import fcntl
import json
import os
import syslog
import time
from collections.abc import Callable
from typing import Any, Protocol

from relais_postgresql.files import write_text

GENERATION = "/var/lib/postgresql/relais-generation"
# Has the position of a primary that went back. database-copy deletes it.
WENT_BACK = "/var/lib/postgresql/relais-went-back"
LOCK = "/run/relais-generation.lock"
PAUSE_S = 5
# In the key `sync`, where no node has every acknowledged write. Without any name, Patroni would promote any node.
NOBODY = "(nobody)"
# The position of data that could not be read. `relais recover` prefers any other node, and these data are kept.
UNKNOWN = (0, 0)

# The keys of the cluster by name, as etcd's gateway has them.
Keys = dict[str, dict[str, str]]
# Returns timeline and last commit of a data folder.
ReadPosition = Callable[[str], tuple[int, int]]


class Store(Protocol):
    """Each call raises OSError where etcd does not answer."""

    own: str

    def key(self, name: str) -> str: ...
    def store(self, what: str, body: dict[str, Any]) -> dict[str, Any]: ...
    def all_stored(self) -> Keys: ...
    def put(self, name: str, text: str) -> None: ...
    def remove(self, name: str) -> None: ...


def keep_counting(store: Store, find_folder: Callable[[], str], read_position: ReadPosition) -> None:
    """A thread of the watcher. An idle database costs no write."""
    counted = None
    while True:
        with contextlib.suppress(OSError, ValueError):
            folder = find_folder()
            with os.scandir(f"{folder}/pg_wal") as files:
                changed = max(file.stat().st_mtime_ns for file in files)
            if changed != counted or is_forked():
                count(store, folder, read_position)
                counted = changed
        time.sleep(PAUSE_S)


def count(store: Store, folder: str, read_position: ReadPosition) -> None:
    with open(LOCK, "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        keys = store.all_stored()
        if has_gone_back(store.own, keys):
            withdraw(store, keys, folder, read_position)
            return
        number = max(read_file(GENERATION).get("number", 0), read_noted(store.own, keys)) + 1
        write_text(GENERATION, json.dumps({"number": number, "primary": int(is_primary(folder))}))
        store.put(f"generation/{store.own}", str(number))
        if store.own not in complete(read_sync(keys)):
            return
        # `relais recover` has chosen this node, so its WAL is the one that counts.
        if read_value(keys, "leader") == store.own and is_forked():
            os.remove(WENT_BACK)
        # It was given up while its Patroni ran, and has caught up since. Its next start must not set its data aside.
        given_up = keys.get(f"kept/{store.own}")
        follows = read_value(keys, "leader") not in ("", store.own)
        if follows and given_up is not None and int(given_up["mod_revision"]) < int(keys["sync"]["mod_revision"]):
            store.remove(f"kept/{store.own}")


def check_generation(store: Store, folder: str, read_position: ReadPosition) -> None:
    """Before Patroni starts. Writes nothing in the usual case, so it works on a full disk. Raises OSError."""
    with open(LOCK, "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        keys = store.all_stored()
        if has_gone_back(store.own, keys):
            withdraw(store, keys, folder, read_position)


def has_gone_back(node: str, keys: Keys) -> bool:
    """A machine without the file is new, and gets a copy anyway."""
    number = read_file(GENERATION).get("number")
    return number is not None and number < read_noted(node, keys)


def withdraw(store: Store, keys: Keys, folder: str, read_position: ReadPosition) -> None:
    """Takes the lock and the right to be promoted from this node. Safe to repeat: the number is raised last."""
    if not remove_from_sync(store, keys, store.own):
        raise OSError("another node has changed its note at the same moment")
    was_primary = is_primary(folder) or bool(read_file(GENERATION).get("primary"))
    if was_primary and not is_forked():
        try:
            timeline, write = read_position(folder)
        except (OSError, LookupError, AttributeError):
            timeline, write = UNKNOWN
        write_text(WENT_BACK, json.dumps({"timeline": timeline, "write": write}))
    write_text(GENERATION, json.dumps({"number": read_noted(store.own, keys)}))
    syslog.openlog("relais", 0, syslog.LOG_DAEMON)
    syslog.syslog(syslog.LOG_WARNING, "The disk of PostgreSQL went back to an older state: this node lacks writes")


def remove_from_sync(store: Store, keys: Keys, node: str) -> bool:
    """Also takes its lock. Returns False if these keys have changed meanwhile."""
    sync = read_sync(keys)
    changes: list[dict[str, Any]] = []
    if read_value(keys, "leader") == node:
        changes.append({"request_delete_range": {"key": store.key("leader")}})
    if node in complete(sync):
        first, *rest = [name for name in complete(sync) if name != node] or [NOBODY]
        text = json.dumps({**sync, "leader": first, "sync_standby": ",".join(rest) or None}, separators=(",", ":"))
        changes.append({"request_put": {"key": store.key("sync"), "value": encoded(text)}})
    unchanged = [
        {"key": store.key(name), "target": "MOD", "result": "EQUAL", "mod_revision": keys[name]["mod_revision"]}
        for name in ("leader", "sync")
        if name in keys
    ]
    return not changes or bool(store.store("txn", {"compare": unchanged, "success": changes}).get("succeeded"))


def is_forked() -> bool:
    """Crash recovery appends a checkpoint to the old WAL, where the other nodes have other records."""
    return os.path.exists(WENT_BACK)


def read_fork() -> tuple[int, int] | None:
    """How far the data went before that checkpoint, which would make them look newer than they are."""
    found = read_file(WENT_BACK)
    return (found["timeline"], found["write"]) if {"timeline", "write"} <= found.keys() else None


def may_have_more(position: tuple[int, int], given_up: str) -> bool:
    """`given_up`: the position of the node that went on without this one."""
    return tuple(position) == UNKNOWN or list(position) > list(json.loads(given_up))


def is_primary(folder: str) -> bool:
    return os.path.exists(f"{folder}/PG_VERSION") and not os.path.exists(f"{folder}/standby.signal")


# ---- The keys in etcd. ----
def complete(sync: dict[str, Any]) -> list[str]:
    """Nodes that have every acknowledged write."""
    return [name for name in [sync.get("leader"), *(sync.get("sync_standby") or "").split(",")] if name]


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def read_value(keys: Keys, name: str) -> str:
    return base64.b64decode(keys.get(name, {}).get("value", "")).decode()


def read_sync(keys: Keys) -> dict[str, Any]:
    return dict(json.loads(read_value(keys, "sync") or "{}"))


def read_noted(node: str, keys: Keys) -> int:
    return int(read_value(keys, f"generation/{node}") or 0)


# ---- The files. ----
def read_file(path: str) -> dict[str, int]:
    try:
        with open(path) as file:
            return {name: int(value) for name, value in json.load(file).items()}
    except (FileNotFoundError, ValueError, TypeError, AttributeError):
        return {}
