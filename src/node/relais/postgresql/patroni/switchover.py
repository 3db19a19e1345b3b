"""Patroni's switchover without its pauses. Commits wait until the former primary is a standby: standbys.py."""

import multiprocessing
import os
import threading
import time
from dataclasses import dataclass
from types import SimpleNamespace

from relais.postgresql.patroni.patching import Method, Patroni, find_complete, override, replaced
from relais.system.process import PIPE, Options, start


def hurry_switchovers(ha_class: Patroni, server_class: Patroni) -> None:
    @override(ha_class)
    def process_manual_failover_from_leader(plain: Method, ha: Patroni) -> object:
        """Patroni's API has asked the candidate a moment ago. If that one is lost since, this node leads again."""
        request = ha.cluster.failover
        if not request or request.scheduled_at or request.candidate not in find_complete(ha):
            return plain(ha)
        with replaced(ha, "is_failover_possible", lambda *_, **__: True):
            return plain(ha)

    @override(ha_class)
    def demote(plain: Method, ha: Patroni, mode: str) -> object:
        candidate = ha.cluster.failover and ha.cluster.failover.candidate
        successor = next((member for member in ha.cluster.members if member.name == candidate), None)
        if mode != "graceful" or successor is None or not ha.is_synchronous_mode():
            return plain(ha, mode)
        return follow_successor(ha, successor)

    @override(server_class)
    def _wait_promote(plain: Method, server: Patroni, limit_s: int) -> object:
        """Patroni looks once a second. Only afterwards does version 3.0 make the slot of the standby."""
        until = time.monotonic() + limit_s
        while time.monotonic() < until and (
            os.path.exists(f"{server.data_dir}/standby.signal") or read_state(server) != "in production"
        ):
            time.sleep(0.02)
        return plain(server, limit_s)


def start_without_python(postmaster_module: Patroni) -> None:
    """Patroni starts a second Python only to make the server an orphan. That takes longer than the server's start."""
    context = SimpleNamespace(Pipe=multiprocessing.Pipe, Process=Orphan)
    postmaster_module.multiprocessing = SimpleNamespace(get_context=lambda _: context)


@dataclass
class Orphan:
    """In place of multiprocessing.Process, for Patroni's pg_ctl_start."""

    target: Method
    args: tuple[Patroni, list[str], dict[str, str]]

    def start(self) -> None:
        connection, words, environment = self.args
        detached = ["setsid", "--fork", "sh", "-c", 'echo $$; exec "$@" >&2', "sh", *words]
        # The server keeps the standard error of Patroni, which is the journal.
        pid = start(*detached, stdin=None, stdout=PIPE, options=Options(env=environment, cwd=None)).communicate()[0]
        connection.send(int(pid) if pid else None)

    def join(self) -> None:
        pass


def follow_successor(ha: Patroni, successor: Patroni) -> bool:
    """A result wakes Patroni's loop."""
    server = ha.state_handler
    stopping = threading.Thread(target=server.stop, args=("fast",), kwargs={"checkpoint": True})
    stopping.start()
    stopping.join(1)
    # After its last checkpoint, a server may wait for archive_command for a minute.
    while stopping.is_alive() and read_state(server) != "shut down":
        stopping.join(1)
    if not stopping.is_alive() and server.is_running():
        return False
    server.set_role("demoted")
    with ha._async_executor:
        ha.release_leader_key_voluntarily()
    stopping.join()
    server.sync_handler.set_synchronous_standby_names([])
    server.follow(successor)
    # The successor lacks the last checkpoint if their connection broke.
    ha._rewind.trigger_check_diverged_lsn()
    return True


def read_state(server: Patroni) -> str:
    return str(server.controldata().get("Database cluster state"))
