"""How PostgreSQL is on this node, and what Pacemaker knows of it."""

import glob
import json
import os
import re
import socket
import struct
from typing import TypedDict

from relais.clients.postgresql import SOCKET
from relais.postgresql.cluster import Cluster
from relais.postgresql.settings import data_folder
from relais.postgresql.steps import read_output
from relais.system.process import succeeds

ROOM_MB = 100
IS_FULL = [False]


class Look(TypedDict, total=False):
    """These fields of the report."""

    state: str
    replayed: str | None
    since: int


def look(cluster: Cluster) -> Look:
    """
    ready      it accepts writes
    full       it would, but its disk is full
    promoting  it is about to
    standby    it has every acknowledged write
    behind     it gets what it lacks
    copying    it gets a full copy
    waiting    no node accepts writes: this one may lack some
    starting, silent, stopped
    """
    try:
        status, text = cluster.patroni("GET", "/leader")
        reply = json.loads(text)
    except (OSError, ValueError) as error:
        if read_output("systemctl", "is-active", "patroni.service").strip() != "active":
            return {"state": "stopped"}
        return {"state": "starting" if isinstance(error, ConnectionRefusedError) else "silent"}
    state = reply.get("state", "")
    if status == 200:
        is_primary = reply.get("role") in ("master", "primary")
        return {"state": "promoting" if not is_primary or state != "running" else "ready" if has_room() else "full"}
    if state not in ("running", "streaming", "in archive recovery"):
        return {"state": "copying" if "replica" in state or "rewind" in state else "starting"}
    if reply.get("cluster_unlocked"):
        return {"state": "waiting", "replayed": reply.get("xlog", {}).get("replayed_timestamp")}
    return {"state": "standby" if reply.get("sync_standby") else "behind"}


def free_mb() -> int:
    """On the fullest disk that has some of the data. Without a free inode there is no room for a new file either."""
    try:
        folder = data_folder()
        disks = [
            os.statvfs(each) for each in (folder, *glob.glob(f"{folder}/pg_wal"), *glob.glob(f"{folder}/pg_tblspc/*"))
        ]
    except OSError:
        return ROOM_MB * 10
    return min(0 if disk.f_files and disk.f_favail < 100 else disk.f_bavail * disk.f_frsize >> 20 for disk in disks)


def has_room() -> bool:
    """PostgreSQL goes on with a full disk, and refuses every row. It is used again with a little more room."""
    IS_FULL[0] = free_mb() < ROOM_MB * (1.5 if IS_FULL[0] else 1)
    return not IS_FULL[0]


def answers(limit_s: float) -> bool:
    """Whether the server itself says anything."""
    with socket.socket(socket.AF_UNIX) as asked:
        asked.settimeout(limit_s)
        try:
            knock(asked)
            return asked.recv(1) != b""
        except OSError:
            return False


def knock(asked: socket.socket) -> None:
    """The server has to answer this question before any login (protocol 3, SSLRequest)."""
    asked.connect(SOCKET)
    asked.sendall(struct.pack("!ii", 8, 80877103))


# ---- What Pacemaker knows. ----
def set_attribute(name: str, value: int) -> bool:
    return succeeds("attrd_updater", "--name", name, "--update", str(value), "--delay", "0")


def attributes(name: str) -> dict[str, str]:
    """By node; nothing without an answer. Unlike `read_attribute`, it has nodes whose value is empty: they run."""
    output = read_output("attrd_updater", "--name", name, "--query", "--all")
    return dict(re.findall(r'host="([^"]+)".* value="([^"]*)"', output))
