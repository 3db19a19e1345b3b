"""
Notices that this node's disk went back in time, as by a restored snapshot: see docs/decisions/postgresql.md.

While the WAL changes, the node raises a number: first on its disk, then in etcd. So the number on the disk is never
the lower one, unless the disk has lost what it had confirmed.
"""

import contextlib
import json
import os
import syslog
import time
from collections.abc import Callable

from relais.postgresql.cluster import Cluster, Keys, complete, encoded, read_sync, read_value
from relais.postgresql.settings import Json
from relais.system.files import write_file
from relais.system.locks import locked
from relais.system.paths import GENERATION_LOCK

GENERATION = "/var/lib/postgresql/relais-generation"
# Has the position of a primary that went back. database-copy deletes it.
WENT_BACK = "/var/lib/postgresql/relais-went-back"
PAUSE_S = 5
# In the key `sync`, where no node has every acknowledged write. Without any name, Patroni would promote any node.
NOBODY = "(nobody)"
# The position of data that could not be read. `relais recover` prefers any other node, and these data are kept.
UNKNOWN = (0, 0)

# Returns timeline and last commit of a data folder.
ReadPosition = Callable[[str], tuple[int, int]]


def keep_counting(cluster: Cluster, find_folder: Callable[[], str], read_position: ReadPosition) -> None:
    """A thread of the watcher. An idle database costs no write."""
    counted = None
    while True:
        with contextlib.suppress(OSError, ValueError):
            folder = find_folder()
            with os.scandir(f"{folder}/pg_wal") as files:
                changed = max(file.stat().st_mtime_ns for file in files)
            if changed != counted or is_forked():
                count(cluster, folder, read_position)
                counted = changed
        time.sleep(PAUSE_S)


def count(cluster: Cluster, folder: str, read_position: ReadPosition) -> None:
    with locked(GENERATION_LOCK):
        keys = cluster.all_stored()
        if has_gone_back(cluster.own, keys):
            withdraw(cluster, keys, folder, read_position)
            return
        number = max(read_file(GENERATION).get("number", 0), read_noted(cluster.own, keys)) + 1
        write_file(GENERATION, json.dumps({"number": number, "primary": int(is_primary(folder))}))
        cluster.put(f"generation/{cluster.own}", str(number))
        if cluster.own not in complete(read_sync(keys)):
            return
        # `relais recover` has chosen this node, so its WAL is the one that counts.
        if read_value(keys, "leader") == cluster.own and is_forked():
            os.remove(WENT_BACK)
        # It was given up while its Patroni ran, and has caught up since. Its next start must not set its data aside.
        given_up = keys.get(f"kept/{cluster.own}")
        follows = read_value(keys, "leader") not in ("", cluster.own)
        if follows and given_up is not None and int(given_up["mod_revision"]) < int(keys["sync"]["mod_revision"]):
            cluster.remove(f"kept/{cluster.own}")


def check_generation(cluster: Cluster, folder: str, read_position: ReadPosition) -> None:
    """Before Patroni starts. Writes nothing in the usual case, so it works on a full disk. Raises OSError."""
    with locked(GENERATION_LOCK):
        keys = cluster.all_stored()
        if has_gone_back(cluster.own, keys):
            withdraw(cluster, keys, folder, read_position)


def has_gone_back(node: str, keys: Keys) -> bool:
    """A machine without the file is new, and gets a copy anyway."""
    number = read_file(GENERATION).get("number")
    return number is not None and number < read_noted(node, keys)


def withdraw(cluster: Cluster, keys: Keys, folder: str, read_position: ReadPosition) -> None:
    """Takes the lock and the right to be promoted from this node. Safe to repeat: the number is raised last."""
    if not remove_from_sync(cluster, keys, cluster.own):
        raise OSError("another node has changed its note at the same moment")
    was_primary = is_primary(folder) or bool(read_file(GENERATION).get("primary"))
    if was_primary and not is_forked():
        try:
            timeline, write = read_position(folder)
        except (OSError, LookupError):
            timeline, write = UNKNOWN
        write_file(WENT_BACK, json.dumps({"timeline": timeline, "write": write}))
    write_file(GENERATION, json.dumps({"number": read_noted(cluster.own, keys)}))
    syslog.openlog("relais", 0, syslog.LOG_DAEMON)
    syslog.syslog(syslog.LOG_WARNING, "The disk of PostgreSQL went back to an older state: this node lacks writes")


def remove_from_sync(cluster: Cluster, keys: Keys, node: str) -> bool:
    """Also takes its lock. Returns False if these keys have changed meanwhile."""
    sync = read_sync(keys)
    changes: list[Json] = []
    if read_value(keys, "leader") == node:
        changes.append({"request_delete_range": {"key": cluster.key("leader")}})
    if node in complete(sync):
        first, *rest = [name for name in complete(sync) if name != node] or [NOBODY]
        text = json.dumps({**sync, "leader": first, "sync_standby": ",".join(rest) or None}, separators=(",", ":"))
        changes.append({"request_put": {"key": cluster.key("sync"), "value": encoded(text)}})
    unchanged = [
        {"key": cluster.key(name), "target": "MOD", "result": "EQUAL", "mod_revision": keys[name]["mod_revision"]}
        for name in ("leader", "sync")
        if name in keys
    ]
    return not changes or bool(cluster.store("txn", {"compare": unchanged, "success": changes}).get("succeeded"))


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


def read_noted(node: str, keys: Keys) -> int:
    return int(read_value(keys, f"generation/{node}") or 0)


def read_file(path: str) -> dict[str, int]:
    try:
        with open(path) as file:
            return {name: int(value) for name, value in json.load(file).items()}
    except (FileNotFoundError, ValueError, TypeError, AttributeError):
        return {}
