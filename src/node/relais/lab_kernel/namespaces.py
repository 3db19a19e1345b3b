"""The namespaces that hide the second kernel's parts from its host. Python 3.11 has no os.unshare and os.setns."""

import ctypes
import os
from collections.abc import Iterator
from contextlib import contextmanager

CLONE_NEWNS = 0x00020000
CLONE_NEWNET = 0x40000000

libc = ctypes.CDLL(None, use_errno=True)


class GuestNetwork:
    """Has the guest's tap devices, where the node's firewall and its checks don't see them."""

    def __init__(self) -> None:
        self.of_host = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        check(libc.unshare(CLONE_NEWNET))
        self.of_guest = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        check(libc.setns(self.of_host, CLONE_NEWNET))

    @contextmanager
    def entered(self) -> Iterator[None]:
        """Sockets and processes that this thread makes meanwhile stay in it."""
        check(libc.setns(self.of_guest, CLONE_NEWNET))
        try:
            yield
        finally:
            check(libc.setns(self.of_host, CLONE_NEWNET))


def unshare_mounts() -> None:
    """Must precede the first thread."""
    check(libc.unshare(CLONE_NEWNS))


def check(result: int) -> None:
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
