"""Asks the kernel how many requests wait at a socket, as ss(8) does: sock_diag(7)."""

import socket
import struct
from collections import Counter
from collections.abc import Iterator, Sequence
from functools import lru_cache
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network
from typing import NamedTuple

NETLINK_SOCK_DIAG, SOCK_DIAG_BY_FAMILY, DUMP_REQUEST, NLMSG_ERROR, NLMSG_DONE = 4, 20, 0x301, 2, 3
ESTABLISHED, SYN_SENT, LISTEN = 1, 2, 10
UDIAG_SHOW_NAME, UDIAG_SHOW_RQLEN, UNIX_DIAG_NAME, UNIX_DIAG_RQLEN = 0x1, 0x10, 0, 4
INET_DIAG_INFO = 2
# Positions in struct inet_diag_msg, and in struct tcp_info.
FAMILY, STATE, OWN_PORT, PEER, READ_QUEUE, INET_HEAD = 0, 1, 4, 24, 56, 72
LAST_SENT, LAST_RECEIVED, BYTES_RECEIVED = 44, 52, 128

Networks = Sequence[IPv4Network | IPv6Network]


def unix_queue(path: str, now: float) -> int:
    """Returns the connections that the listener at this path has not accepted yet."""
    name = path.encode()
    for message in list_unix_listeners(now):
        if name not in message:
            continue
        found = attributes(message, 16)
        # The name is the one with which it was made, and /var/run is a link to /run.
        if found.get(UNIX_DIAG_NAME, b"").rstrip(b"\0").removeprefix(b"/var") == name:
            return int(struct.unpack_from("=I", found[UNIX_DIAG_RQLEN])[0])
    return 0


@lru_cache(maxsize=1)
def list_unix_listeners(_now: float) -> list[bytes]:
    """The kernel lists them all anyway. So it is asked once in a turn, and not for each of fifty sites."""
    request = struct.pack("=BBxxIIIII", socket.AF_UNIX, 0, 1 << LISTEN, 0, UDIAG_SHOW_NAME | UDIAG_SHOW_RQLEN, 0, 0)
    return list(dump(request))


def accept_queue(ports: tuple[int, ...]) -> int:
    """Returns the connections that the listeners at these TCP ports have not accepted yet."""
    return sum(
        struct.unpack_from("=I", message, READ_QUEUE)[0]
        for message in tcp_sockets(1 << LISTEN, 0)
        if struct.unpack_from("!H", message, OWN_PORT)[0] in ports
    )


def active_connections(ports: tuple[int, ...], within_s: float, proxies: Networks = ()) -> list[int]:
    """Returns for each client its connections at these TCP ports that have sent something within that time.

    All `proxies` count as one client: a CDN spreads the requests of one browser over many of its addresses.
    """
    active = (each for each in connections(0) if each.has_received and each.received_ms < 1000 * within_s)
    clients: Counter[bytes] = Counter()
    for peer, count in Counter(each.peer for each in active if each.own_port in ports).items():
        address = IPv4Address(peer) if len(peer) == 4 else IPv6Address(peer).ipv4_mapped or IPv6Address(peer)
        clients[b"" if any(address in network for network in proxies) else peer] += count
    return list(clients.values())


class Connection(NamedTuple):
    own_port: int
    peer: bytes
    is_made: bool
    has_received: bool
    # The times since the last data.
    sent_ms: int
    received_ms: int


def unanswered(port: int) -> list[Connection]:
    """Returns the connections to this TCP port on which this machine has spoken last, and those not made yet."""
    return [each for each in connections(port) if not each.has_received or each.sent_ms < each.received_ms]


def connections(to_port: int) -> Iterator[Connection]:
    for message in tcp_sockets(1 << ESTABLISHED | 1 << SYN_SENT, to_port):
        info = attributes(message, INET_HEAD).get(INET_DIAG_INFO, b"")
        if len(info) >= BYTES_RECEIVED + 8:
            yield Connection(
                own_port=struct.unpack_from("!H", message, OWN_PORT)[0],
                peer=message[PEER : PEER + (4 if message[FAMILY] == socket.AF_INET else 16)],
                is_made=message[STATE] == ESTABLISHED,
                has_received=struct.unpack_from("=Q", info, BYTES_RECEIVED)[0] > 0,
                sent_ms=struct.unpack_from("=I", info, LAST_SENT)[0],
                received_ms=struct.unpack_from("=I", info, LAST_RECEIVED)[0],
            )


def tcp_sockets(states: int, to_port: int) -> Iterator[bytes]:
    """The kernel leaves out sockets that lead to another port, unless it is 0."""
    extensions = 1 << (INET_DIAG_INFO - 1) if states & 1 << ESTABLISHED else 0
    for family in (socket.AF_INET, socket.AF_INET6):
        head = struct.pack("=BBBxI", family, socket.IPPROTO_TCP, extensions, states)
        yield from dump(head + struct.pack("!HH44x", 0, to_port))


def dump(request: bytes) -> Iterator[bytes]:
    """Yields nothing where the kernel lacks the module for this family."""
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_SOCK_DIAG) as kernel:
        kernel.send(struct.pack("=IHHII", 16 + len(request), SOCK_DIAG_BY_FAMILY, DUMP_REQUEST, 1, 0) + request)
        while True:
            answer, at = kernel.recv(1 << 16), 0
            while at < len(answer):
                length, kind = struct.unpack_from("=IH", answer, at)
                if kind in (NLMSG_DONE, NLMSG_ERROR):
                    return
                yield answer[at + 16 : at + length]
                at += (length + 3) & ~3


def attributes(message: bytes, at: int) -> dict[int, bytes]:
    found = {}
    while at + 4 <= len(message):
        length, kind = struct.unpack_from("=HH", message, at)
        found[kind] = message[at + 4 : at + length]
        at += max(4, (length + 3) & ~3)
    return found
