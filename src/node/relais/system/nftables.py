"""Reads and writes the packet filter: nft(8). Each function raises Failed."""

import json
import socket
import struct
from contextlib import suppress
from typing import Any

from relais.system.process import run

# linux/netfilter/nfnetlink.h
NETLINK_NETFILTER, NFNLGRP_NFTABLES = 12, 7
# linux/netfilter/nf_tables.h. fail2ban changes the elements of sets all day.
NFT_MSG_DELRULE = 8


def load(commands: str, limit_s: float | None = None) -> None:
    """All of them take effect at once, or none."""
    run("nft", "-f", "-", stdin=commands, limit_s=limit_s)


def replace_table(table: str, content: str, limit_s: float | None = None) -> None:
    """`table` is its family and its name. Without content, it is deleted, also if it is not there."""
    load(f"table {table}\ndelete table {table}\n" + (content and f"table {table} {{\n{content}}}\n"), limit_s)


def refuse_visitors(table: str, addresses: list[str], open_ports: tuple[int, ...] = ()) -> None:
    """For programs that can't answer 503. Health checks pass. No address removes the table."""
    lines = []
    if addresses:
        # Before the addresses of containers are translated.
        lines += ["chain visitors {", "type filter hook prerouting priority raw", "iif lo accept"]
        lines += [f"tcp dport {port} accept" for port in open_ports]
        for address in addresses:
            match = f"{'ip6' if ':' in address else 'ip'} daddr {address}"
            lines += [f"{match} tcp flags syn / syn,ack reject with tcp reset", f"{match} meta l4proto udp drop"]
        lines.append("}")
    replace_table(table, "".join(f"{line}\n" for line in lines), limit_s=10)


def list_objects(kind: str, *words: str) -> list[dict[str, Any]]:
    """Returns the objects of that kind in `nft list WORDS`: libnftables-json(5)."""
    answer = json.loads(run("nft", "--json", "list", *words) or "{}")
    return [each[kind] for each in answer.get("nftables", []) if kind in each]


def open_events() -> socket.socket:
    """It does not block, and gets a message for each change: netlink(7)."""
    events = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_NONBLOCK, NETLINK_NETFILTER)
    events.bind((0, 1 << (NFNLGRP_NFTABLES - 1)))
    return events


def has_changes(events: socket.socket) -> bool:
    """Reads all that waits. Returns whether a table, a chain or a rule has changed: netlink(7)."""
    found = False
    try:
        with suppress(BlockingIOError):
            while messages := events.recv(65536):
                while len(messages) >= 16:
                    length, kind = struct.unpack_from("=IH", messages)
                    found |= kind & 0xFF <= NFT_MSG_DELRULE
                    messages = messages[max(16, (length + 3) & ~3) :]
    except OSError:
        # There were too many.
        return True
    return found
