"""Waits until a folder or the addresses of this machine change, without polling: inotify(7), rtnetlink(7)."""

import os
import select
import socket
import time
from collections.abc import Callable
from contextlib import suppress

from relais.system import inotify

FILE_EVENTS = inotify.MODIFY | inotify.ATTRIB | inotify.MOVED_FROM | inotify.MOVED_TO | inotify.CREATE | inotify.DELETE
# RTMGRP_IPV4_IFADDR, RTMGRP_IPV6_IFADDR
ADDRESS_EVENTS = 0x10 | 0x100
# A user has a limited number of watches. Without one, the caller looks this often.
POLL_S = 0.1


class Changes:
    """Create it before the first look, so that no change is missed. It lasts as long as the process."""

    def __init__(self, folder: str) -> None:
        files, self.is_watched = -1, False
        with suppress(OSError):
            files = inotify.open_inotify()
            self.is_watched = inotify.add_watch(files, folder, FILE_EVENTS) >= 0
        addresses = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_NONBLOCK, socket.NETLINK_ROUTE)
        addresses.bind((0, ADDRESS_EVENTS))
        rung, self.bell = os.pipe2(os.O_NONBLOCK | os.O_CLOEXEC)
        self.sources = [rung, addresses.detach(), *([files] if self.is_watched else [])]

    def wait(self, limit_s: float) -> None:
        """May return without a change."""
        for source in select.select(self.sources, [], [], limit_s if self.is_watched else min(limit_s, POLL_S))[0]:
            # It is empty, or has overflowed.
            with suppress(OSError):
                while os.read(source, 1 << 16):
                    pass

    def wait_until(self, is_over: Callable[[], bool], limit_s: float) -> bool:
        until = time.monotonic() + limit_s
        while not is_over():
            if (left_s := until - time.monotonic()) <= 0:
                return False
            self.wait(left_s)
        return True

    def wake(self) -> None:
        """Ends the wait of another thread."""
        os.write(self.bell, b"x")
