"""Which server accepts writes: the one on the node with the address, after it has got the best data of all nodes."""

import os
import time
from dataclasses import dataclass, field

from relais.clients.valkey import Refused, Server, WrongPassword
from relais.system.waiting import wait_until
from relais.valkey.history import advance, is_better
from relais.valkey.machine import NOWHERE, Machine
from relais.valkey.servers import ServerState, copy_from, look_at, pass_on, record, start_writes, stop_writes

# A server that has just started waits so long for nodes that do not answer: they may be starting, too.
PATIENCE_S = 5
# Pacemaker's limit for a move. If the address is still here after this time, it stays.
LEAVING_S = 300


@dataclass
class Others:
    seen: list[ServerState] = field(default_factory=list)
    # The nodes that could not be asked, each with the reason.
    silent: dict[str, OSError] = field(default_factory=dict)

    def writer(self) -> ServerState | None:
        return next((each for each in self.seen if each.accepts_writes()), None)

    def with_other_password(self) -> list[str]:
        return sorted(node for node, error in self.silent.items() if isinstance(error, WrongPassword))


def look_at_others(machine: Machine) -> Others:
    others = Others()
    for node in machine.ports:
        if node != machine.name:
            try:
                with machine.connect(node, 0.7) as server:
                    others.seen.append(look_at(node, server))
            except OSError as error:
                others.silent[node] = error
    return others


# ---- On the node with the address ----


def take_over(machine: Machine, own: Server, wait_s: float) -> None:
    """Goes as far as it can within about this time. Called again, it continues."""
    here = look_at(machine.name, own)
    if here.accepts_writes():
        machine.send_programs_to(None)
        return
    others = look_at_others(machine)
    if any(each.is_handing_over() for each in (here, *others.seen)):
        return
    best = find_best(here, others)
    writer = others.writer()
    if writer is None and has_to_wait(here, others):
        return
    if writer and writer is not best:
        with machine.connect(writer.node) as server:
            stop_writes(machine, writer.node, server)
    if best is here:
        start_writes(machine, machine.name, own)
    elif not take_from(machine, own, best.node, wait_s):
        return
    machine.send_programs_to(None)


def find_best(here: ServerState, others: Others) -> ServerState:
    writer = others.writer()
    best = writer or here
    for each in (here, *others.seen):
        if is_better(each.history, best.history) if best is writer else each.is_ahead_of(best):
            best = each
    return best


def has_to_wait(here: ServerState, others: Others) -> bool:
    """Whether this server may lack something, and another one will soon say what it has."""
    if here.was_connected():
        return False
    if any(isinstance(error, Refused) and str(error).startswith("LOADING") for error in others.silent.values()):
        return True
    return bool(others.silent) and int(here.info["uptime_in_seconds"]) < PATIENCE_S


def take_from(machine: Machine, own: Server, node: str, wait_s: float) -> bool:
    """Gets the data of another node, and then its task. Until then, programs use the server of that node."""
    with machine.connect(node) as server:
        if not look_at(node, server).accepts_writes():
            start_writes(machine, node, server)
        machine.send_programs_to(machine.ports[node])
        copy_from(machine, own, look_at(node, server))

        def is_online() -> bool:
            return machine.name in online_copies(machine, look_at(node, server))

        if not wait_until(lambda: own.info().get("master_link_status") == "up" and is_online(), wait_s):
            return False
        return pass_on(machine, server, look_at(machine.name, own))


def online_copies(machine: Machine, writer: ServerState) -> list[str]:
    ports = [copy["port"] for copy in writer.copies() if copy["state"] == "online" and int(copy["lag"]) <= 1]
    return [node for node, port in machine.ports.items() if str(port) in ports]


# ---- On the other nodes ----


def follow(machine: Machine, own: Server, here: ServerState, writer: ServerState) -> None:
    machine.send_programs_to(machine.ports[writer.node])
    # Otherwise that node finds out the same, and takes the data from here.
    if not is_better(here.history, writer.history):
        copy_from(machine, own, writer)


# ---- The steps of a hand-over ----


def arrive(machine: Machine) -> None:
    machine.forget("leaving")
    with machine.connect(machine.name, 3) as own:
        take_over(machine, own, 10)


def leave(machine: Machine) -> None:
    """From here on this node accepts no writes, however long the rest of the move takes."""
    if not machine.has_address():
        return
    machine.remember("leaving", str(time.monotonic()))
    with machine.connect(machine.name) as own:
        here = look_at(machine.name, own)
        if not here.accepts_writes():
            return
        ready = online_copies(machine, here)
        # A node that is cut off still lists its copies for some seconds.
        if ready and here.history.terms:
            record(own, advance(here.history, here.info, 0))
        if ready and own.ask("WAIT", 1, 1000) > 0:
            target = os.environ.get("RELAIS_MOVE_TO", "")
            hand_over(machine, target if target in ready else ready[0])
        stop_writes(machine, machine.name, own)


def hand_over(machine: Machine, node: str) -> None:
    port = None
    machine.send_programs_to(NOWHERE)
    try:
        with machine.connect(machine.name, 6) as own, machine.connect(node) as other:
            if pass_on(machine, own, look_at(node, other)):
                port = machine.ports[node]
    finally:
        machine.send_programs_to(port)


def left(machine: Machine) -> None:
    machine.forget("leaving")
    with machine.connect(machine.name, 3) as own:
        stop_writes(machine, machine.name, own)


def is_leaving(machine: Machine) -> bool:
    since = machine.recall("leaving").partition(" ")[0]
    return bool(since) and time.monotonic() < float(since) + LEAVING_S
