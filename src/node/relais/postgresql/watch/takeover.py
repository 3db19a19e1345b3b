"""
Two threads for a node that is lost, and a server that is frozen. Corosync only says when: the transaction in
leader_lock.py alone keeps the data safe.
"""

import json
import re
import socket
import time
from collections.abc import Callable
from contextlib import closing, suppress

from relais.postgresql.cluster import Cluster, complete, read_sync, wake_patroni
from relais.postgresql.generation import remove_from_sync
from relais.postgresql.queries import rows
from relais.postgresql.steps import note, read_output
from relais.postgresql.watch.frozen import hangs, kill_server
from relais.postgresql.watch.leader_lock import hand_lock, step_back
from relais.postgresql.watch.watcher import Watcher
from relais.system.quorum import Quorum


# ---- A node is lost ----
def keep_taking_over(cluster: Cluster, watcher: Watcher) -> None:
    """Runs next to the watcher, whose questions may take seconds."""
    while True:
        try:
            with closing(Quorum()) as quorum:
                follow_members(quorum, lambda node: replace(cluster, watcher, node))
        except OSError:
            # Corosync does not run here.
            time.sleep(2)


def follow_members(quorum: Quorum, replace_node: Callable[[str], bool]) -> None:
    """A node that was never seen is not lost: after a boot, it may be a second late."""
    known: set[int] = set()
    done: set[int] = set()
    names: dict[int, str] = {}
    since = 0.0
    while True:
        if quorum.members - known:
            names = names_by_number()
        done -= quorum.members
        known |= quorum.members
        lost = known - quorum.members - done if quorum.is_quorate else set()
        done |= {number for number in sorted(lost) if number not in names or replace_node(names[number])}
        if quorum.wait(None if lost <= done else 0.2 if time.monotonic() - since < 3 else 2):
            since = time.monotonic()


def replace(cluster: Cluster, watcher: Watcher, node: str) -> bool:
    """Returns False where it is worth another attempt."""
    try:
        if node not in cluster.nodes or (is_planned(node) and is_running(cluster.nodes[node])):
            return True
        result = hand_lock(cluster, node, cluster.own)
        if result == "not held":
            return cluster.stored("leader") != cluster.own or continue_without(cluster, node)
    except (OSError, ValueError, KeyError):
        # Patroni takes over when the lock ends, if nothing here succeeds before.
        return False
    if result == "handed":
        note(f"{node} is lost, and this node has all its entries: PostgreSQL accepts writes here")
        watcher.expect_promotion()
    return result == "handed"


def is_planned(node: str) -> bool:
    """Whether Pacemaker was stopped there, or leaves all services where they are. Raises OSError if it does not run."""
    cib = read_output("cibadmin", "--query", limit_s=5)
    if not cib:
        raise OSError("Pacemaker does not answer")
    is_held = re.search(r'<nvpair (?=[^>]*name="maintenance-mode")[^>]*value="(true|yes|y|on|1)"', cib, re.I)
    return bool(is_held or re.search(rf'<node_state (?=[^>]*uname="{re.escape(node)}")[^>]*expected="down"', cib))


def is_running(address: str) -> bool:
    """Whether that machine answers. Pacemaker also counts a node as stopped that fencing has switched off."""
    try:
        socket.create_connection((address, 5432), timeout=1).close()
    except OSError as error:
        return isinstance(error, ConnectionRefusedError)
    return True


def continue_without(cluster: Cluster, node: str) -> bool:
    """
    Commits wait for a lost standby until it is out of `sync`, and its connection has ended. Patroni would wait for one
    that it expects back: see standbys.py. Returns False where it is worth another attempt.
    """
    name = node.replace("'", "''")
    ended = rows(f"SELECT pg_terminate_backend(pid, 1000) FROM pg_stat_replication WHERE application_name = '{name}'")
    keys = cluster.all_stored()
    sync = read_sync(keys)
    is_complete = node in complete(sync)
    if is_complete and not (sync["leader"] == cluster.own and remove_from_sync(cluster, keys, node)):
        return False
    if ended or is_complete:
        note(f"{node} is lost: commits do not wait for it any more")
        wake_patroni(cluster, cluster.own)
    return True


def names_by_number() -> dict[int, str]:
    """Returns the names of Corosync's nodes. Raises OSError."""
    found = read_output("corosync-cmapctl", "nodelist.node")
    names = dict(re.findall(r"node\.(\d+)\.name \(str\) = (\S+)", found))
    numbers = re.findall(r"node\.(\d+)\.nodeid \(u32\) = (\d+)", found)
    if not numbers:
        raise OSError("Corosync does not answer")
    return {int(number): names[place] for place, number in numbers if place in names}


# ---- The server hangs on a node that is not lost ----
def keep_knocking(cluster: Cluster, watcher: Watcher) -> None:
    """Acts only where another node can continue. Otherwise the watcher waits for longer: see end_frozen."""
    while True:
        time.sleep(1)
        # If the arbiter is away, no other node could continue.
        with suppress(OSError, ValueError, KeyError):
            if watcher.state in ("ready", "standby") and hangs():
                leave_frozen(cluster, watcher)


def leave_frozen(cluster: Cluster, watcher: Watcher) -> None:
    """The lock is handed on before the server is killed, so that a mistake costs seconds, and no rows."""
    leader = cluster.stored("leader")
    if leader == cluster.own:
        if step_back(cluster):
            kill_server()
            watcher.expect_stop()
    elif leader and leader in cluster.nodes and not json.loads(cluster.stored("config") or "{}").get("pause"):
        # Commits wait for this standby until its connection ends.
        kill_server()
        wake_patroni(cluster, leader)
