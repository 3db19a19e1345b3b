"""Holds the requests of each site in the web server of the new node, until the parts that it needs are there.

While the file SITE.closed exists, a request waits in the queue of its site: queues.py. Then the server looks for that
file again, and refuses the request if it is still there. So no failure of this process lets a request in.
The lines of the servers are in src/subjects/hand-over/gate-lines.ts.
"""

import glob
import os
import re
import threading
import time
from collections.abc import Callable, Collection
from contextlib import suppress
from typing import NamedTuple

from relais.contracts.move import PausePlan, Site
from relais.hand_over.queues import LeaseQueue, RequestQueue, SocketQueue
from relais.hand_over.virtual_hosts import check_apache, check_nginx
from relais.system.files import remove
from relais.system.paths import address_arriving
from relais.system.process import run, succeeds

LOOK_S, LIMIT_S = 0.05, 10
# A short stop refuses nobody: while the queues are full, new connections of all sites first wait for so long.
PATIENCE_S = 5


class Server(NamedTuple):
    check: Callable[[], None]
    make_queue: Callable[[str], RequestQueue]
    # In all queues together. Stacks that start hold as many, and the rest is for the other sites.
    most_waiting: int


# Debian's Apache has 150 threads. Its nginx has 768 connections in a process, and needs two for each request.
SERVERS = {"apache": Server(check_apache, LeaseQueue, 60), "nginx": Server(check_nginx, SocketQueue, 170)}


class Pause(NamedTuple):
    site: Site
    needs: set[str]
    queue: RequestQueue


class Pauses:
    def __init__(self, plan: PausePlan, ip: str, log: Callable[[str], None]) -> None:
        self.plan, self.server, self.ip, self.log = plan, SERVERS[plan["server"]], ip, log
        self.paused: list[Pause] = []
        self.lock = threading.Lock()
        self.full_since: float | None = None
        self.is_holding = False

    def pause(self, put_mark: Callable[[str], None]) -> None:
        """Raises OSError unless each request that may use a part is paused."""
        self.server.check()
        for site in self.plan["sites"]:
            if needs := {*site["needs"], *(part for part, files in site["needsWith"].items() if glob.glob(files))}:
                put_mark(f"{site['path']}.closed")
                self.paused.append(Pause(site, needs, self.server.make_queue(f"{site['path']}.room")))
        self.check_refusals()
        for pause in self.paused:
            pause.queue.admit()
        threading.Thread(target=self.keep_watching, daemon=True).start()

    def check_refusals(self) -> None:
        """The server may still run with the configuration from before an apply. 127.0.0.1 would be a health check."""
        if urls := [pause.site["url"] for pause in self.paused]:
            curl = ["curl", "--silent", "--show-error", "--head", "--insecure", "--noproxy", "*"]
            way = ["--user-agent", "relais", "--interface", "127.0.0.2", "--connect-to", "::127.0.0.1:"]
            if run(*curl, *way, *urls, limit_s=LIMIT_S).lower().count("relais-queue: full") != len(urls):
                raise OSError(f"{self.plan['server']} runs with a configuration that can't pause a site")

    def resume(self, taken: Collection[str]) -> None:
        with self.lock:
            for pause in [each for each in self.paused if each.needs <= {*taken}]:
                remove(f"{pause.site['path']}.closed")
                pause.queue.refuse()
                pause.queue.empty()
                self.paused.remove(pause)
                with suppress(FileNotFoundError):
                    waited_s = max(0, time.time() - os.path.getmtime(address_arriving(self.ip)))
                    self.log(f"wait site {pause.site['name']} took {waited_s * 1000:.0f} ms")

    # ---- The limit ----
    def keep_watching(self) -> None:
        while self.paused or self.is_holding:
            time.sleep(LOOK_S)
            with self.lock, suppress(OSError):
                self.limit(time.monotonic())

    def limit(self, now: float) -> None:
        counts = {pause.queue: pause.queue.count() for pause in self.paused}
        is_full = sum(counts.values()) >= self.server.most_waiting
        if is_full and self.full_since is None:
            self.full_since = now
        has_open_site = self.plan["hasOpenSite"] or len(self.paused) < len(self.plan["sites"])
        is_long = self.full_since is not None and now >= self.full_since + PATIENCE_S
        is_refusing = is_full and is_long and has_open_site and self.plan["mayRefuse"]
        for queue in counts:
            (queue.refuse if is_refusing else queue.admit)()
        # A burst, or requests on open connections, have taken the share of the other sites.
        if is_refusing and sum(counts.values()) > 2 * self.server.most_waiting:
            max(counts, key=counts.__getitem__).empty()
        if self.is_holding != (is_full and not is_refusing):
            self.is_holding = not self.is_holding
            # The address agent has made this table, which holds the connections to all other ports.
            ports = f"inet relais_{re.sub('[.:]', '_', self.ip)} gated"
            change = f"flush set {ports}" if self.is_holding else f"add element {ports} {{ 80, 443 }}"
            succeeds("nft", change, limit_s=LIMIT_S)
