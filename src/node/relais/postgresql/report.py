"""The report of this node for `relais status`: src/contracts/postgresql.ts."""

import json

from relais.postgresql.cluster import Cluster, complete, read_sync, read_value
from relais.postgresql.settings import Json, read_object
from relais.postgresql.state import Look, free_mb, look, serves
from relais.system.paths import DATABASE

# Written by closer_look.py.
CLOSER = f"{DATABASE}/closer.json"


def print_report() -> None:
    cluster = Cluster()
    print(json.dumps(report(cluster, look(cluster))))


def report(cluster: Cluster, current: Look) -> Json:
    reply = cluster.ask("/cluster")
    members = [
        {
            "name": each["name"],
            "role": each.get("role", ""),
            "state": each.get("state", ""),
            **({"lag": each["lag"]} if isinstance(each.get("lag"), int) else {}),
        }
        for each in reply.get("members", [])
    ]
    found: Json = {
        "engine": "postgresql",
        **read_closer_look(current.get("since")),
        **dict(current),
        "serving": serves(cluster),
        "paused": bool(reply.get("pause")),
        "group": members,
        "free": free_mb(),
    }
    try:
        keys = cluster.all_stored()
        arbiter = "reached" if read_value(keys, "initialize") else "empty"
        return {**found, "complete": complete(read_sync(keys)), "arbiter": arbiter}
    except ConnectionRefusedError:
        return {**found, "arbiter": "stopped"}
    except (OSError, ValueError):
        return {**found, "arbiter": "away"}


def read_closer_look(since: int | None) -> Json:
    """A refusal from before the present state is over: a server that could not start may accept writes by now."""
    found = read_object(CLOSER)
    if found.pop("since", since) != since and since is not None:
        found.pop("refuses", None)
    return found
