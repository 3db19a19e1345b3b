"""Holds the requests of each site in the web server of the new node, until the parts that it needs are there.

While /run/relais-gates/SITE.closed exists, a request waits in the room of its site: rooms.py. Then the server looks
for that file again, and refuses the request if it is still there. So no failure of this process opens a gate.
The lines of the servers are in src/subjects/hand-over/gate-lines.ts.
"""

import glob
import os
import re
import threading
import time
from collections.abc import Callable, Collection
from contextlib import suppress
from typing import NamedTuple, TypedDict

from relais_handover.rooms import LeaseRoom, Room, SocketRoom
from relais_handover.virtual_hosts import check_apache, check_nginx
from relais_node.programs import run, succeeds

LOOK_S = 0.05
# A short stop refuses nobody: while the rooms are full, new connections of all sites first wait for so long.
PATIENCE_S = 5


class Server(NamedTuple):
    check: Callable[[], None]
    make_room: Callable[[str], Room]
    # In all rooms together. Stacks that start hold as many, and the rest is for the other sites.
    most_waiting: int


# Debian's Apache has 150 threads. Its nginx has 768 connections in a process, and needs two for each request.
SERVERS = {"apache": Server(check_apache, LeaseRoom, 60), "nginx": Server(check_nginx, SocketRoom, 170)}


class Site(TypedDict):
    name: str
    # Without the endings .closed and .room.
    path: str
    # A page behind the gate.
    url: str
    needs: list[str]
    # Parts that it needs only if a file with that pattern exists: the driver of a database.
    needsWith: dict[str, str]


class Plan(TypedDict):
    server: str
    sites: list[Site]
    # Whether a site is served while all gates are closed.
    hasOpenSite: bool
    # False with `busy: wait`.
    mayRefuse: bool


class Gate(NamedTuple):
    site: Site
    needs: set[str]
    room: Room


class Gates:
    def __init__(self, plan: Plan, ip: str, log: Callable[[str], None]) -> None:
        self.plan, self.server, self.ip, self.log = plan, SERVERS[plan["server"]], ip, log
        self.closed: list[Gate] = []
        self.lock = threading.Lock()
        self.full_since: float | None = None
        self.is_holding = False

    def close(self, put_mark: Callable[[str], None]) -> None:
        """Raises OSError unless each request that may use a part comes to a gate."""
        self.server.check()
        for site in self.plan["sites"]:
            if needs := {*site["needs"], *(part for part, files in site["needsWith"].items() if glob.glob(files))}:
                put_mark(f"{site['path']}.closed")
                self.closed.append(Gate(site, needs, self.server.make_room(f"{site['path']}.room")))
        self.check_refusals()
        for gate in self.closed:
            gate.room.admit()
        threading.Thread(target=self.keep_watching, daemon=True).start()

    def check_refusals(self) -> None:
        """The server may still run with the configuration from before an apply. 127.0.0.1 would be a health check."""
        if urls := [gate.site["url"] for gate in self.closed]:
            curl = ["curl", "--silent", "--show-error", "--head", "--insecure", "--noproxy", "*"]
            way = ["--user-agent", "relais", "--interface", "127.0.0.2", "--connect-to", "::127.0.0.1:"]
            if run(*curl, *way, *urls).lower().count("relais-queue: full") != len(urls):
                raise OSError(f"{self.plan['server']} runs with a configuration that lacks a gate")

    def open(self, taken: Collection[str]) -> None:
        with self.lock:
            for gate in [each for each in self.closed if each.needs <= {*taken}]:
                with suppress(FileNotFoundError):
                    os.unlink(f"{gate.site['path']}.closed")
                gate.room.refuse()
                gate.room.empty()
                self.closed.remove(gate)
                with suppress(FileNotFoundError):
                    waited_s = max(0, time.time() - os.path.getmtime(f"/run/relais-arriving-{self.ip}"))
                    self.log(f"wait site {gate.site['name']} took {waited_s * 1000:.0f} ms")

    # ---- The limit ----
    def keep_watching(self) -> None:
        while self.closed or self.is_holding:
            time.sleep(LOOK_S)
            with self.lock, suppress(OSError):
                self.limit(time.monotonic())

    def limit(self, now: float) -> None:
        counts = {gate.room: gate.room.count() for gate in self.closed}
        is_full = sum(counts.values()) >= self.server.most_waiting
        if is_full and self.full_since is None:
            self.full_since = now
        has_open_site = self.plan["hasOpenSite"] or len(self.closed) < len(self.plan["sites"])
        is_long = self.full_since is not None and now >= self.full_since + PATIENCE_S
        is_refusing = is_full and is_long and has_open_site and self.plan["mayRefuse"]
        for room in counts:
            (room.refuse if is_refusing else room.admit)()
        # A burst, or requests on open connections, have taken the share of the other sites.
        if is_refusing and sum(counts.values()) > 2 * self.server.most_waiting:
            max(counts, key=counts.__getitem__).empty()
        if self.is_holding != (is_full and not is_refusing):
            self.is_holding = not self.is_holding
            # The address agent has made this table, which holds the connections to all other ports.
            ports = f"inet relais_{re.sub('[.:]', '_', self.ip)} gated"
            succeeds("nft", f"flush set {ports}" if self.is_holding else f"add element {ports} {{ 80, 443 }}")
