"""Has visitors wait while a service is interrupted for some seconds, so that they get no error."""

import glob
import os
import re
import time
from collections.abc import Iterable, Sequence
from contextlib import suppress

from relais.system.connections import Connection, close_connections, list_connections, read_output
from relais.system.paths import INGRESS_CLOSING, server_state
from relais.system.process import succeeds
from relais.system.volume_load import VolumeLoad

TABLE_PREFIX = "relais_hold_"
# Apache pauses a request for 45 s at most: hand_over/queues.py.
VOLUME_PATIENCE_S = 20
# All ends by itself after 150 s, whatever becomes of this process.
# A request has PSH set (RFC 9293, 3.9.1.2). A packet that only acknowledges a download has not.
RULES = """\
  set held_ip { type ipv4_addr; flags timeout; timeout 150s; }
  set held_ip6 { type ipv6_addr; flags timeout; timeout 150s; }
  set held_port { type inet_service; flags timeout; timeout 150s; }
  set ended_ip { type ipv4_addr . inet_service; flags timeout; timeout 150s; }
  set ended_ip6 { type ipv6_addr . inet_service; flags timeout; timeout 150s; }
  chain visitors {
    type filter hook input priority -400;
    ip saddr . tcp sport @ended_ip tcp flags & psh == psh VERDICT
    ip6 saddr . tcp sport @ended_ip6 tcp flags & psh == psh VERDICT
    ip daddr @held_ip tcp flags & (syn | ack) == syn drop
    ip6 daddr @held_ip6 tcp flags & (syn | ack) == syn drop
    iifname != "lo" tcp dport @held_port tcp flags & (syn | ack) == syn drop
  }
  chain of_containers {
    type filter hook prerouting priority -400;
    ip daddr @held_ip tcp flags & (syn | ack) == syn drop
  }
"""


class Visitors:
    """Several services may be interrupted at once. Two owners may hold the same visitors, and each releases its own."""

    def __init__(self, visited: Sequence[str], owner: str) -> None:
        self.visited = visited
        self.table = f"inet {TABLE_PREFIX}{owner}_{visited[0].replace('.', '_').replace(':', '_')}"

    # ---- While everybody is served ----
    def await_uploads(self) -> None:
        """In the drain, uploads would hold up all sites.

        Later ones are not waited for, or a busy site would always take the whole time.
        """
        until, first = time.monotonic() + 15, self.find_uploads()
        while first and time.monotonic() < until and not has_failing_server():
            # PostgreSQL moves first, and everybody waits already.
            if TABLE_PREFIX in read_output("nft", "list", "tables"):
                return
            time.sleep(0.2)
            now = self.find_uploads()
            # One that gets more than it sends only asks for many pages.
            first = {peer: surplus for peer, surplus in first.items() if peer in now and now[peer] >= surplus - 4096}
        VolumeLoad().await_relief(until)

    def find_uploads(self) -> dict[str, float]:
        """Returns for each client and port how many more bytes it has sent than received."""
        uploads = filter(Connection.is_uploading, list_connections(self.visited))
        return {each.peer: each.received_bytes - each.sent_bytes for each in uploads}

    def end_keep_alive(self) -> None:
        """A request that waits on an open connection may end with a reset. Browsers send it again, programs may not.

        So these connections first get 3 s to end by themselves.
        """
        if has_failing_server():
            return
        try:
            # While it exists, Apache and nginx end each connection with its next answer.
            open(INGRESS_CLOSING, "a").close()
        except OSError:
            return
        began = time.monotonic()
        while time.monotonic() < began + 3:
            connections = list_connections(self.visited)
            before_ms = max(0, 1000 * (time.monotonic() - began) - 100)
            if not any(each.sent_bytes and before_ms < each.since_sent_ms < 3000 for each in connections):
                return
            time.sleep(0.1)

    # ---- While new visitors wait ----
    def hold(self, *, has_moved: bool) -> bool:
        """New connections wait: their clients try again after a second. Returns whether nft accepts the rules."""
        # Where the next node has the address already, a browser can send its request there at once.
        rules = RULES.replace("VERDICT", "reject with tcp reset" if has_moved else "drop")
        # One transaction, because the table may hold visitors already.
        table = f"table {self.table}"
        return load(f"{table}\ndelete {table}\n{table} {{\n{rules}}}\n{self.print_additions('held', self.visited)}")

    def finish_requests(self, patience_s: float = 5) -> int:
        """Requests under way get this time to end, and downloads go on. Returns the count of cut uploads.

        The time in which they wait for a mirrored volume does not count.

        Connections that nobody used for 3 s are closed, because their server may close them while their next request
        waits. That is dropped first, so that none is carried out and gets no answer.
        """
        began, cut, volumes = time.monotonic(), 0, VolumeLoad()
        ended: set[tuple[str, str]] = set()
        while True:
            is_busy, ending, closing = False, [], []
            volumes.look()
            excused_s = min(volumes.saturated_s, VOLUME_PATIENCE_S)
            for each in list_connections(self.visited):
                peer, waited_s = each.split_peer(), time.monotonic() - began
                if peer is None or (each.unsent_bytes > 0 and waited_s > 1 + excused_s):
                    continue
                if is_awaited(each, waited_s, patience_s + excused_s):
                    is_busy = True
                elif peer not in ended:
                    ended.add(peer)
                    ending.append(" . ".join(peer))
                    cut += each.is_at_work() and each.has_visitor_spoken_last() and each.is_uploading()
                # A connection without a request so far stays: on a busy machine its first one may be under way.
                elif not each.has_visitor_spoken_last() and each.since_sent_ms >= 3000 and each.has_answer():
                    closing.append(peer)
            if ending:
                load(self.print_additions("ended", ending))
            close_connections(self.visited, closing)
            if not ending:
                if not is_busy:
                    return cut
                time.sleep(0.02)

    def release(self) -> None:
        with suppress(OSError):
            # The address agent writes a word into its own.
            if os.path.getsize(INGRESS_CLOSING) == 0:
                os.unlink(INGRESS_CLOSING)
        succeeds("nft", f"delete table {self.table}")

    def print_additions(self, name: str, elements: Iterable[str]) -> str:
        return "".join(f"add element {self.table} {name}_{kind_of(each)} {{ {each} }}\n" for each in elements)


def is_awaited(connection: Connection, waited_s: float, patience_s: float) -> bool:
    if waited_s < patience_s and connection.is_at_work():
        return True
    # A browser often asks for more as soon as it has an answer.
    # With TLS 1.3 the server speaks last while it works on the first request.
    return waited_s < 1 and (connection.has_visitor_spoken_last() or connection.since_sent_ms < 1000)


def kind_of(element: str) -> str:
    return "ip6" if ":" in element else "ip" if "." in element else "port"


def load(commands: str) -> bool:
    """Visitors wait meanwhile, so this does without the imports of system/nftables.py."""
    return succeeds("nft", "-f", "-", stdin=commands)


def has_failing_server() -> bool:
    """By the last results of /usr/local/lib/relais/health."""
    for path in glob.glob(server_state("*.seen")):
        with suppress(OSError), open(path, "rb") as file:
            if not re.search(rb" well\b", file.readline()):
                return True
    return False
