"""Another node accepts writes from now on, while visitors wait."""

import os
import threading
import time
from contextlib import suppress

from relais.postgresql.cluster import Cluster
from relais.postgresql.move import await_departure, move_first, visitors_waiting, wait_for_shutdown, work_ended
from relais.postgresql.queries import WRITER, rows
from relais.postgresql.settings import PROGRAM, READY, data_folder
from relais.postgresql.state import set_attribute
from relais.postgresql.steps import give_up_with_journal, wait_until
from relais.system.addresses import find_present


def before_move(to: str | None = None) -> None:
    """For relais, which may still refuse the move."""
    cluster = Cluster()
    if find_present(cluster.settings["addresses"]) and cluster.leads():
        await_standby(cluster, to, 60)
    else:
        hand_over(to)


def prepare_move() -> None:
    cluster, to = Cluster(), os.environ["RELAIS_MOVE_TO"]
    if to and cluster.leads():
        await_standby(cluster, to, 30)
        if len(find_present(cluster.settings["addresses"])) > 1:
            move_first([PROGRAM, "hand-over", to], lambda: address_for_writes() == cluster.nodes[to])
        else:
            write_buffers(cluster, to)


def release_primary() -> None:
    cluster, to = Cluster(), os.environ["RELAIS_MOVE_TO"]
    if to and cluster.leads():
        switch_over(cluster, cluster.own, to)  # Patroni refuses a node that lacks writes.


def hand_over(to: str | None = None) -> None:
    """The database moves first: its disk is full, or several addresses use it, or none."""
    cluster = Cluster()

    def is_done() -> bool:
        return cluster.leads(to) if to else not cluster.leads()

    if is_done():
        return
    await_standby(cluster, to, 60)
    addresses = cluster.settings["addresses"]
    with work_ended(addresses if find_present(addresses) and cluster.leads() else []):
        # That may have taken half a minute.
        if is_done():
            return
        standby = await_standby(cluster, to, 60)
        leader = next((node for node in cluster.nodes if cluster.leads(node)), cluster.own)
        write_buffers(cluster, standby)
        with visitors_waiting(addresses if find_present(addresses) else [], f"{PROGRAM} uses"):
            switch_over(cluster, leader, standby)
            await_departure(lambda: bool(find_present(addresses)))


def await_standby(cluster: Cluster, to: str | None, limit_s: int) -> str:
    lack = f"{to or 'No other node'} does not have all data yet"
    found: list[str] = []

    def is_complete() -> bool:
        found[:] = [node for node in cluster.others_complete() if node == (to or node) and runs(cluster, node)]
        return bool(found)

    wait_until(is_complete, limit_s, lack, lambda: missing_on(cluster, to))
    return found[0]


def runs(cluster: Cluster, node: str) -> bool:
    """A former primary has all data while it still starts."""
    return cluster.ask("/patroni", node=node).get("state") == "running"


def write_buffers(cluster: Cluster, standby: str) -> None:
    """Both servers do that in a switchover, while visitors wait. Then little is left."""
    for server in (WRITER, f"service=relais host={cluster.nodes[standby]} target_session_attrs=any"):
        # Without a free connection, the move is needed all the more.
        with suppress(OSError):
            rows("CHECKPOINT", server, limit_s=600)


def missing_on(cluster: Cluster, to: str | None) -> str:
    """It changes as long as a node gets what it lacks."""
    lags = {
        each["name"]: each.get("lag")
        for each in cluster.ask("/cluster").get("members", [])
        if each["name"] != cluster.own
    }
    lag = lags.get(to) if to else next(iter(lags.values()), None)
    return f"waits until {to or 'another node'} has all data" + (
        f": {lag >> 20} MB are missing" if isinstance(lag, int) and lag >> 20 else ""
    )


def address_for_writes() -> str:
    """As a program would find it. Patroni says that a node leads before it accepts writes, and after."""
    try:
        return "".join(rows("SELECT host(inet_server_addr())", WRITER))
    except OSError:
        return ""


def switch_between(leader: str, to: str) -> None:
    switch_over(Cluster(), leader, to)


def switch_over(cluster: Cluster, leader: str, to: str) -> None:
    """Prints for how long no node accepted writes."""
    answer: list[tuple[int, str]] = []

    def ask() -> None:
        try:
            answer.append(
                cluster.patroni("POST", "/switchover", {"leader": leader, "candidate": to}, limit_s=120, node=leader)
            )
        except OSError as error:
            answer.append((0, str(error)))

    threading.Thread(target=ask, daemon=True).start()
    if leader == cluster.own:
        wait_for_shutdown(data_folder(), lambda: bool(answer))
    accepted, has_stopped = time.monotonic(), leader == cluster.own and not answer
    while (address := address_for_writes()) != cluster.nodes[to]:
        if address:
            accepted = time.monotonic()
            if has_stopped or (answer and answer[0][0] != 200):
                give_up_with_journal(f"PostgreSQL stays on {leader} ({answer[0][1] if answer else f'{to} is lost'})")
        elif time.monotonic() - accepted > 120:
            give_up_with_journal(f"PostgreSQL did not go on on {to}")
        time.sleep(0.1)
    ended = time.monotonic()
    if leader == cluster.own:
        # The watcher would notice it up to a second later.
        set_attribute(READY, 0)
    print(f"no writes for {ended - accepted:.1f} s", flush=True)
