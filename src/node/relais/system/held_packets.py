"""Takes the packets that answer_queue.py sends into a queue of the kernel, and decides on them."""

import errno
import socket
import struct
from collections.abc import Callable
from contextlib import suppress

from relais.system.nftables import NETLINK_NETFILTER

# linux/netfilter/nfnetlink_queue.h
SUBSYSTEM, PACKET, CONFIG, VERDICT_BATCH = 3 << 8, 0, 2, 3
COMMAND, PARAMETERS, LENGTH, MASK, FLAGS, VERDICT = 1, 2, 3, 4, 5, 2
BIND, COPY_META, GSO = 1, 1, 4
DROP, ACCEPT = 0, 1
# Offsets of the type in struct nlmsghdr, and of the id in the first attribute.
TYPE_AT, ID_AT = 4, 24
SO_RCVBUFFORCE, SOL_NETLINK, NETLINK_NO_ENOBUFS = 33, 270, 5
MOST_PACKETS = 16384


class Queue:
    def __init__(self, number: int) -> None:
        self.number = number
        self.kernel = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER)
        # A machine that is a container keeps its usual buffer. TCP repeats what does not fit.
        with suppress(PermissionError):
            self.kernel.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 16 << 20)
        self.kernel.setsockopt(SOL_NETLINK, NETLINK_NO_ENOBUFS, 1)
        self.send(CONFIG, (COMMAND, struct.pack("!BxH", BIND, 0)))
        whole = struct.pack("!I", GSO)
        parameters, length = struct.pack("!IB", 0, COPY_META), struct.pack("!I", MOST_PACKETS)
        self.send(CONFIG, (PARAMETERS, parameters), (LENGTH, length), (MASK, whole), (FLAGS, whole))

    def run(self, commit: Callable[[], bool]) -> None:
        """One commit serves all packets that wait, or drops them. Raises OSError if another process has the queue."""
        while True:
            last = self.receive(0)
            with suppress(BlockingIOError):
                for _ in range(MOST_PACKETS):
                    last = self.receive(socket.MSG_DONTWAIT)
            verdict = ACCEPT if commit() else DROP
            self.send(VERDICT_BATCH, (VERDICT, struct.pack("!I", verdict) + last))

    def receive(self, flags: int) -> bytes:
        """Returns the id of a packet."""
        while True:
            message = self.kernel.recv(4096, flags)
            if struct.unpack_from("=H", message, TYPE_AT)[0] == SUBSYSTEM | PACKET:
                return message[ID_AT : ID_AT + 4]
            # A verdict finds nothing if the interface of its packets is gone.
            if (code := -struct.unpack_from("=i", message, 16)[0]) != errno.ENOENT:
                raise OSError(code, f"the queue {self.number} for answers is refused")

    def send(self, kind: int, *attributes: tuple[int, bytes]) -> None:
        body = struct.pack("!BBH", 0, 0, self.number)
        for key, value in attributes:
            body += struct.pack("=HH", 4 + len(value), key) + value + bytes(-len(value) % 4)
        self.kernel.send(struct.pack("=IHHII", 16 + len(body), SUBSYSTEM | kind, 1, 0, 0) + body)
