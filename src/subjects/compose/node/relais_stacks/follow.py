"""Made by relais: a stack behind a site has containers only while the address of that site is on this node."""

import fcntl
import ipaddress
import os
import socket
import struct
import threading
import time
from collections.abc import Callable
from contextlib import suppress

# hand-over-stacks makes a mark before the address leaves. If that move is never finished, the mark ends by itself.
LEAVING_S = 900

# rtnetlink(7)
RTM_NEWROUTE, RTM_GETROUTE, NLM_F_REQUEST, RTA_DST, RTN_LOCAL = 24, 26, 1, 1, 2


class Follower:
    def __init__(self, folder: str, name: str, ip: str, ending: threading.Event) -> None:
        self.ip, self.ending = ip, ending
        self.leaving_mark, self.own_mark = f"{folder}/.leaving-{ip}", f"{folder}/.at/{ip}/{name}"
        # Locked while visitors wait for PostgreSQL, which the address will follow: relais_postgresql/move.py
        self.database_lock = f"{folder}/.database-leaves-{ip}"
        self.has_left = False

    def await_address(self, meanwhile: Callable[[], None] = lambda: None) -> bool:
        """Returns False if the stack ends before. Otherwise it is ended as soon as the address leaves."""
        os.makedirs(os.path.dirname(self.own_mark), mode=0o700, exist_ok=True)
        while not self.ending.is_set():
            if self.is_staying():
                # In this order, hand-over-stacks sees this mark, or this program sees the other one.
                with open(self.own_mark, "w"):
                    pass
                if self.is_staying():
                    threading.Thread(target=self.watch, daemon=True).start()
                    return True
                os.unlink(self.own_mark)
            meanwhile()
            self.ending.wait(0.2)
        return False

    def watch(self) -> None:
        while not self.ending.wait(0.1):
            if not self.is_staying():
                self.has_left = True
                self.ending.set()

    def is_staying(self) -> bool:
        with suppress(FileNotFoundError):
            if abs(time.time() - os.path.getmtime(self.leaving_mark)) < LEAVING_S:
                return False
        return is_local(self.ip) and not is_locked(self.database_lock)


def is_locked(path: str) -> bool:
    try:
        with suppress(FileNotFoundError), open(path) as file:
            fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except BlockingIOError:
        return True
    return False


def is_local(ip: str) -> bool:
    """Asks for the route to it. A bind would not do: with ip_nonlocal_bind, that succeeds on every node."""
    packed = ipaddress.ip_address(ip).packed
    family = socket.AF_INET if len(packed) == 4 else socket.AF_INET6
    body = struct.pack("=BB10xHH", family, 8 * len(packed), 4 + len(packed), RTA_DST) + packed
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as routes:
        routes.send(struct.pack("=IHHII", 16 + len(body), RTM_GETROUTE, NLM_F_REQUEST, 0, 0) + body)
        kind, route_type = struct.unpack_from("=4xH17xB", routes.recv(4096))
    return bool(kind == RTM_NEWROUTE and route_type == RTN_LOCAL)
