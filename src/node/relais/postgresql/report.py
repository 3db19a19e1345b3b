"""The report of this node for `relais status`: src/contracts/postgresql.ts."""

import json

from relais.postgresql.cluster import Cluster, Keys, complete, read_sync, read_value
from relais.postgresql.settings import Json, read_object
from relais.postgresql.state import Look, free_mb, look
from relais.system.addresses import find_present
from relais.system.paths import DATABASE

# Written by closer_look.py.
CLOSER = f"{DATABASE}/closer.json"


class Overview:
    """Patroni makes its answer to /cluster from the keys in etcd. So it is asked only after a change."""

    def __init__(self) -> None:
        self.last: tuple[Keys | None, str | None, Json] = (None, None, {})
        self.is_confirmed = False

    def read(self, cluster: Cluster, keys: Keys | None, state: str | None) -> Json:
        """Patroni may hear of a change later than this program, so only an answer that came twice is kept."""
        if not self.is_confirmed or (keys, state) != self.last[:2]:
            before, self.last = self.last, (keys, state, cluster.ask("/cluster"))
            self.is_confirmed = before == self.last and all(self.last)
        return self.last[2]


def print_report() -> None:
    cluster = Cluster()
    print(json.dumps(report(cluster, look(cluster), Overview())))


def report(cluster: Cluster, current: Look, overview: Overview) -> Json:
    keys, of_arbiter = ask_arbiter(cluster)
    reply = overview.read(cluster, keys, current.get("state"))
    members = [
        {
            "name": each["name"],
            "role": each.get("role", ""),
            "state": each.get("state", ""),
            **({"lag": each["lag"]} if isinstance(each.get("lag"), int) else {}),
        }
        for each in reply.get("members", [])
    ]
    return {
        "engine": "postgresql",
        **read_closer_look(current.get("since")),
        **dict(current),
        "serving": bool(find_present(cluster.settings["addresses"])),
        "paused": bool(reply.get("pause")),
        "group": members,
        "free": free_mb(),
        **of_arbiter,
    }


def ask_arbiter(cluster: Cluster) -> tuple[Keys | None, Json]:
    try:
        keys = cluster.all_stored()
        arbiter = "reached" if read_value(keys, "initialize") else "empty"
        return keys, {"complete": complete(read_sync(keys)), "arbiter": arbiter}
    except ConnectionRefusedError:
        return None, {"arbiter": "stopped"}
    except (OSError, ValueError):
        return None, {"arbiter": "away"}


def read_closer_look(since: int | None) -> Json:
    """A refusal from before the present state is over: a server that could not start may accept writes by now."""
    found = read_object(CLOSER)
    if found.pop("since", since) != since and since is not None:
        found.pop("refuses", None)
    return found
