"""The state of one server, and the steps that change its role. roles.py decides on them."""

import os
import re
from contextlib import suppress
from dataclasses import dataclass

from relais.clients.valkey import Refused, Server
from relais.system.waiting import wait_until
from relais.valkey.history import (
    TAKEOVER_S,
    History,
    advance,
    begin_term,
    find_loss,
    is_better,
    read_history,
    write_history,
)
from relais.valkey.machine import Machine

# A copy connects again automatically, and deletes its data if the other server has lost its own since.
# So it has a password that works only while copy_from lets it in, after it has compared the two.
NO_PASSWORD = "relais compares the data first"


@dataclass(frozen=True)
class ServerState:
    node: str
    info: dict[str, str]
    history: History
    password: str

    def accepts_writes(self) -> bool:
        return self.info["role"] == "master"

    def is_connected(self) -> bool:
        return self.info.get("master_link_status") == "up"

    def is_handing_over(self) -> bool:
        return self.info["master_failover_state"] != "no-failover"

    def was_connected(self) -> bool:
        """Whether it is a copy that has got each write until a moment ago."""
        return self.is_connected() or 0 <= int(self.info.get("master_link_down_since_seconds", -1)) <= TAKEOVER_S

    def copies(self) -> list[dict[str, str]]:
        lines = [text for name, text in self.info.items() if re.fullmatch(r"slave\d+", name)]
        return [dict(part.split("=", 1) for part in text.split(",")) for text in lines]

    def is_ahead_of(self, other: "ServerState") -> bool:
        """With the same history, a running copy has the writes since its last entry, which a disk may lack."""
        if is_better(other.history, self.history):
            return False
        return is_better(self.history, other.history) or self.progress() > other.progress()

    def progress(self) -> tuple[int, int]:
        return self.history.now_ms, int(self.info["master_repl_offset"]) if self.was_connected() else -1


def look_at(node: str, server: Server) -> ServerState:
    """Raises Refused with LOADING while the server reads its data."""
    info = server.info()
    return ServerState(node, info, read_history(server, info), server.password)


# ---- Accepting writes ----


def start_writes(machine: Machine, node: str, server: Server) -> None:
    seen = look_at(node, server)
    server.ask("REPLICAOF", "NO", "ONE")
    history = begin_term(seen.history, seen.info, "copy" if seen.was_connected() else "disk")
    record(server, advance(history, seen.info, 0))
    machine.note(f"Valkey accepts writes on {node}")


def record(server: Server, history: History) -> None:
    # A server with full memory or a full disk refuses it, as it refuses what programs write.
    with suppress(Refused):
        write_history(server, history)


def stop_writes(machine: Machine, node: str, server: Server) -> None:
    if look_at(node, server).is_handing_over():
        server.ask("FAILOVER", "ABORT")
    seen = look_at(node, server)
    if not seen.accepts_writes():
        return
    if seen.history.terms:
        record(server, advance(seen.history, seen.info, 0))
    server.ask("REPLICAOF", *machine.nobody)
    server.end_clients()
    machine.note(f"Valkey no longer accepts writes on {node}")


def pass_on(machine: Machine, server: Server, to: ServerState) -> bool:
    """Has a server give its task to one of its copies. Writes wait during that time, and none is lost."""
    allow_connection(server, to.password)
    try:
        server.ask("FAILOVER", "TO", machine.link_host, machine.ports[to.node], "TIMEOUT", 5000)
    except Refused as error:
        machine.note(f"Valkey can't pass its task on to {to.node}: {error}")
        return False
    # The server's own limit does not cover its connection to the copy.
    if not wait_until(lambda: server.info()["master_failover_state"] == "no-failover", 8):
        server.ask("FAILOVER", "ABORT")
    return server.info()["role"] == "slave"


# ---- Copying ----


def copy_from(machine: Machine, own: Server, source: ServerState) -> None:
    """Copying begins with deleting, so what only this node has is set aside before."""
    if is_copying(own.info()):
        return
    keep_own(machine, own, source)
    allow_connection(own, source.password)
    try:
        own.ask("REPLICAOF", machine.link_host, machine.ports[source.node])
        # The server tries once a second.
        wait_until(lambda: is_copying(own.info()), 2)
    finally:
        forbid_connection(own)


def is_copying(info: dict[str, str]) -> bool:
    return info.get("master_link_status") == "up" or info.get("master_sync_in_progress") == "1"


def allow_connection(server: Server, password: str) -> None:
    server.ask("CONFIG", "SET", "masterauth", password)


def forbid_connection(server: Server) -> None:
    """A connection that it has already stays."""
    server.ask("CONFIG", "SET", "masterauth", NO_PASSWORD)


def keep_own(machine: Machine, own: Server, source: ServerState) -> None:
    history = look_at(machine.name, own).history
    loss = find_loss(history, source.history)
    # Copying may fail many times.
    if loss == "nothing" or machine.recall("set-aside") == repr(history):
        return
    own.ask("SAVE", limit_s=600)
    folder = own.setting("dir")
    file = os.path.join(folder, own.setting("dbfilename"))
    # relais status knows by the name how much it is.
    if loss == "last seconds":
        os.rename(file, f"{folder}/last-seconds.rdb")
        file = f"{folder}/last-seconds.rdb"
    kept = machine.set_aside(file)
    machine.remember("set-aside", repr(history))
    machine.note(f"Valkey on {machine.name} had data that {source.node} does not have. They are in {kept}")
