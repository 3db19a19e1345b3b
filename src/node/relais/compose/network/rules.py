"""Restores the firewall rules of a stack. A reload of the firewall deletes them.

Without them, its published port accepts connections and never answers: podman-network-reload(1).
"""

import re
import select
import time
from contextlib import suppress

from relais.compose.network.forwarding import allow_forwarding, allow_in_firewalld, allow_ports
from relais.compose.network.ports import ports_of, table_of
from relais.compose.stack import Stack
from relais.system import nftables
from relais.system.files import read_text
from relais.system.output import log
from relais.system.process import run

# The old backend of iptables reports no changes.
LEGACY_S, LONGEST_S = 3, 60
MOST_RELOADS_IN_A_ROW = 3


class RuleKeeper:
    def __init__(self, stack: Stack) -> None:
        self.stack, self.reloads, self.reloaded_at, self.has_seen_rules = stack, 0, 0.0, False

    def keep(self) -> None:
        """Returns when the stack ends."""
        with nftables.open_events() as events:
            next_at, before = 0.0, self.connected()
            while not self.stack.ending.is_set():
                select.select([events], [], [], 1)
                connected = self.connected()
                is_changed, before = nftables.has_changes(events) or connected != before, connected
                if not is_changed and time.monotonic() < next_at:
                    continue
                try:
                    self.restore()
                except (OSError, ValueError) as why:
                    log(f"its firewall rules can't be restored: {why}")
                # A second look follows each change, because firewalld answers only after its start.
                is_soon = is_changed or (connected and has_legacy_tables())
                next_at = time.monotonic() + (LEGACY_S if is_soon else LONGEST_S)
                self.stack.ending.wait(0.3)

    def connected(self) -> list[str]:
        return [name for name, each in self.stack.containers.items() if each.has_network()]

    def restore(self) -> None:
        stack, names = self.stack, self.connected()
        # First, because no answer may leave without it.
        stack.queue_packets()
        tables = {chain["table"] for chain in nftables.list_objects("chain", "chains")}
        if f"relais_stack_{stack.service}" not in tables:
            stack.restore_hold()
        if ports_of(stack) and table_of(stack) not in tables:
            stack.publish()
        if "overlap" in stack.facts and stack.overlap:
            stack.overlap.restore_route(tables)
        if not names or stack.ending.is_set():
            return
        of_podman = ("nft", "list", "table", "inet", "netavark") if "netavark" in tables else ("iptables-save", "-tnat")
        containers = (each for name, each in stack.containers.items() if name in names)
        addresses = {each.ip for each in containers for port in each.facts["ports"] if ":" not in port["ip"]}
        if has_rules(run(*of_podman), stack.subnet, addresses):
            self.reloads, self.has_seen_rules = 0, True
        # A container that ends takes its rules along.
        elif names == self.connected() and self.may_reload():
            self.reloads, self.reloaded_at = self.reloads + 1, time.monotonic()
            log("its firewall rules are gone, and are restored")
            stack.reload_network()
        allow_forwarding(stack.bridge)
        if ports_of(stack):
            allow_ports(stack.bridge)
        allow_in_firewalld(stack.subnet)

    def may_reload(self) -> bool:
        """Each reload interrupts the network. With another firewall_driver of podman, no rules are ever found."""
        is_time = self.has_seen_rules and time.monotonic() - self.reloaded_at > LEGACY_S * self.reloads
        return self.reloads < MOST_RELOADS_IN_A_ROW or is_time


def has_legacy_tables() -> bool:
    """On a machine that is a container itself, root may be unable to read that file."""
    with suppress(OSError):
        return bool(read_text("/proc/net/ip_tables_names"))
    return False


def has_rules(listed: str, subnet: str, addresses: set[str]) -> bool:
    """podman uses nftables on Debian 13, and iptables on Debian 12. The containers at `addresses` publish ports."""
    translated = set(re.findall(r"(?:dnat ip to|--to-destination) ([\d.]+):", listed))
    hooks = len(re.findall(r"(?:jump|-j) NETAVARK-HOSTPORT-DNAT", listed))
    is_masked = f"saddr {subnet} jump nv_" in listed or f"POSTROUTING -s {subnet} -j NETAVARK-" in listed
    return is_masked and addresses <= translated and (hooks >= 2 or not addresses)
