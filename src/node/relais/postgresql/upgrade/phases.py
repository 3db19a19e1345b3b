"""Remembers how far an upgrade is, so that one that was cut off goes back or forward."""

import glob
import json
import os
from collections.abc import Iterator
from contextlib import contextmanager

from relais.postgresql.adopt import hand_to_patroni
from relais.postgresql.cluster import Cluster
from relais.postgresql.servers import find_server, require_server
from relais.postgresql.settings import read_object
from relais.postgresql.steps import as_postgres, read_output, run_or_exit
from relais.system.files import write_file
from relais.system.locks import locked
from relais.system.paths import DATABASE

# On the node that accepts writes. Its phase is checked, linking (the old data are still whole),
# switched (only the new data count), or started. Or undone: other nodes may still be stopped for it.
UPGRADE = "/var/lib/relais/database-upgrade.json"


def note_upgrade(**facts: str) -> None:
    write_file(UPGRADE, json.dumps({**read_object(UPGRADE), **facts}))


@contextmanager
def upgrade_locked() -> Iterator[None]:
    """A start of Patroni waits for it."""
    os.makedirs(DATABASE, exist_ok=True)
    with locked(f"{DATABASE}/upgrade"):
        yield


def settle_upgrade() -> None:
    """Before each start of Patroni: a change that was cut off goes back, and one that was complete goes forward."""
    if not os.path.exists(UPGRADE):
        return
    with upgrade_locked():
        phase = read_object(UPGRADE).get("phase")
        if phase == "linking":
            remove_new_version()
            note_upgrade(phase="undone")
        if phase == "switched":
            begin_new_version()


def give_up_new_version() -> None:
    remove_new_version()
    os.remove(UPGRADE)


def remove_new_version() -> None:
    """The new server has never run with the links, so the old data are whole: pg_upgrade(1), "Reverting"."""
    facts = read_object(UPGRADE)
    old, new = require_server(facts["old"], facts["name"]), find_server(facts["new"], facts["name"])
    if facts["phase"] == "linking":
        # pg_upgrade may have been killed while one of its servers ran.
        for each in filter(None, (old, new)):
            pg_ctl = f"/usr/lib/postgresql/{each.version}/bin/pg_ctl"
            read_output(*as_postgres(pg_ctl, "stop", "-D", each.folder), limit_s=90)
    control = f"{old.folder}/global/pg_control"
    if not os.path.exists(control):
        os.rename(f"{control}.old", control)
    if new is not None:
        run_or_exit("pg_dropcluster", new.version, new.name)


def begin_new_version() -> None:
    """Other nodes see by `initialize` that their data are of another system, and do not start."""
    cluster, facts = Cluster(), read_object(UPGRADE)
    new = require_server(facts["new"], facts["name"])
    forget_log()
    cluster.put("initialize", str(new.system()))
    for name in ("status", "history", "failsafe"):
        cluster.remove(name)
    hand_to_patroni(cluster, new)
    note_upgrade(phase="started")


def forget_log() -> None:
    """The copy of the log for backups off the site. A backup of the old version must not seem to continue in it."""
    for path in glob.glob("/var/lib/relais-wal/*"):
        os.remove(path)


def end_old_version() -> None:
    """Its files are links to those that the new server writes, so it can never run again."""
    facts = read_object(UPGRADE)
    old = find_server(facts["old"], facts["name"])
    if facts["phase"] == "started" and old is not None and not os.path.exists(f"{old.folder}/global/pg_control"):
        run_or_exit("pg_dropcluster", old.version, old.name)
