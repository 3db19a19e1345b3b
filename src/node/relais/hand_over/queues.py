"""Makes nginx or Apache wait. No request passes through here: the server keeps it, and continues with it later."""

import fcntl
import os
import re
import select
import signal
import socket
from contextlib import suppress
from typing import Protocol

from relais.system.files import remove


class RequestQueue(Protocol):
    """A new one refuses. Each method is safe to repeat."""

    def admit(self) -> None: ...

    def refuse(self) -> None:
        """Further requests do not wait."""

    def empty(self) -> None:
        """Ends the wait of all."""

    def count(self) -> int: ...


class SocketQueue:
    """nginx connects to it as to an application, and waits until the connection is closed."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.listener: socket.socket | None = None
        self.waiting: dict[int, socket.socket] = {}

    def admit(self) -> None:
        if self.listener is None:
            remove(self.path)
            listener = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
            listener.bind(self.path)
            os.chmod(self.path, 0o666)
            listener.listen(4096)
            self.listener = listener

    def refuse(self) -> None:
        if self.listener:
            self.listener.close()
            self.listener = None

    def empty(self) -> None:
        while self.waiting:
            self.waiting.popitem()[1].close()

    def count(self) -> int:
        with suppress(BlockingIOError):
            # The hand-over needs file descriptors for its commands, too. Further requests wait in the kernel's queue.
            while self.listener and max(self.waiting, default=0) < 800:
                connection = self.listener.accept()[0]
                self.waiting[connection.fileno()] = connection
        hangups = select.poll()
        for descriptor in self.waiting:
            hangups.register(descriptor, select.POLLHUP)
        for descriptor, _ in hangups.poll(0):
            self.waiting.pop(descriptor).close()
        return len(self.waiting)


class LeaseQueue:
    """Apache reads an empty file. The kernel blocks that while we have a lease, for 45 s at most: fcntl(2), Leases.

    The file is never removed, because a request that does not find it would fail.
    """

    def __init__(self, path: str) -> None:
        self.path, self.is_admitting = path, False
        self.leases: list[int] = []
        self.put_plain()

    def admit(self) -> None:
        if not self.is_admitting:
            file = self.create()
            self.leases.append(file)
            # The kernel announces each reader by a signal. This one is ignored, and SIGIO would end the process.
            fcntl.fcntl(file, fcntl.F_SETSIG, signal.SIGURG)
            fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_WRLCK)
            os.replace(f"{self.path}.new", self.path)
            self.is_admitting = True

    def refuse(self) -> None:
        if self.is_admitting:
            self.put_plain()
            self.is_admitting = False

    def empty(self) -> None:
        while self.leases:
            os.close(self.leases.pop())

    def count(self) -> int:
        """proc_locks(5): those who wait have the number of the lease, and an arrow."""
        with open("/proc/locks") as file:
            locks = file.read()
        inodes = {str(os.fstat(each).st_ino) for each in self.leases}
        leases = re.findall(rf"^(\d+): LEASE .* {os.getpid()} \w+:\w+:(\d+) ", locks, re.MULTILINE)
        own = {number for number, inode in leases if inode in inodes}
        return sum(number in own for number in re.findall(r"^(\d+): +->", locks, re.MULTILINE))

    def put_plain(self) -> None:
        os.close(self.create())
        os.replace(f"{self.path}.new", self.path)

    def create(self) -> int:
        file = os.open(f"{self.path}.new", os.O_RDWR | os.O_CREAT | os.O_NONBLOCK)
        os.fchmod(file, 0o644)
        return file
