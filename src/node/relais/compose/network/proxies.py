"""Leads the connections of a container to the database and the Valkey of its node."""

import ctypes
import os
import socket
import threading
from collections.abc import Iterator
from contextlib import contextmanager

from relais.compose.isolation.connections import group_of
from relais.contracts.stack_definition import Server
from relais.system.process import DEVNULL, Options, Process, start

# Inside a container, the names of the database and of Redis point to this address.
SERVERS = "127.0.0.77"
PROXY = "/lib/systemd/systemd-socket-proxyd"
POSTGRESQL = 5432
LIBC = ctypes.CDLL(None, use_errno=True)
CLONE_NEWNET = 0x40000000
# Its output is a pipe at first, and it waits for the end of that. Its input is the socket: sd_listen_fds(3).
START = 'read -r _ <&1; LISTEN_PID=$$ LISTEN_FDS=1 exec "$@" 3<&0 </dev/null >&2'


class Proxies:
    def __init__(self, stack: str) -> None:
        self.stack, self.pipe = stack, DEVNULL
        # For a trial: the sockets of copies, by the ports of the real servers.
        self.copies: dict[int, str] = {}

    def start(self, pid: int, server: Server) -> Process:
        """It connects to 127.0.0.1 of the node. So the servers need no other address, and no firewall is in between."""
        host, port, peer = server.get("host", "127.0.0.1"), server["port"], server.get("peer")
        target = self.copies.get(port) or (f"/run/postgresql/.s.PGSQL.{port}" if peer else f"{host}:{port}")
        with listen_inside(pid, server.get("inside", port)) as listener:
            return start(
                *("sh", "-c", START, "sh", PROXY, "--connections-max=4096", target),
                stdin=listener.fileno(),
                stdout=self.pipe if port == POSTGRESQL else DEVNULL,
                options=Options(user=peer, group=peer or group_of(self.stack)),
            )

    @contextmanager
    def holding_database(self) -> Iterator[None]:
        """Connections to PostgreSQL are made, and get their first answer after the block."""
        self.pipe, end = os.pipe()
        try:
            yield
        finally:
            os.close(end)


def await_removal(mark: str, ending: threading.Event) -> None:
    while os.path.exists(mark) and not ending.wait(0.02):
        pass


def listen_inside(pid: int, port: int) -> socket.socket:
    """A socket stays in the network in which it was made: network_namespaces(7)."""
    with open("/proc/thread-self/ns/net") as own, open(f"/proc/{pid}/ns/net") as inner:
        if LIBC.setns(inner.fileno(), CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), "setns")
        try:
            return socket.create_server((SERVERS, port), backlog=1024)
        finally:
            LIBC.setns(own.fileno(), CLONE_NEWNET)
