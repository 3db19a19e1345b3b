"""What takes longer than a status may wait: looked at every 20 s."""

import json
import os
import re
import time
from contextlib import suppress

from relais.clients.postgresql import ask_once
from relais.postgresql.catch_up import BLOCKED
from relais.postgresql.cluster import Cluster
from relais.postgresql.generation import is_forked
from relais.postgresql.needs import KNOWN_NEEDS, lacking, with_packages
from relais.postgresql.patroni.rewind import is_half_rewound
from relais.postgresql.queries import HERE, WRITER, rows
from relais.postgresql.report import CLOSER
from relais.postgresql.settings import PROGRAM, Json, own_version, server_setting
from relais.postgresql.shared_settings import listen
from relais.postgresql.steps import note, server_messages
from relais.postgresql.unlogged import make_logged
from relais.postgresql.watch.archive import look_at_archive, note_archive
from relais.postgresql.watch.watcher import Watcher
from relais.system.files import write_file
from relais.system.process import DEVNULL, start

# Entries are refused by a setting: for everybody, for one database, or for the user that a database belongs to.
READ_ONLY = """
SELECT CASE WHEN sourcefile LIKE '%postgresql.auto.conf' THEN 'server' ELSE 'patroni' END
  FROM pg_settings WHERE name = 'default_transaction_read_only' AND setting = 'on'
    AND source IN ('configuration file', 'command line')
UNION ALL SELECT CASE setrole WHEN 0 THEN 'database ' || datname ELSE 'user ' || rolname END
  FROM pg_db_role_setting LEFT JOIN pg_database ON pg_database.oid = setdatabase
    LEFT JOIN pg_roles ON pg_roles.oid = setrole, unnest(setconfig) AS entry
  WHERE entry ~* '^default_transaction_read_only=(on|true|yes|1)$'
    AND (setrole = 0 OR setrole IN (SELECT datdba FROM pg_database))
"""


def keep_looking(cluster: Cluster, watcher: Watcher) -> None:
    while True:
        began = time.monotonic()
        state, since = watcher.current.get("state"), watcher.current.get("since")
        try:
            if state:
                found = (
                    look_as_leader() if state in ("ready", "full") else look_as_follower(state, began - watcher.entered)
                )
                config = cluster.ask("/config")
                lacks = [*found.pop("lacks", []), *closed_to(cluster, config)]
                write_file(CLOSER, json.dumps({**found, "lacks": lacks, "since": since}), is_durable=False)
                note_archive(config, found.get("archive", {}).get("waiting", 0))
        except (Exception, SystemExit) as error:  # noqa: BLE001
            # The next look may succeed.
            note(f"The look at PostgreSQL was cut off: {error!r}")
        time.sleep(max(1, began + 20 - time.monotonic()))


def look_as_leader(tries: int = 2) -> Json:
    try:
        found: Json = {"readOnly": ask_once(READ_ONLY, rows), "archive": look_at_archive()}
    except OSError as error:
        # causes.py reports that, and notices its end sooner.
        if "too many clients" in str(error):
            return {}
        # One late answer proves nothing on a busy machine.
        if tries > 1:
            time.sleep(5)
            return look_as_leader(tries - 1)
        # Patroni has a connection of its own, and may see nothing wrong.
        return {"refuses": str(error)}
    try:
        return {**found, "needs": with_packages(read_own_needs())}
    except OSError:
        return found


def read_own_needs() -> str:
    """A database from another server may lack the trigger of unlogged.py. Status names what can't be converted."""
    if re.search("^(unguarded|unlogged) ", KNOWN_NEEDS.of(HERE), re.M):
        try:
            make_logged()
        except OSError as error:
            note(f"Tables of PostgreSQL stay unlogged: {error}")
    return KNOWN_NEEDS.of(HERE)


def look_as_follower(state: str, seconds: float) -> Json:
    """A node that lacks writes for longer than it takes to connect gets help."""
    if (state in ("behind", "starting") and seconds > 30) or is_forked() or is_half_rewound():
        start(PROGRAM, "catch-up", stdout=DEVNULL, stderr=DEVNULL).wait()
    found: Json = {}
    if os.path.exists(BLOCKED):
        with open(BLOCKED) as file:
            found["blocked"] = file.read()
    if state == "starting" and seconds > 30:
        found["refuses"] = server_messages()
    # If no node accepts writes, that is reported anyway.
    with suppress(OSError):
        found["lacks"] = lacking(WRITER, own_version())
    return found


def closed_to(cluster: Cluster, config: Json) -> list[str]:
    """The admin has let another machine in since the last apply, and PostgreSQL does not listen there."""
    wanted = listen(cluster, config)
    return [f"listen {wanted}"] if config and wanted != server_setting("LISTEN") else []
