"""Asks the Valkey that accepts writes how far each replica has got. A page without a write costs one ROLE."""

import json
import time
from collections.abc import Generator, Iterator, Set
from contextlib import suppress
from typing import NamedTuple

from relais.clients.valkey import Server
from relais.contracts.answers import Valkey as Settings
from relais.system.files import read_text

PAUSE_MS = 100
# WAIT sends this to the replicas. They confirm all before it.
QUESTION = b"*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\n*\r\n"


class Offsets(NamedTuple):
    written: int
    confirmed: dict[str, int]


class Valkey:
    def __init__(self, own: str, settings: Settings) -> None:
        self.own, self.settings, self.title = own, settings, settings["title"]
        self.nodes = {port: node for node, port in settings["ports"].items()}
        self.server: Server | None = None
        # Its node, and an offset at which nothing but the question has followed the last write.
        self.primary, self.asked_at = own, -1

    def follow(self, awaited: Set[str]) -> Generator[Set[str], None, None]:
        while True:
            with suppress(OSError):
                yield from self.ask(self.server or self.connect(), awaited)
            if self.server is not None:
                self.server.close()
            self.server = None
            yield set()
            time.sleep(PAUSE_MS / 4000)

    def forget(self) -> None:
        """It asks each time."""

    def ask(self, server: Server, awaited: Set[str]) -> Generator[Set[str], None, None]:
        now = self.read_offsets(server)
        needed = now.written - (len(QUESTION) if now.written == self.asked_at else 0)
        while True:
            yield {self.primary, *(node for node, offset in now.confirmed.items() if offset >= needed)}
            replicas = now.confirmed.keys() & awaited
            if all(now.confirmed[node] >= needed for node in replicas):
                time.sleep(PAUSE_MS / 4000)
                now = self.read_offsets(server)
                continue
            # WAIT is about the client's own writes. This one changes no data, and no pattern subscribes to it.
            server.ask("SPUBLISH", "relais", "")
            before = self.read_offsets(server).written
            server.ask("WAIT", len(replicas), PAUSE_MS)
            now = self.read_offsets(server)
            if now.written == before + len(QUESTION):
                self.asked_at = now.written

    def read_offsets(self, server: Server) -> Offsets:
        role, written, replicas, *_ = server.ask("ROLE")
        if role != "master":
            raise OSError("it accepts no writes")
        return Offsets(written, {self.nodes[int(port)]: int(at) for _, port, at in replicas if int(port) in self.nodes})

    def connect(self) -> Server:
        """Programs of another service, and those that a move leaves behind, write on another node."""
        server = self.log_in(self.settings["host"], self.settings["port"])
        self.primary, self.asked_at = self.own, -1
        role, host, port, *_ = server.ask("ROLE")
        if role == "slave" and port in self.nodes:
            server.close()
            self.primary = self.nodes[port]
            return self.log_in(host, port)
        return server

    def log_in(self, host: str, port: int) -> Server:
        self.server = Server((host, port), 1)
        self.server.log_in(self.read_passwords())
        return self.server

    def read_passwords(self) -> Iterator[str]:
        yield from json.loads(read_text(self.settings["passwords"]) or "[]")
