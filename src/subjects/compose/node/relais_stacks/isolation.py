"""Made by relais: keeps stacks apart from each other and from PHP, as stack-isolation.service.

It acts on stacks that run, so none restarts or waits for it. `systemctl stop` undoes all; a crash or a shutdown does
not.
"""

import glob
import json
import os
import select
import signal
import socket
import subprocess
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from relais_stacks import connections, memory, packet_filter, volumes
from relais_stacks.programs import Failed
from relais_stacks.rules import NETLINK_NETFILTER, NFNLGRP_NFTABLES
from relais_stacks.running import log, read_text, write_text

# `Settings` in src/subjects/compose/isolation/settings.ts. A server that relais has left has the second one.
SETTINGS = ("/etc/relais/stack-isolation.json", "/etc/site/stack-isolation.json")
# For relais status.
STATE = "/run/stack-isolation/state.json"
TICK_S, REVIEW_S = 2, 30


class Isolation:
    def __init__(self) -> None:
        self.settings: dict[str, Any] = {}
        self.filter, self.limits = packet_filter.Table("isolation"), packet_filter.Table("connections")
        self.servers, self.memory = connections.Servers(), memory.Memory()
        self.problems: dict[str, str] = {}
        self.review_at, self.stamps = 0.0, read_stamps()

    def keep(self, events: bytes) -> None:
        """Starts no program unless something has changed or a review is due: a move causes many events."""
        self.stamps = read_stamps()
        text = next(filter(None, map(read_text, SETTINGS)), "")
        before, self.settings = self.settings, json.loads(text) if text else self.settings
        settings, is_due = self.settings, before != self.settings or time.monotonic() >= self.review_at
        if not settings:
            return
        for table in self.filter, self.limits:
            table.is_doubtful |= is_due or table.name.encode() in events
        self.attempt("networks", lambda: self.filter.keep(packet_filter.rules_for(settings)))
        self.attempt("volumes", lambda: volumes.keep_closed(settings["stacks"], settings["volumes"]))
        self.keep_memory()
        if is_due:
            self.attempt("memory limit", self.memory.keep_limit)
            self.attempt("PHP", lambda: volumes.hide_from_php(settings["php"], settings["hidden"]))
            self.servers.ask(settings["connections"])
        rules = connections.rules_for(settings["connections"], self.servers.allowed)
        self.attempt("connections", lambda: self.limits.keep(rules))
        if is_due:
            self.review_at = time.monotonic() + (TICK_S if self.problems else REVIEW_S)
            with suppress(Failed, OSError):
                self.report()

    def keep_memory(self) -> None:
        self.attempt("memory", lambda: self.memory.keep(self.settings.get("isolated", [])))

    def wait(self, sources: list[int]) -> list[int]:
        """Until an event or a review. The kernel reports a lack of memory only when it is too late."""
        while not (ready := select.select(sources, [], [], TICK_S)[0]):
            if time.monotonic() >= self.review_at or read_stamps() != self.stamps:
                break
            self.keep_memory()
        return ready

    def attempt(self, part: str, work: Callable[[], None]) -> None:
        try:
            work()
            self.problems.pop(part, None)
        except (Failed, OSError) as why:
            if self.problems.get(part) != str(why):
                log(f"{part}: {why}")
            self.problems[part] = str(why)

    def report(self) -> None:
        waiting = self.limits.elements("waiting")
        state = {
            "problems": [f"{part}: {why}" for part, why in self.problems.items()],
            "refused": packet_filter.name_targets(self.settings, self.filter.elements("refused")),
            "waiting": [name for name in self.settings["isolated"] if connections.group_of(name) in waiting],
            "largest": self.memory.marked,
        }
        write_text(STATE, json.dumps(state))

    def undo(self) -> None:
        self.attempt("networks", lambda: self.filter.keep(""))
        self.attempt("connections", lambda: self.limits.keep(""))
        self.attempt("volumes", lambda: volumes.keep_closed(self.settings.get("stacks", []), []))
        self.attempt("PHP", lambda: volumes.hide_from_php(self.settings.get("php", []), []))
        self.attempt("memory", lambda: memory.mark(memory.find_processes(), ""))


def read_stamps() -> list[int]:
    """They change with the settings, a new stack's volumes, and the modules."""
    stamps = []
    for path in (*SETTINGS, volumes.VOLUMES, os.path.dirname(__file__)):
        with suppress(FileNotFoundError):
            stamps.append(os.stat(path).st_ctime_ns)
    return stamps


def version() -> int:
    """Changes when an apply replaces a module. The time of their folder also changes when they are compiled."""
    return sum(os.stat(each).st_mtime_ns for each in glob.glob(f"{os.path.dirname(__file__)}/*.py"))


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
    isolation, started_as, (stopped, stop) = Isolation(), version(), os.pipe()
    signal.signal(signal.SIGTERM, lambda *_: os.write(stop, b"x"))
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_NONBLOCK, NETLINK_NETFILTER) as events:
        events.bind((0, 1 << (NFNLGRP_NFTABLES - 1)))
        while version() == started_as:
            isolation.keep(read_events(events))
            time.sleep(0.1)
            if stopped in isolation.wait([events.fileno(), stopped]):
                state = subprocess.run(["systemctl", "is-system-running"], capture_output=True, check=False).stdout
                if state.strip() != b"stopping":
                    isolation.undo()
                return


if __name__ == "__main__":
    main()
