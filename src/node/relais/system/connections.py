"""The TCP connections of visitors: ss(8). Visitors are known by what they come to: addresses of this node, or ports."""

import re
from collections.abc import Sequence
from contextlib import suppress
from typing import NamedTuple

from relais.system.process import PIPE, Failed, Options, start, succeeds

# A server that listens for both families sees IPv4 as [::ffff:192.0.2.1].
PEER = r"\[?(?:::ffff:(?=[0-9]+\.))?([0-9a-f.:]+?)\]?:([0-9]+)"
FIGURES = r"\b(lastsnd|lastrcv|rtt|bytes_sent|bytes_received):([0-9.]+)"


class Connection(NamedTuple):
    local: str
    peer: str
    unread_bytes: int
    unsent_bytes: int
    # ss leaves out those that are zero.
    received_bytes: float
    sent_bytes: float
    since_received_ms: float
    since_sent_ms: float
    round_trip_ms: float

    def split_peer(self) -> tuple[str, str] | None:
        """Returns the visitor's address and port."""
        found = re.fullmatch(PEER, self.peer)
        return (found[1], found[2]) if found else None

    def has_visitor_spoken_last(self) -> bool:
        return self.since_received_ms < self.since_sent_ms

    def has_answer(self) -> bool:
        """With TLS it has got certificates before any answer."""
        return self.sent_bytes > (8000 if self.local.endswith(":443") else 0)

    def is_at_work(self) -> bool:
        if self.unread_bytes + self.unsent_bytes > 0 or (self.received_bytes and not self.sent_bytes):
            return True
        # With HTTP/2 it acknowledges an answer on its arrival. Later packets are requests.
        return self.since_sent_ms - self.since_received_ms > 2 * self.round_trip_ms + 20

    def is_uploading(self) -> bool:
        """Slow clients send in bursts."""
        return self.received_bytes > 32768 and self.since_received_ms < 2000


def list_connections(visited: Sequence[str]) -> list[Connection]:
    output = read_output("ss", "-HtnOi", "state", "established", print_filter(visited))
    return [parse_connection(line) for line in re.split(r"\n(?=\S)", output) if len(line.split(None, 4)) >= 4]


def parse_connection(line: str) -> Connection:
    unread, unsent, local, peer = line.split(None, 4)[:4]
    figures = dict(re.findall(FIGURES, line))
    names = ("bytes_received", "bytes_sent", "lastrcv", "lastsnd", "rtt")
    return Connection(local, peer, int(unread), int(unsent), *(float(figures.get(name, 0)) for name in names))


def close_connections(visited: Sequence[str], peers: Sequence[tuple[str, str]]) -> None:
    for at in range(0, len(peers), 100):
        some = " or ".join(f"dst {bracket(ip)}:{port}" for ip, port in peers[at : at + 100])
        succeeds("ss", "-K", "state", "established", f"{print_filter(visited)} and ( {some} )")


def print_filter(visited: Sequence[str]) -> str:
    terms = (f"sport = :{each}" if each.isdigit() else f"src {bracket(each)}" for each in visited)
    return f"( {' or '.join(terms)} )"


def bracket(ip: str) -> str:
    return f"[{ip}]" if ":" in ip else ip


def read_output(*words: str) -> str:
    """A program that fails or is missing has nothing to report. Its errors go to the admin."""
    with suppress(Failed):
        return start(*words, stdout=PIPE, options=Options(cwd=None)).communicate()[0].decode(errors="replace")
    return ""
