# ---- For relais status. ----
def keep_report(cluster, watcher):
    """A status reads what was written last: it asks often, and this program takes a moment to start."""
    while True:
        if watcher.seen:
            found = report(cluster, watcher.seen)
            # The arbiter may have taken seconds to answer.
            write_text(f"{RUN}/state.json", json.dumps({**found, **watcher.causes.found, **watcher.seen}))
        watcher.changed.wait(3)
        watcher.changed.clear()


def state():
    cluster = Cluster()
    print(json.dumps(report(cluster, look(cluster))))


def report(cluster, seen):
    said = cluster.ask("/cluster")
    members = [
        {
            "name": each["name"],
            "role": each.get("role", ""),
            "state": each.get("state", ""),
            **({"lag": each["lag"]} if isinstance(each.get("lag"), int) else {}),
        }
        for each in said.get("members", [])
    ]
    found = {
        "engine": "postgresql",
        **read_closer_look(seen.get("since")),
        **seen,
        "serving": serves(cluster),
        "paused": bool(said.get("pause")),
        "group": members,
        "free": free_mb(),
    }
    try:
        keys = cluster.all_stored()
        sync, system = (base64.b64decode(keys.get(name, {}).get("value", "")) for name in ("sync", "initialize"))
        return {**found, "complete": complete(json.loads(sync or "{}")), "arbiter": "reached" if system else "empty"}
    except ConnectionRefusedError:
        return {**found, "arbiter": "stopped"}
    except (OSError, ValueError):
        return {**found, "arbiter": "away"}
