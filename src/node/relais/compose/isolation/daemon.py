"""Keeps stacks apart from each other and from PHP, as stack-isolation.service.

It acts on stacks that run, so none restarts or waits for it. `systemctl stop` undoes all; a crash or a shutdown does
not.
"""

import json
import os
import select
import signal
import socket
import time
from collections.abc import Callable
from contextlib import suppress

from relais.compose import volumes
from relais.compose.isolation import connections, memory, packet_filter
from relais.contracts.stack_isolation import IsolationSettings, IsolationState
from relais.system import nftables
from relais.system.files import read_text, write_file
from relais.system.output import log
from relais.system.package import Inputs
from relais.system.paths import STACK_ISOLATION
from relais.system.process import attempt

# A server that relais has left has the second one.
SETTINGS = ("/etc/relais/stack-isolation.json", "/etc/site/stack-isolation.json")
# For relais status.
STATE = f"{STACK_ISOLATION}/state.json"
TICK_S, REVIEW_S = 2, 30


class Isolation:
    def __init__(self) -> None:
        self.settings: IsolationSettings | None = None
        # It reads new settings without a restart.
        self.program = Inputs()
        self.filter, self.limits = packet_filter.Table("isolation"), packet_filter.Table("connections")
        self.servers, self.memory = connections.Servers(), memory.Memory()
        self.problems: dict[str, str] = {}
        self.review_at, self.stamps = 0.0, read_stamps()

    def keep(self, events: bytes) -> None:
        """Starts no program unless something has changed or it is time for a review: a move causes many events."""
        self.stamps = read_stamps()
        text = next(filter(None, map(read_text, SETTINGS)), "")
        before, self.settings = self.settings, json.loads(text) if text else self.settings
        if not self.settings:
            return
        settings, is_review = self.settings, before != self.settings or time.monotonic() >= self.review_at
        for table in self.filter, self.limits:
            table.is_doubtful |= is_review or table.name.encode() in events
        self.attempt("networks", lambda: self.filter.keep(packet_filter.rules_for(settings)))
        self.attempt("volumes", lambda: volumes.keep_closed(settings["stacks"], settings["volumes"]))
        self.keep_memory()
        if is_review:
            self.attempt("memory limit", self.memory.keep_limit)
            self.attempt("PHP", lambda: volumes.hide_from_php(settings["php"], settings["hidden"]))
            self.servers.ask(settings["connections"])
        rules = connections.rules_for(settings["connections"], self.servers.allowed)
        self.attempt("connections", lambda: self.limits.keep(rules))
        if is_review:
            self.review_at = time.monotonic() + (TICK_S if self.problems else REVIEW_S)
            with suppress(OSError):
                self.report(settings)

    def keep_memory(self) -> None:
        self.attempt("memory", lambda: self.memory.keep(self.settings["isolated"] if self.settings else []))

    def wait(self, sources: list[int]) -> list[int]:
        """Until an event or a review. The kernel reports a lack of memory only when it is too late."""
        while not (ready := select.select(sources, [], [], TICK_S)[0]):
            if time.monotonic() >= self.review_at or read_stamps() != self.stamps or self.program.has_changed():
                break
            self.keep_memory()
        return ready

    def attempt(self, part: str, work: Callable[[], None]) -> None:
        try:
            work()
            self.problems.pop(part, None)
        except OSError as why:
            if self.problems.get(part) != str(why):
                log(f"{part}: {why}")
            self.problems[part] = str(why)

    def report(self, settings: IsolationSettings) -> None:
        waiting = self.limits.elements("waiting")
        state: IsolationState = {
            "problems": [f"{part}: {why}" for part, why in self.problems.items()],
            "refused": packet_filter.name_targets(settings, self.filter.elements("refused")),
            "waiting": [name for name in settings["isolated"] if connections.group_of(name) in waiting],
            "largest": self.memory.marked,
        }
        write_file(STATE, json.dumps(state), is_durable=False)

    def undo(self) -> None:
        stacks, php = (self.settings["stacks"], self.settings["php"]) if self.settings else ([], [])
        self.attempt("networks", lambda: self.filter.keep(""))
        self.attempt("connections", lambda: self.limits.keep(""))
        self.attempt("volumes", lambda: volumes.keep_closed(stacks, []))
        self.attempt("PHP", lambda: volumes.hide_from_php(php, []))
        self.attempt("memory", lambda: memory.mark(memory.find_processes(), ""))


def read_stamps() -> list[int]:
    """They change with the settings, and with a new stack's volumes."""
    stamps = []
    for path in (*SETTINGS, volumes.VOLUMES):
        with suppress(FileNotFoundError):
            stamps.append(os.stat(path).st_ctime_ns)
    return stamps


def read_events(events: socket.socket) -> bytes:
    """Each has the name of its table. After an overflow, any may have changed."""
    found = b""
    try:
        while True:
            found += events.recv(65536)
    except BlockingIOError:
        return found
    except OSError:
        return f"{packet_filter.PREFIX}isolation {packet_filter.PREFIX}connections".encode()


def main() -> None:
    """podman adds rules for a new network before a program starts in it, so that is an event of nftables, too."""
    isolation, (stopped, stop) = Isolation(), os.pipe()
    signal.signal(signal.SIGTERM, lambda *_: os.write(stop, b"x"))
    with nftables.open_events() as events:
        while not isolation.program.has_changed():
            isolation.keep(read_events(events))
            time.sleep(0.1)
            if stopped in isolation.wait([events.fileno(), stopped]):
                if attempt("systemctl", "is-system-running").text.strip() != "stopping":
                    isolation.undo()
                return
