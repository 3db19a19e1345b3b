"""Another node takes the lock, without waiting for its end. See docs/decisions/postgresql.md."""

import json
from typing import Literal

from relais.postgresql.cluster import Cluster, complete, encoded, read_value
from relais.postgresql.steps import note


def hand_lock(cluster: Cluster, former: str, to: str) -> Literal["handed", "not held", "not ready"]:
    """
    Gives the lock to a node that has every acknowledged write. The former node may still run. So the same transaction
    takes the key `sync` from it: it can't continue alone without changing that key, and its commits wait for ever.
    Returns "handed", "not held" if the former node has no lock, or "not ready" if the other one can't have it now.
    Raises OSError.
    """
    keys = cluster.all_stored()
    sync, config, member = (json.loads(read_value(keys, name) or "{}") for name in ("sync", "config", f"members/{to}"))
    # In a switchover, nobody has the lock for a moment.
    is_free = "leader" not in keys and former in complete(sync)
    if read_value(keys, "leader") != former and not is_free:
        return "not held"
    # Without synchronous_mode, `sync` is out of date. A Patroni that is paused would drop the lock.
    is_allowed = config.get("synchronous_mode") in (True, "on") and not config.get("pause")
    is_willing = member.get("state") == "running" and not member.get("tags", {}).get("nofailover")
    if not (is_allowed and is_willing and to in complete(sync)):
        return "not ready"
    lock, noted = cluster.key("leader"), cluster.key("sync")
    alone = json.dumps({**sync, "leader": to, "sync_standby": None}, separators=(",", ":"))
    compare = [
        {"key": lock, "target": "CREATE", "result": "EQUAL", "create_revision": "0"}
        if is_free
        else {"key": lock, "target": "VALUE", "result": "EQUAL", "value": encoded(former)},
        {"key": noted, "target": "MOD", "result": "EQUAL", "mod_revision": keys["sync"]["mod_revision"]},
    ]
    # Patroni hears of them in this order. With the new `sync` next to its old lock, it would continue alone.
    success = [
        {"request_put": {"key": lock, "value": encoded(to), "lease": keys[f"members/{to}"]["lease"]}},
        {"request_put": {"key": noted, "value": encoded(alone)}},
    ]
    is_done = cluster.store("txn", {"compare": compare, "success": success}).get("succeeded")
    return "handed" if is_done else "not ready"


def step_back(cluster: Cluster) -> bool:
    """This node's server needs some 10 seconds until it accepts writes again. Returns whether another one does so."""
    for node in cluster.others_complete():
        if hand_lock(cluster, cluster.own, node) == "handed":
            note(f"{node} takes over PostgreSQL")
            return True
    return False
