"""Further ports of a stack behind a site, such as that for ssh. Its programs see the client's address.

podman can't publish them: two versions would need one port, and in two places the ingress would translate a
connection first, which the kernel does only once.
"""

from __future__ import annotations

import json
import threading
from collections.abc import Collection
from contextlib import suppress
from typing import TYPE_CHECKING

from relais.compose.isolation.packet_filter import chain, listed
from relais.contracts.stack_definition import Port
from relais.system import nftables
from relais.system.files import read_text
from relais.system.output import log
from relais.system.process import Failed, run

if TYPE_CHECKING:
    from relais.compose.container import Container
    from relais.compose.stack import Stack

INGRESS_SETTINGS = "/etc/relais/door.json"
# The address of a service in two places: src/config/door.ts
IN_TUNNEL = "169.254.219.10"


def table_of(stack: Stack) -> str:
    return f"relais_stack_{stack.service}_ports"


def ports_of(stack: Stack) -> list[tuple[Container, Port]]:
    return [(each, port) for each in stack.containers.values() for port in each.facts.get("further", [])]


def commands_for(stack: Stack, held: Collection[str]) -> str:
    """For nft(8). Clients of the containers in `held` get no answer, so they try again."""
    table, addresses = f"table ip {table_of(stack)}", [ip for ip in stack.facts.get("addresses", []) if ":" not in ip]
    text = f"{table}\ndelete {table}\n"
    if not ports_of(stack) or not addresses:
        return text
    waiting, targets = [], []
    for each, port in ports_of(stack):
        match = f"{port['protocol']} dport {port['published']}"
        is_first = "tcp flags & (syn | ack) == syn" if port["protocol"] == "tcp" else "ct state new"
        waiting.append(f"ip daddr {listed(addresses)} {match} {is_first} drop")
        if each.name not in held:
            targets += [f"{arrival} {match} dnat to {each.ip}:{port['target']}" for arrival in arrivals(addresses)]
    rules = chain("waiting", ["type filter hook input priority -10;", *waiting])
    if targets:
        rules += chain("clients", ["type nat hook prerouting priority -110;", *targets])
        rules += chain("own_calls", ["type nat hook output priority -110;", *targets])
        # Otherwise a neighbour would get the answer directly, from an address that it has not asked.
        inside = f"ip saddr {stack.subnet} ip daddr {stack.subnet} ct status dnat masquerade"
        rules += chain("neighbours", ["type nat hook postrouting priority 95;", inside])
    return f"{text}{table} {{\n{rules}}}\n"


def arrivals(addresses: list[str]) -> list[str]:
    """In two places, clients come to the node itself, and its own programs may call either node."""
    if IN_TUNNEL not in addresses:
        return [f"ip daddr {listed(addresses)}"]
    families = json.loads(read_text(INGRESS_SETTINGS) or "{}").get("families", [])
    public = [ip for each in families[:1] for ip in (*each["public"], *each["other_public"])]
    return ["ip daddr != 127.0.0.0/8 fib daddr type local", f"ip daddr {listed([*addresses, *public])}"]


def publish(stack: Stack, held: Collection[str]) -> None:
    """The caller has the `pause_lock` of the stack."""
    if ports_of(stack):
        try:
            nftables.load(commands_for(stack, held))
        except Failed as why:
            log(f"its further ports can't be published: {why}")
        forget_udp(stack)


def forget_udp(stack: Stack) -> None:
    """A client that keeps sending would keep its former target for ever. Nobody waits for this."""
    numbers = [str(port["published"]) for _, port in ports_of(stack) if port["protocol"] == "udp"]

    def forget() -> None:
        addresses = stack.facts["addresses"]
        # After relais has left, no ingress translates what comes to the node itself.
        own = run("hostname", "--all-ip-addresses").split() if IN_TUNNEL in addresses else []
        untranslated = [f"--orig-dst={ip}" for ip in (*addresses, *own) if ":" not in ip]
        for number in numbers:
            for which in "--dst-nat", *untranslated:
                # It fails if there is none.
                with suppress(Failed):
                    run("conntrack", "--delete", "-p", "udp", "--orig-port-dst", number, which)

    if numbers:
        threading.Thread(target=forget).start()
