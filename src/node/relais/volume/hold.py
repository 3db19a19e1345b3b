"""Holds each packet of a volume's programs until all their earlier writes are on both nodes.

With data=journal, an fsync of a folder commits the journal, and with it each finished write(2). That costs nothing if
nothing was written. The stack has the rules that queue its packets. Without this thread, the kernel drops them.
"""

import errno
import os
import socket
import struct
import threading
from contextlib import suppress

from relais.system.nftables import NETLINK_NETFILTER
from relais.volume.places import Volume

# linux/netfilter/nfnetlink_queue.h
SUBSYSTEM, PACKET, CONFIG, VERDICT_BATCH = 3 << 8, 0, 2, 3
COMMAND, PARAMETERS, LENGTH, MASK, FLAGS, VERDICT = 1, 2, 3, 4, 5, 2
BIND, COPY_META, GSO = 1, 1, 4
DROP, ACCEPT = 0, 1
# Offsets of the type in struct nlmsghdr, and of the id in the first attribute.
TYPE_AT, ID_AT = 4, 24
SO_RCVBUFFORCE, SOL_NETLINK, NETLINK_NO_ENOBUFS = 33, 270, 5
MOST_PACKETS = 16384
# Of each ext4 file system.
ROOT_INODE = 2


class Hold:
    def __init__(self, volume: Volume) -> None:
        self.volume, self.number = volume, volume.settings["number"]
        # The watcher sets it: see rule.may_answer.
        self.may_answer = threading.Event()
        self.error = ""
        self.kernel = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER)
        # A machine that is a container keeps its usual buffer. TCP repeats what does not fit.
        with suppress(PermissionError):
            self.kernel.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 16 << 20)
        self.kernel.setsockopt(SOL_NETLINK, NETLINK_NO_ENOBUFS, 1)
        self.send(CONFIG, (COMMAND, struct.pack("!BxH", BIND, 0)))
        whole = struct.pack("!I", GSO)
        parameters, length = struct.pack("!IB", 0, COPY_META), struct.pack("!I", MOST_PACKETS)
        self.send(CONFIG, (PARAMETERS, parameters), (LENGTH, length), (MASK, whole), (FLAGS, whole))

    def run(self) -> None:
        """One commit serves all packets that wait. Raises OSError if another process has the queue."""
        while True:
            last = self.receive(0)
            with suppress(BlockingIOError):
                for _ in range(MOST_PACKETS):
                    last = self.receive(socket.MSG_DONTWAIT)
            verdict = ACCEPT if self.commit() else DROP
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

    def commit(self) -> bool:
        try:
            # It is opened each time, because it has to be unmounted in a move.
            folder = os.open(self.volume.folder, os.O_RDONLY | os.O_DIRECTORY)
            try:
                # Containers keep their own mount if somebody unmounts this one.
                if os.fstat(folder).st_ino != ROOT_INODE:
                    raise OSError(errno.ENOENT, "it is not mounted")
                os.fsync(folder)
            finally:
                os.close(folder)
        except OSError as error:
            self.error = f"{self.volume.folder} can't be written: {error.strerror}"
            return False
        self.error = ""
        return self.may_answer.wait(1) and not os.path.exists(self.volume.muted)

    def send(self, kind: int, *attributes: tuple[int, bytes]) -> None:
        body = struct.pack("!BBH", 0, 0, self.number)
        for key, value in attributes:
            body += struct.pack("=HH", 4 + len(value), key) + value + bytes(-len(value) % 4)
        self.kernel.send(struct.pack("=IHHII", 16 + len(body), SUBSYSTEM | kind, 1, 0, 0) + body)
