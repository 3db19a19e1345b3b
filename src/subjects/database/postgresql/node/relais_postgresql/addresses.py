"""Asks the kernel for this machine's addresses: rtnetlink(7). The start of ip(8) each second would cost more."""

import socket
import struct
from collections.abc import Iterable, Iterator
from ipaddress import ip_address

RTM_GETADDR, DUMP_REQUEST, NLMSG_ERROR, NLMSG_DONE = 22, 0x301, 2, 3
IFA_ADDRESS, IFA_LOCAL, IFA_F_PERMANENT = 1, 2, 0x80
# Lengths of struct nlmsghdr and struct ifaddrmsg.
HEAD, ADDRESS_HEAD = 16, 8


def find_present(addresses: Iterable[str]) -> frozenset[str]:
    here = {address for address, _ in list_addresses()}
    return frozenset(each for each in addresses if ip_address(each).packed in here)


def find_held(addresses: Iterable[str]) -> frozenset[str]:
    """An address that has left stays for its open connections, but with a lifetime."""
    here = {address for address, flags in list_addresses() if flags & IFA_F_PERMANENT}
    return frozenset(each for each in addresses if ip_address(each).packed in here)


def list_addresses() -> Iterator[tuple[bytes, int]]:
    """Yields each address with its flags. Raises OSError."""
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


def read_address(message: bytes) -> tuple[bytes, int]:
    """On a link to one peer, IFA_ADDRESS is that of the peer."""
    found: dict[int, bytes] = {}
    at = ADDRESS_HEAD
    while at + 4 <= len(message):
        length, kind = struct.unpack_from("=HH", message, at)
        found[kind] = message[at + 4 : at + length]
        at += max(4, (length + 3) & ~3)
    return found.get(IFA_LOCAL, found.get(IFA_ADDRESS, b"")), message[2]
