"""Shares out the connections of a database server among the stacks.

Any stack may use what is free, until all stacks together have three quarters of max_connections. From then on, one that
has more than an equal part of these waits for its next connection: the kernel sends a dropped SYN again.
"""

import time
import zlib
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress

from relais.compose.isolation.packet_filter import chain, listed
from relais.system.process import Failed, Options, run

PORTS = {"mariadb": 3306, "postgresql": 5432}
MARIADB = ("mariadb", "--no-defaults", "-NBe", "SELECT @@max_connections")
# Accounts of the node with their commands. The first answer counts.
QUESTIONS: dict[str, dict[str, Sequence[str]]] = {
    "mariadb": {"mysql": (*MARIADB, "--user=mysql"), "root": MARIADB},
    "postgresql": {"postgres": ("psql", "-XAtc", "SHOW max_connections")},
}
ASK_S = 300


def group_of(stack: str) -> int:
    """Its proxies to the database run as root with this group, by which nftables knows their connections."""
    return 40_000 + zlib.crc32(stack.encode()) % 20_000


def rules_for(stacks: Mapping[str, Sequence[str]], allowed: Mapping[str, int]) -> str:
    """The keys are engines. `ct count` counts the open connections that have passed it: nft(8)."""
    text, first = "", []
    for engine in sorted({*stacks} & {*allowed}):
        total, groups = allowed[engine] * 3 // 4, listed(map(group_of, stacks[engine]))
        is_over = f"add @{engine}_open {{ meta skgid ct count over {max(1, total // len(stacks[engine]))} }}"
        text += f"set {engine}_open {{ typeof meta skgid; size 1024; flags dynamic; }}\n"
        text += chain(f"{engine}_full", [f"{is_over} update @waiting {{ meta skgid }} drop"])
        text += chain(engine, [f"ct count over {total} goto {engine}_full", is_over])
        is_new = f"tcp dport {PORTS[engine]} tcp flags & (syn | ack) == syn"
        first.append(f"{is_new} meta skuid 0 meta skgid {groups} goto {engine}")
    waiting = "set waiting { typeof meta skgid; size 1024; flags dynamic,timeout; timeout 10m; }\n"
    return text and waiting + text + chain("connections", ["type filter hook output priority -150;", *first])


class Servers:
    """The admin may change max_connections. Before a server has answered, it has no limit."""

    def __init__(self) -> None:
        self.allowed: dict[str, int] = {}
        self.next_at: dict[str, float] = {}

    def ask(self, engines: Iterable[str]) -> None:
        for engine in (each for each in engines if time.monotonic() >= self.next_at.get(each, 0)):
            for user, words in QUESTIONS[engine].items():
                with suppress(Failed, KeyError, ValueError):
                    self.allowed[engine] = int(run(*words, limit_s=3, options=Options(user, user)))
                    self.next_at[engine] = time.monotonic() + ASK_S
                    break
