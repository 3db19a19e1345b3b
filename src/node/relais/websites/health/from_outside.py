"""Asks the other nodes for the pages as a visitor does: from another machine, by name, and over HTTPS.

A rule such as `Require local` lets a node's own check pass. A site may also refuse all nodes on purpose. So the nodes
tell each other where they are refused, and only a difference counts. It never moves the address: the stricter node may
be the right one.
"""

import re
import threading
import zlib
from collections import Counter
from itertools import cycle, islice

from relais.websites.health.machine import call, now, read_output
from relais.websites.health.options import HEALTHY, Options
from relais.websites.health.other_nodes import Reply, ask_node, find_ready_others, is_own, read_addresses
from relais.websites.health.page import Page

EVERY_S, AFTER_REFUSAL_S = 60, 10
# Each takes a process. The first round asks for all.
PAGES_IN_A_ROUND = 3


class FromOutside:
    def __init__(self, options: Options, pages: list[Page]) -> None:
        self.options, self.pages, self.turns = options, pages, cycle(pages)
        self.round: threading.Thread | None = None
        self.next_at = now() + AFTER_REFUSAL_S
        # By node and page: in how many rounds in a row it was refused.
        self.refusals = Counter[tuple[str, Page]]()
        # `refused STATUS NODE URL` for each page that only the other node refuses. 0 is for no connection.
        self.lines = ""

    def keep_running(self) -> None:
        if now() >= self.next_at and not (self.round and self.round.is_alive()):
            pages = islice(self.turns, PAGES_IN_A_ROUND if self.round else len(self.pages))
            self.round = threading.Thread(target=self.ask, args=({*pages},), daemon=True)
            self.round.start()

    def ask(self, pages: set[Page]) -> None:
        self.next_at, addresses, ready = now() + EVERY_S, read_addresses(), find_ready_others(self.options)
        pages = {each for each in pages.union(page for _, page in self.refusals) if is_served(each)}
        asked = [(node, page) for node, address in addresses.items() if address in ready for page in pages]
        replies = {(node, page): ask_node(self.options, addresses[node], page) for node, page in asked}
        refused = {key: each.status for key, each in replies.items() if is_refusal(each)}
        self.refusals = Counter({key: self.refusals[key] + 1 for key in refused})
        attribute = f"{self.options.attribute}-refused"
        if ready:
            value = ",".join(sorted(word_for(*key) for key in refused)) or "none"
            call("attrd_updater", "--private", "--name", attribute, "--update", value)
        lines = []
        if refused:
            self.next_at = now() + AFTER_REFUSAL_S
            own = next((node for node, address in addresses.items() if is_own(address)), "")
            told = read_output("attrd_updater", "--name", attribute, "--query", "--all", limit_s=2)
            by_node = dict(re.findall(r'host="([^"]*)" value="([^"]+)"', told))
            for (node, page), count in self.refusals.items():
                if node in by_node and word_for(own, page) in by_node[node].split(","):
                    self.next_at = now() + EVERY_S
                elif node in by_node and count > 1:
                    lines.append(f"refused {refused[node, page]} {node} {page.url}\n")
        self.lines = "".join(sorted(lines))


def is_served(page: Page) -> bool:
    return page.result == HEALTHY and (page.status or 400) < 400


def is_refusal(reply: Reply) -> bool:
    """401 asks for a password. A node's own check finds the errors of its server."""
    return not reply.is_connected or (400 <= reply.status < 500 and reply.status != 401)


def word_for(node: str, page: Page) -> str:
    return f"{zlib.crc32(f'{node} {page.url}'.encode(errors='replace')):x}"
