"""Whether the server itself is alive, whatever its pages answer.

A probe is a connection whose other end has nothing to say. A server that is alive closes it, and logs nothing.
"""

import errno
import re
import socket
import struct
from contextlib import suppress
from typing import NamedTuple

from relais.websites.health.machine import PROC, first_line, list_names, list_processes, now, read_bytes, read_output
from relais.websites.health.options import HEALTHY, SILENT, Options


class Probe(NamedTuple):
    connection: socket.socket
    since: float
    port: int


class Server:
    def __init__(self, unit: str, ports: set[int]) -> None:
        self.unit, self.ports = unit, ports
        # Those that wait for an answer, by file number.
        self.probes: dict[int, Probe] = {}
        # The ports on which nobody listened at the last probe.
        self.refused: set[int] = set()
        self.has_ever_answered = False
        # Its last sign of life; and the last one before all its processes were found stopped.
        self.alive_at = now()
        self.stopped_after: float | None = None
        # The inodes of the connections that it had accepted when a probe began to wait.
        self.accepted: set[bytes] | None = None

    def probe(self) -> None:
        for port in self.ports:
            try:
                connection = socket.socket(socket.AF_INET, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
            except OSError:
                continue
            if connection.connect_ex(("127.0.0.1", port)) == errno.ECONNREFUSED:
                connection.close()
                self.refused.add(port)
                continue
            with suppress(OSError):
                connection.shutdown(socket.SHUT_WR)
            self.probes[connection.fileno()] = Probe(connection, now(), port)
        # A probe may wait in a queue of visitors. Its late answer shows that the queue moves.
        oldest = now() - (60 if self.has_ever_answered else 5)
        for number in [number for number, probe in self.probes.items() if probe.since < oldest]:
            self.probes.pop(number).connection.close()

    def read_probe(self, number: int) -> None:
        connection, _, port = self.probes.pop(number)
        try:
            with connection, suppress(ConnectionResetError):
                connection.recv(512)
        except OSError as error:
            if error.errno in (errno.ECONNREFUSED, errno.ENOTCONN):
                self.refused.add(port)
            return
        self.note_alive(now())
        if not self.probes:
            self.accepted = None
        self.has_ever_answered = True
        self.refused.discard(port)

    def note_alive(self, at: float) -> None:
        self.alive_at = max(self.alive_at, at)

    def is_late(self) -> bool:
        return self.has_ever_answered and bool(self.probes)

    def patience_s(self) -> float:
        """Returns the time until the server counts as silent. One that is stopped gets none.

        That needs two seconds without a sign of life, less the time to report it to Pacemaker, and a probe since then
        that had time for an answer.
        """
        if self.stopped_after == self.alive_at:
            return 0
        probed_at = min((each.since for each in self.probes.values() if each.since >= self.alive_at), default=now())
        return max(self.alive_at + 1.9, probed_at + 0.9) - now()

    def accepts_others(self) -> bool:
        """Whether it has accepted a connection since the last call. Then a probe only waits in a queue of visitors.

        A connection has no inode while it is in that queue: proc_net(5).
        """
        endings = tuple(b":%04X" % port for port in self.ports)
        rows = (line.split() for name in ("tcp", "tcp6") for line in read_bytes(f"/proc/net/{name}").splitlines())
        before, self.accepted = self.accepted, {row[9] for row in rows if row[1].endswith(endings)} - {b"0"}
        return before is not None and bool(self.accepted - before)

    def is_starved(self) -> bool:
        """Whether one of its threads waits for a processor. Then it is late, and does not hang.

        Another start would only make the node busier.
        """
        return "R" in self.read_thread_states()

    def is_stopped(self) -> bool:
        """Whether all its threads are stopped, as by SIGSTOP. Then no wait helps. Workers in use sleep or run."""
        return self.read_thread_states() - {"Z"} == {"T"}

    def read_thread_states(self) -> set[str]:
        """Returns their letters: proc_pid_stat(5)."""
        in_unit = re.compile(rf"/{re.escape(self.unit)}(?:\.service)?(?:/|$)".encode(), re.M)
        tasks = [f"{PROC}/{pid}/task" for pid in list_processes() if in_unit.search(read_bytes(f"{PROC}/{pid}/cgroup"))]
        lines = (first_line(f"{folder}/{thread}/stat") for folder in tasks for thread in list_names(folder))
        return {line.rpartition(") ")[2][:1] for line in lines if ") " in line}


# ---- A server without pages ----
def judge_ports(options: Options) -> str:
    """Whether somebody listens on each port."""
    for listener in options.listens:
        port, _, udp = listener.partition("/")
        if not read_output("ss", "-Hlun" if udp else "-Hltn", f"sport = :{port}"):
            return SILENT
        if port == "53" and not answers_names(53, options.limit_s):
            return SILENT
    return HEALTHY


def answers_names(port: int, limit_s: float) -> bool:
    """Asks the DNS server for its version, which it knows without asking others (RFC 4892). Any answer will do."""
    with suppress(OSError), socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as server:
        server.settimeout(limit_s)
        server.connect(("127.0.0.1", port))
        # RFC 1035, 4.1: a header with one question, the name version.bind, the type TXT and the class CHAOS.
        server.send(struct.pack("!6H", 1, 0, 1, 0, 0, 0) + b"\7version\4bind\0" + struct.pack("!2H", 16, 3))
        return bool(server.recv(512))
    return False
