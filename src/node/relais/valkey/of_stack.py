"""The server of one stack, whose programs run only where it accepts writes, or that of a site's account."""

import glob
import json
import os
from contextlib import suppress
from dataclasses import dataclass

from relais.contracts.valkey import StackSettings
from relais.system import paths
from relais.valkey.cluster import Cluster
from relais.valkey.machine import NOWHERE, STACKS, Machine
from relais.valkey.server_settings import read_settings

# They come from compose.yaml, with the value that a server has without them.
DEFAULTS = {"maxmemory": "0", "maxmemory-policy": "noeviction", "notify-keyspace-events": "", "requirepass": ""}


@dataclass
class StackMachine(Machine):
    def restart_with_settings(self) -> None:
        """Its server has never run without them."""

    def send_programs_to(self, port: int | None) -> None:
        """They know only this node's server."""

    def report(self, cluster: Cluster, *, is_ready: bool) -> None:
        """One stack never moves the others."""

    def follow_settings(self) -> None:
        """A server that runs gets what an apply has changed."""
        settings = read_settings(self.server_file)
        with suppress(OSError), self.connect(self.name) as own:
            for name, default in DEFAULTS.items():
                own.ask("CONFIG", "SET", name, settings.get(name, default))


@dataclass
class SiteMachine(StackMachine):
    account: str = ""

    def send_programs_to(self, port: int | None) -> None:
        """A site runs on every node."""
        Machine.send_programs_to(self, port)

    def rules_for(self, port: int | None) -> str:
        """They come before those for the Valkey of the nodes."""
        host, own = self.own
        to = "drop" if port == NOWHERE else f"dnat ip to {host}:{port or own}"
        return f"""table inet {self.table} {{
          chain lead {{
            type nat hook output priority -110;
            meta skuid "{self.account}" ip daddr 127.0.0.1 tcp dport 6379 {to};
          }}
        }}"""

    def follow_settings(self) -> None:
        """It has none."""


def stack_names() -> list[str]:
    return sorted(os.path.basename(path).removesuffix(".json") for path in glob.glob(f"{STACKS}/*.json"))


def machine_of_stack(name: str) -> StackMachine:
    with open(f"{STACKS}/{name}.json") as file:
        settings: StackSettings = json.load(file)
    kind: type[StackMachine] = SiteMachine if "account" in settings else StackMachine
    machine = kind(
        name=settings["own"],
        address=settings["address"],
        ports=settings["ports"],
        server_file=f"{STACKS}/{name}.conf",
        own=(settings["host"], settings["port"]),
        folder=f"{paths.STACK_VALKEYS}/{name}",
        link_host=settings["host"],
        settings_file=f"{STACKS}/{name}.json",
        title=f"Valkey of {name}",
        table=f"relais_valkey_{settings['host'].replace('.', '_')}",
    )
    if isinstance(machine, SiteMachine):
        machine.account = settings["account"]
    return machine
