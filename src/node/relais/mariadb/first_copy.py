"""During the first copy, the node with the data has the majority alone.

A joiner that loses its connection ends, and returns under another identity. If the arbiter was out of reach at that
moment, Galera would wait for the former one for ever. Pacemaker and the watcher, which mend that, do not run yet.
"""

from relais.clients.mariadb import query_rows, run_sql
from relais.mariadb.cluster import read_settings
from relais.mariadb.machine import clock, modified_at
from relais.mariadb.places import STATE


def take_majority() -> None:
    """The watcher ends this when it starts, and so does a restart of the server."""
    is_watched = clock() - modified_at(STATE) < 60
    if not is_watched:
        set_weight(len(read_settings()["nodes"]) + 1)


def share_majority() -> bool:
    """Returns whether each member has one vote."""
    counts = dict(query_rows("SHOW STATUS LIKE 'wsrep_cluster_%'", 2))
    return bool(counts) and (counts.get("wsrep_cluster_weight") == counts.get("wsrep_cluster_size") or set_weight(1))


def set_weight(weight: int) -> bool:
    """MariaDB 11 has a variable for each option, and refuses the other way."""
    ways = (f"wsrep_provider_pc_weight = {weight}", f"wsrep_provider_options = 'pc.weight={weight}'")
    return any(run_sql(f"SET GLOBAL {way}").is_done for way in ways)
