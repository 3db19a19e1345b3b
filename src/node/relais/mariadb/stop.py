"""The verbs `leave` and `stopped`, around every stop: an update of the package, a reboot, an admin, a crash."""

import os
import time

from relais.clients.mariadb import run_sql
from relais.mariadb.cluster import (
    AWAY,
    has_visitors,
    own_name,
    read_attribute,
    read_settings,
    ready_attribute,
    ready_elsewhere,
    set_attribute,
)
from relais.mariadb.machine import call, clock, delete, find, is_set, note, now, output_of, save
from relais.mariadb.places import AWAITS_ROWS, KILLED_FOR_MEMORY, LEAVING
from relais.mariadb.unit import is_started_as_member, send_kill
from relais.system.process import Options


def leave() -> None:
    """It does not wait where no other node could take over."""
    # On a busy node, Pacemaker ends jobs and workers one after the other.
    latest = now() + 240
    is_shutdown = output_of("systemctl", "is-system-running").startswith("stopping")
    is_planned = is_running() and read_attribute(ready_attribute()).get(own_name(), "0") != "0"
    if is_running() and not is_shutdown and has_visitors():
        # `relais why` reads this.
        note("MariaDB is being stopped or restarted; writes go to another node, if one is ready")
    save(LEAVING)
    set_attribute(ready_attribute(), "leaving" if is_planned else "0")
    await_departure(latest, is_shutdown=is_shutdown)
    if is_planned:
        set_attribute(ready_attribute(), "0")
    # When all machines are shut down at once, the other nodes say so within a moment.
    if is_started_as_member() and is_last_member(2 if is_shutdown else 0):
        # The last one that leaves in order takes its group along: nobody could begin it again.
        # One that is killed finds the arbiter's vote again.
        note("No other node has this data now: MariaDB is killed, so that it can go on alone")
        run_sql("FLUSH LOCAL TABLES", 5)
        send_kill()


def note_stop() -> None:
    delete(LEAVING, AWAITS_ROWS)
    set_attribute(ready_attribute(), "0")
    # systemd.exec(5): the commands after a stop learn its reason.
    if os.environ.get("SERVICE_RESULT") == "oom-kill":
        save(KILLED_FOR_MEMORY, f"{clock()}\n")
        # `relais why` reads this: see src/work/journal-readers.ts.
        note("MariaDB was killed, because memory ran out")


def is_running() -> bool:
    """After a crash, systemd names no process."""
    return is_set("MAINPID")


def await_departure(latest: float, *, is_shutdown: bool) -> None:
    until = now() + 15
    while now() < latest and has_visitors() and (is_shutdown or ready_elsewhere()):
        # Visitors are still served while jobs end, and while their files go over.
        if now() >= until:
            if not is_running() or not is_pacemaker_busy():
                return
            extend_stop()
            save(LEAVING)
            until = now() + 1
        time.sleep(0.1)


def extend_stop() -> None:
    """systemd would end this program after 60 s: sd_notify(3). It listens only to the main process, or root for it."""
    words = ("systemd-notify", "--no-block", f"--pid={os.environ['MAINPID']}", "EXTEND_TIMEOUT_USEC=60000000")
    call(*words, options=Options(env={**os.environ, "NOTIFY_SOCKET": "/run/systemd/notify"}))


def is_pacemaker_busy() -> bool:
    """`crm_resource --wait` would not do: it takes two seconds in an idle cluster, too.

    A Pacemaker that runs and does not answer may be overloaded, or in an election.
    """
    state = output_of("timeout", "3", "sh", "-c", 'crmadmin --status "$(crmadmin --quiet --dc_lookup)"')
    return not find(r"\b(S_IDLE)\b", state) and call("pidof", "-q", "pacemaker-controld")


def is_last_member(patience_s: float) -> bool:
    until = now() + patience_s
    while do_others_stay():
        if now() >= until and not is_group_confirmed() and now() < until + 15:
            continue
        if now() >= until:
            return False
        time.sleep(0.2)
    return True


def do_others_stay() -> bool:
    """Whether there are other nodes with data that are not about to leave, too. Where nobody knows, they stay."""
    ready = read_attribute(ready_attribute())
    is_known, members = run_sql("SET wsrep_dirty_reads = ON; SELECT node_name FROM mysql.wsrep_cluster_members", 3)
    if not is_known:
        return True
    others = set(read_settings()["nodes"]) - {own_name()}
    return any(node in others and ready.get(node) not in AWAY for node in members.split("\n"))


def is_group_confirmed() -> bool:
    """Galera counts a dead node for two more seconds. This statement needs an answer of each member, or a new group."""
    began = now()
    run_sql("SET wsrep_sync_wait = 1, wsrep_dirty_reads = OFF; BEGIN", 5)
    return now() - began < 0.5
