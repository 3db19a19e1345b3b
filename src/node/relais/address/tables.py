"""The lease in the kernel: an element of a set in nftables, with a timeout. Without it, packets of the addresses drop.

A marked packet renews it. A change of the rule set would wake all who watch that, and write an audit record each time.
"""

import socket
import struct
from collections.abc import Collection
from contextlib import suppress
from ipaddress import ip_address

from relais.system.nftables import NETLINK_NETFILTER

NAME = "relais_lease"
# Only root can mark a packet: SO_MARK in socket(7).
RENEW, REVOKE = 0x72656C31, 0x72656C30
# The only key of the set.
KEY = "meta mark & 0"
REMOVE = "".join(f"table {family} {NAME}\ndelete table {family} {NAME}\n" for family in ("inet", "netdev"))

# linux/netfilter/nf_tables.h. The first byte of a message type is NFNL_SUBSYS_NFTABLES.
NLM_F_REQUEST, NFPROTO_INET, NFTA_TABLE_NAME = 1, 1, 1
NFT_MSG_NEWTABLE, NFT_MSG_GETTABLE = 0x0A00, 0x0A01
# IEEE 802: for local experiments.
ETHER_TYPE = 0x88B5


def print_rules(ips: Collection[str], interfaces: Collection[str], lease_ms: int, left_ms: int) -> str:
    """ARP needs its own table, and tables share no set. Only its hook sees the announcements of send_arp."""
    element = f"elements = {{ 0 expires {min(left_ms, lease_ms)}ms }};" if left_ms > 0 else ""
    lease = f"set lease {{ type mark; size 1024; flags dynamic,timeout; timeout {lease_ms}ms; {element} }}"
    marks = [
        f"meta mark {RENEW} update @lease {{ {KEY} }} drop",
        f"meta mark {REVOKE} delete @lease {{ {KEY} }} drop",
    ]
    drop, drop_own = f"{KEY} != @lease drop", f"{KEY} != @lease fib daddr type local drop"
    addresses = [("ip" if ip_address(ip).version == 4 else "ip6", ip) for ip in sorted(ips)]
    arp = [f"arp saddr ip {ip} {drop}" for family, ip in addresses if family == "ip"]

    def chain(name: str, hook: str, rules: list[str], priority: int = -500) -> str:
        return "\n".join([f"chain {name} {{ type filter hook {hook} priority {priority};", *rules, "}"])

    lines = [
        f"table inet {NAME} {{",
        lease,
        # After destination NAT. A node in two places also forwards packets to an address that is elsewhere.
        chain("incoming", "prerouting", [f"{family} daddr {ip} {drop_own}" for family, ip in addresses], 0),
        chain("outgoing", "output", [*marks, *(f"{family} saddr {ip} {drop}" for family, ip in addresses)]),
        "}",
        f"table netdev {NAME} {{",
        lease,
        chain("renewals", 'egress device "lo"', marks),
        *(chain(f"arp_{at}", f'egress device "{name}"', arp) for at, name in enumerate(sorted(interfaces))),
        "}",
    ]
    return REMOVE + "\n".join(lines) + "\n"


def is_loaded() -> bool:
    """The reload of a firewall may have flushed the whole rule set."""
    name = NAME.encode() + b"\0"
    body = struct.pack("=B3xHH", NFPROTO_INET, 4 + len(name), NFTA_TABLE_NAME) + name + bytes(-len(name) % 4)
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as kernel:
        kernel.send(struct.pack("=IHHII", 16 + len(body), NFT_MSG_GETTABLE, NLM_F_REQUEST, 0, 0) + body)
        return struct.unpack_from("=4xH", kernel.recv(4096)) == (NFT_MSG_NEWTABLE,)


class Signal:
    """One packet for each table. Both are dropped before any firewall sees them, which the sender gets as an error."""

    def __init__(self, mark: int) -> None:
        self.datagrams = socket.socket(socket.AF_INET, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
        self.frames = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
        for each in (self.datagrams, self.frames):
            each.setsockopt(socket.SOL_SOCKET, socket.SO_MARK, mark)

    def send(self) -> None:
        with suppress(OSError):
            self.datagrams.sendto(b"", ("127.0.0.1", 9))
        with suppress(OSError):
            self.frames.sendto(b"\0", ("lo", ETHER_TYPE))
