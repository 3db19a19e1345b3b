"""This node: its settings, its address, its way to the servers, and where its programs find Valkey."""

import json
import os
import shutil
import syslog
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from typing import Literal

from relais.clients.valkey import Address, Server
from relais.contracts.valkey import Settings
from relais.system import paths
from relais.system.addresses import is_local
from relais.system.files import read_text, remove, write_file
from relais.system.locks import locked
from relais.system.process import attempt, run, succeeds
from relais.valkey.cluster import Cluster
from relais.valkey.nftables import confirms_table
from relais.valkey.program import SETTINGS
from relais.valkey.server_settings import read_settings

# NAME.json and NAME.conf for each stack that has its own server.
STACKS = "/etc/relais/valkeys"
# For send_programs_to: they wait while another server takes over, and try again after a second.
NOWHERE = 0

WAIT_RULES = """table inet relais_valkey {
          chain wait {
            type filter hook output priority 0;
            oifname "lo" tcp dport 6379 tcp flags & (syn | ack) == syn ip daddr != 127.0.0.2 drop;
          }
        }"""
# A client that is refused at ::1 tries 127.0.0.1.
REDIRECT_RULES = """table inet relais_valkey {
          chain redirect_to {
            type nat hook output priority -100;
            ip daddr 127.0.0.1 tcp dport 6379 redirect to :PORT;
          }
          chain refuse { type filter hook output priority 0; ip6 daddr ::1 tcp dport 6379 reject with tcp reset; }
        }"""


def installed_name() -> Literal["valkey", "redis"]:
    """Programs, user, unit and folders of Debian's package all have this name."""
    return "valkey" if shutil.which("valkey-server") else "redis"


@dataclass
class Machine:
    name: str
    # The address of the service.
    address: str
    # For each node, the port at `link_host` that connects to its server: relais-valkey-link.service.
    ports: dict[str, int]
    server_file: str
    # Programs use 127.0.0.1, which may be the server of another node. This one is always the node's own.
    own: Address = ("127.0.0.2", 6379)
    # A server that copies this address accepts no writes, and no other server can copy it.
    nobody: Address = ("127.0.0.1", 1)
    folder: str = paths.VALKEY
    link_host: str = "127.0.0.1"
    settings_file: str = SETTINGS
    # For the journal, and its name as a part of a hand-over.
    title: str = "Valkey"
    set_aside_program: str = f"{paths.PROGRAMS}/set-aside"
    table: str = "relais_valkey"
    rules_seen_at: float = field(default=0, init=False)

    # ---- Servers ----

    def connect(self, node: str, limit_s: float = 2) -> Server:
        server = Server(self.own if node == self.name else (self.link_host, self.ports[node]), limit_s)
        try:
            server.log_in(self.passwords())
            if server.password and server.password not in self.known_passwords():
                self.remember("passwords", json.dumps([server.password, *self.known_passwords()[:3]]))
        except OSError:
            server.close()
            raise
        return server

    def passwords(self) -> Iterator[str]:
        """A server keeps its password until its next start, whatever the file has by now."""
        yield from self.known_passwords()
        if password := read_settings(self.server_file).get("requirepass"):
            yield password

    def known_passwords(self) -> list[str]:
        return list(json.loads(self.recall("passwords") or "[]"))

    def restart_with_settings(self) -> None:
        """Debian starts the server when it is installed, and an admin's may have run before: without our options."""
        try:
            with Server(("127.0.0.1", 6379), 1) as server:
                server.log_in(self.passwords())
                # With our options, this may also be the server of another node.
                if server.setting("replica-announce-port") != "0":
                    return
        except OSError:
            return
        for unit in ("valkey-server.service", "redis-server.service"):
            if succeeds("systemctl", "is-active", "--quiet", unit):
                succeeds("systemctl", "restart", unit)

    # ---- The address, and programs ----

    def has_address(self) -> bool:
        """In a move, it does not count while the writes are still on another node, or already."""
        return is_local(self.address) and not os.path.exists(f"{paths.ELSEWHERE}/{self.title.replace(' ', '-')}")

    def send_programs_to(self, port: int | None) -> None:
        """Redirects localhost:6379 to this port. None: to the node's own server."""
        table = self.rules_for(port)
        rules = f"table inet {self.table}\ndelete table inet {self.table}\n{table}"
        if self.recall("writes-at") == rules and (not table or self.has_rules()):
            return
        attempt("nft", "-f", "-", stdin=rules)
        self.remember("writes-at", rules)
        with suppress(OSError), self.connect(self.name) as own:
            own.end_clients()

    def rules_for(self, port: int | None) -> str:
        if port is None:
            return ""
        return WAIT_RULES if port == NOWHERE else REDIRECT_RULES.replace("PORT", str(port))

    def has_rules(self) -> bool:
        """A firewall that starts again deletes the rules of others. Looks once a second at most."""
        if time.monotonic() < self.rules_seen_at + 1:
            return True
        self.rules_seen_at = time.monotonic()
        return confirms_table(self.table) or succeeds("nft", "list", "table", "inet", self.table)

    def report(self, cluster: Cluster, *, is_ready: bool) -> None:
        cluster.report(is_ready=is_ready)

    # ---- Files ----

    def remember(self, name: str, text: str) -> None:
        """Until the next boot, and only for root."""
        os.makedirs(self.folder, exist_ok=True)
        write_file(f"{self.folder}/{name}", text, mode=0o600, is_durable=False)

    def recall(self, name: str) -> str:
        try:
            return read_text(f"{self.folder}/{name}")
        except OSError:
            return ""

    def forget(self, name: str) -> None:
        remove(f"{self.folder}/{name}")

    @contextmanager
    def alone(self) -> Iterator[None]:
        """The address agent and the watch never act at the same time."""
        os.makedirs(self.folder, exist_ok=True)
        with locked(f"{self.folder}/lock"):
            yield

    def set_aside(self, path: str) -> str:
        """Returns its new path, which is on the disk."""
        return run(self.set_aside_program, path).strip()

    def note(self, text: str) -> None:
        syslog.openlog("relais", 0, syslog.LOG_DAEMON)
        syslog.syslog(syslog.LOG_NOTICE, text.replace("Valkey", self.title, 1))


def this_machine() -> Machine:
    with open(SETTINGS) as file:
        settings: Settings = json.load(file)
    name = installed_name()
    return Machine(settings["own"], settings["address"], settings["ports"], f"/etc/{name}/{name}.conf")
