"""The part of a planned move that is done while visitors are still served.

The next node creates the containers, and this one stops the workers. Each is asked for by a file that ends by itself,
so a move that is refused or interrupted leaves nothing behind.
"""

import ipaddress
import os
import struct
import time
from collections.abc import Collection, Iterator, Mapping

from relais.system.files import touch

REQUEST_S = 60

# The column `st` of a socket that waits for others: proc_net(5).
WAITING = {"tcp": "0A", "tcp6": "0A", "udp": "07", "udp6": "07"}
ACCEPTS = "00010000"


class Request:
    """From a command to the program that runs the stack."""

    def __init__(self, path: str) -> None:
        self.path = path

    def make(self) -> None:
        touch(self.path)

    def is_open(self) -> bool:
        try:
            return abs(time.time() - os.path.getmtime(self.path)) < REQUEST_S
        except FileNotFoundError:
            return False

    def await_end(self, limit_s: float) -> None:
        until = time.monotonic() + limit_s
        while self.is_open() and time.monotonic() < until:
            time.sleep(0.1)


def find_workers(needs: Mapping[str, Collection[str]], staying: Collection[str]) -> list[str]:
    """Returns the containers that neither stay, nor are needed by one that does."""
    needed = {*staying, *(other for name in staying for other in needs[name])}
    return sorted(set(needs) - needed) if needed == set(staying) else find_workers(needs, needed)


def may_serve(net: str) -> bool:
    """Whether another container can connect to this one. `net` is its /proc/PID/net. Without an answer, it may."""
    try:
        # A socket with a path may be in a volume.
        if any(row[3] == ACCEPTS and len(row) > 7 and row[7][0] != "@" for row in read_rows(f"{net}/unix")):
            return True
        tables = [name for name in WAITING if name in os.listdir(net)]
        bound = [row[1] for name in tables for row in read_rows(f"{net}/{name}") if row[3] == WAITING[name]]
        return not all(map(is_loopback, bound))
    except (OSError, IndexError):
        return True


def read_rows(path: str) -> Iterator[list[str]]:
    with open(path, errors="replace") as file:
        return (line.split() for line in file.readlines()[1:])


def is_loopback(bound: str) -> bool:
    """The kernel prints each four bytes of an address as a number of this machine."""
    digits = bound.partition(":")[0]
    packed = b"".join(struct.pack("=I", int(digits[at : at + 8], 16)) for at in range(0, len(digits), 8))
    return ipaddress.ip_address(packed).is_loopback
