"""Asks the kernel for this machine's addresses: rtnetlink(7). The start of ip(8) each second would cost more.

"The address is here" has three meanings, and each caller chooses one:
    find_present   an interface has it. That includes one which has left, and stays for its open connections
    find_held      an interface has it permanently, so this node serves it
    is_local       the kernel delivers its packets here
"""

import socket
import struct
from collections.abc import Iterable, Iterator
from ipaddress import ip_address

RTM_GETADDR, DUMP_REQUEST, NLMSG_ERROR, NLMSG_DONE = 22, 0x301, 2, 3
IFA_ADDRESS, IFA_LOCAL, IFA_F_PERMANENT = 1, 2, 0x80
RTM_NEWROUTE, RTM_GETROUTE, NLM_F_REQUEST, RTA_DST, RTN_LOCAL = 24, 26, 1, 1, 2
# Lengths of struct nlmsghdr and struct ifaddrmsg.
HEAD, ADDRESS_HEAD = 16, 8


def find_present(addresses: Iterable[str]) -> frozenset[str]:
    here = {address for address, _, _ in list_addresses()}
    return frozenset(each for each in addresses if ip_address(each).packed in here)


def is_on(interface: str, ip: str) -> bool:
    """Whether it is present on this interface."""
    try:
        wanted = socket.if_nametoindex(interface), ip_address(ip).packed
    except OSError:
        return False
    return any((index, address) == wanted for address, _, index in list_addresses())


def find_held(addresses: Iterable[str]) -> frozenset[str]:
    """An address that has left stays for its open connections, but with a lifetime."""
    here = {address for address, flags, _ in list_addresses() if flags & IFA_F_PERMANENT}
    return frozenset(each for each in addresses if ip_address(each).packed in here)


def is_local(ip: str) -> bool:
    """Asks for the route to it. A bind would not do: with ip_nonlocal_bind, that succeeds on every node."""
    packed = ip_address(ip).packed
    family = socket.AF_INET if len(packed) == 4 else socket.AF_INET6
    body = struct.pack("=BB10xHH", family, 8 * len(packed), 4 + len(packed), RTA_DST) + packed
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as routes:
        routes.send(struct.pack("=IHHII", 16 + len(body), RTM_GETROUTE, NLM_F_REQUEST, 0, 0) + body)
        kind, route_type = struct.unpack_from("=4xH17xB", routes.recv(4096))
    return bool(kind == RTM_NEWROUTE and route_type == RTN_LOCAL)


def list_addresses() -> Iterator[tuple[bytes, int, int]]:
    """Yields each address with its flags and the index of its interface. Raises OSError."""
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as kernel:
        kernel.send(struct.pack("=IHHII8x", HEAD + ADDRESS_HEAD, RTM_GETADDR, DUMP_REQUEST, 1, 0))
        while True:
            answer, at = kernel.recv(1 << 16), 0
            while at < len(answer):
                length, kind = struct.unpack_from("=IH", answer, at)
                if kind == NLMSG_ERROR:
                    raise OSError("the kernel does not list its addresses")
                if kind == NLMSG_DONE:
                    return
                yield read_address(answer[at + HEAD : at + length])
                at += (length + 3) & ~3


def read_address(message: bytes) -> tuple[bytes, int, int]:
    """On a link to one peer, IFA_ADDRESS is that of the peer."""
    found: dict[int, bytes] = {}
    at = ADDRESS_HEAD
    while at + 4 <= len(message):
        length, kind = struct.unpack_from("=HH", message, at)
        found[kind] = message[at + 4 : at + length]
        at += max(4, (length + 3) & ~3)
    return found.get(IFA_LOCAL, found.get(IFA_ADDRESS, b"")), message[2], struct.unpack_from("=I", message, 4)[0]
