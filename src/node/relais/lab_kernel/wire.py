"""The messages between a lab host and its second kernel, the guest. Each connection has one purpose."""

import socket
import struct
from typing import NamedTuple

# In a network namespace of their own. RFC 6890 reserves these addresses, so no node has them.
HOST_IP = "192.0.0.1"
GUEST_IP = "192.0.0.2"
GUEST_PORT = 1
# The guest reports its boot here, and each call of a handler.
HOST_PORT = 2

# The first message of a connection. RUN has words, with NUL between them; the others have a path below /dev.
RUN, OPEN, SIZE = range(3)
# For an open device. The number is the offset. READ has the length, in digits.
READ, WRITE, FLUSH, CLOSE = range(3, 7)
# Answers. The number of DONE is an exit code, a size, or a negative errno.
STDOUT, STDERR, DONE = range(7, 10)

HEADER = struct.Struct("=BqI")


class Message(NamedTuple):
    kind: int
    number: int = 0
    data: bytes = b""


class Connection:
    def __init__(self, connected: socket.socket) -> None:
        connected.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket = connected

    def send(self, kind: int, number: int = 0, data: bytes = b"") -> None:
        self.socket.sendall(HEADER.pack(kind, number, len(data)) + data)

    def receive(self) -> Message:
        """Raises ConnectionError when the other side has ended."""
        kind, number, length = HEADER.unpack(self.read(HEADER.size))
        return Message(kind, number, self.read(length))

    def ask(self, kind: int, number: int = 0, data: bytes = b"") -> Message:
        """Raises the error of the other side."""
        self.send(kind, number, data)
        answer = self.receive()
        if answer.number < 0:
            raise OSError(-answer.number, "in the second kernel")
        return answer

    def read(self, length: int) -> bytes:
        data = b""
        while len(data) < length:
            part = self.socket.recv(length - len(data), socket.MSG_WAITALL)
            if not part:
                raise ConnectionError("the connection has ended")
            data += part
        return data

    def close(self) -> None:
        self.socket.close()


def connect_to_guest() -> Connection:
    """The calling thread must be in the guest's network namespace."""
    opened = socket.socket()
    try:
        opened.connect((GUEST_IP, GUEST_PORT))
    except OSError:
        opened.close()
        raise
    return Connection(opened)
