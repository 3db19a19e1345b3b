"""Holds new connections to a stack that does not serve. waiting.py takes over if that lasts."""

from __future__ import annotations

import os
from contextlib import suppress
from typing import TYPE_CHECKING

from relais.compose.network import ports as further
from relais.system import nftables
from relais.system.paths import STACKS, held_port

if TYPE_CHECKING:
    from relais.compose.stack import Stack


def put_hold(stack: Stack, *, is_held: bool) -> None:
    """A browser tries a new connection again for half a minute. This comes before podman's own rules."""
    if stack.is_in_docker():
        return
    ports = {port["published"] for each in stack.facts.get("containers", []) for port in each["ports"]}
    addresses = [each for each in stack.facts.get("addresses", []) if ":" not in each]
    # Behind a site, its web server waits in the same way. The other sites have the same address and port.
    hook, addresses = ("output", ["127.0.0.1"]) if "site" in stack.facts else ("prerouting", addresses)
    table = f"table ip relais_stack_{stack.service}"
    text = f"{table}\ndelete {table}\n"
    if is_held and ports and addresses:
        text += f"""{table} {{
  chain visitors {{
    type filter hook {hook} priority -400;
    ip daddr {{ {", ".join(addresses)} }} tcp dport {{ {", ".join(map(str, ports))} }} tcp flags syn drop
  }}
}}
"""
    with suppress(OSError):
        nftables.load(text + further.commands_for(stack, stack.containers if is_held else ()))
    further.forget_udp(stack)
    # For the waiting room, and for relais-visitors, which must not take those who wait for a traffic spike.
    for port in ports if "site" in stack.facts else ():
        os.makedirs(STACKS, exist_ok=True)
        # With "w", it would be empty for a moment, and a room would let its visitors go.
        with open(held_port(port), "a") as mark:
            mark.truncate(1 if is_held else 0)
