"""Asks the other nodes for the pages as a visitor does: from another machine, by name, and over HTTPS.

A rule such as `Require local` lets a node's own check pass. A site may also refuse all nodes on purpose. So the nodes
tell each other where they are refused, and only a difference counts. It never moves the address: the stricter node may
be the right one.
"""

import re
import threading
import zlib
from itertools import cycle, islice

from relais.websites.health.machine import call, now, read_output
from relais.websites.health.options import HEALTHY, Options
from relais.websites.health.other_nodes import Reply, ask_node, find_ready_others, is_own, read_addresses
from relais.websites.health.page import Page

EVERY_S, AFTER_REFUSAL_S = 60, 10
# By then the other node has had a round, in which it has tried the same page here.
LASTS_S = EVERY_S + 20
# Each takes a process.
PAGES_IN_A_ROUND = 3


class FromOutside:
    def __init__(self, options: Options, pages: list[Page]) -> None:
        self.options, self.pages, self.turns = options, pages, cycle(pages)
        self.attribute = f"{options.attribute}-refused"
        self.round: threading.Thread | None = None
        self.next_at = now() + AFTER_REFUSAL_S
        # By node and page: since when it is refused.
        self.refused_since: dict[tuple[str, Page], float] = {}
        # `refused STATUS NODE URL` for each page that only the other node refuses. 0 is for no connection.
        self.lines = ""

    def keep_running(self) -> None:
        if now() >= self.next_at and not (self.round and self.round.is_alive()):
            self.round = threading.Thread(target=self.ask, daemon=True)
            self.round.start()

    def ask(self) -> None:
        self.next_at, addresses, ready = now() + EVERY_S, read_addresses(), find_ready_others(self.options)
        if not ready:
            self.refused_since, self.lines = {}, ""
            return
        own = next((node for node, address in addresses.items() if is_own(address)), "")
        output = read_output("attrd_updater", "--name", self.attribute, "--query", "--all", limit_s=2)
        told = dict(re.findall(r'host="([^"]*)" value="([^"]+)"', output))
        in_turn = {*islice(self.turns, PAGES_IN_A_ROUND), *(page for _, page in self.refused_since)}
        refused, one_sided = {}, []
        for node in (each for each, address in addresses.items() if address in ready):
            for page in filter(is_served, self.pages):
                is_mutual = word_for(own, page) in told.get(node, "").split(",")
                is_due = is_mutual or page in in_turn
                if is_due and is_refusal(reply := ask_node(self.options, addresses[node], page)):
                    refused[node, page] = self.refused_since.get((node, page), now())
                    if node in told and not is_mutual:
                        one_sided.append((refused[node, page], f"refused {reply.status} {node} {page.url}\n"))
        value = ",".join(sorted(word_for(*each) for each in refused)) or "none"
        if told.get(own) != value:
            call("attrd_updater", "--private", "--name", self.attribute, "--update", value)
        self.refused_since = refused
        self.lines = "".join(sorted(line for since, line in one_sided if now() - since >= LASTS_S))
        if one_sided:
            self.next_at = now() + AFTER_REFUSAL_S


def is_served(page: Page) -> bool:
    return page.result == HEALTHY and (page.status or 400) < 400


def is_refusal(reply: Reply) -> bool:
    """401 asks for a password. A node's own check finds the errors of its server."""
    return not reply.is_connected or (400 <= reply.status < 500 and reply.status != 401)


def word_for(node: str, page: Page) -> str:
    return f"{zlib.crc32(f'{node} {page.url}'.encode(errors='replace')):x}"
