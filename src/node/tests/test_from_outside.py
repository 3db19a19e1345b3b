"""Two nodes ask each other for their pages. The clock, Pacemaker's attributes and the answers are made up."""

import unittest
from types import SimpleNamespace
from unittest.mock import patch

from relais.websites.health import from_outside
from relais.websites.health.other_nodes import Reply
from relais.websites.health.page import Page

NODES = ("one", "two")
URLS = [f"http://site{number}.test/" for number in range(20)]
FORBIDDEN, NO_CONNECTION = Reply(403, b"", True), Reply()


class Pair(unittest.TestCase):
    def setUp(self):
        self.now, self.own, self.attributes, self.refusals = 0, "", {}, {}
        made_up = patch.multiple(
            from_outside,
            now=lambda: self.now,
            read_addresses=lambda: {node: node for node in NODES},
            is_own=lambda address: address == self.own,
            find_ready_others=lambda _: [node for node in NODES if node != self.own],
            read_output=lambda *_, **__: "".join(f'host="{k}" value="{v}"\n' for k, v in self.attributes.items()),
            call=lambda *words: self.attributes.update({self.own: words[-1]}),
            ask_node=lambda _, node, page: self.refusals.get((node, page.url), Reply(200, b"", True)),
        )
        self.enterContext(made_up)
        self.askers = {node: from_outside.FromOutside(SimpleNamespace(attribute="a"), pages()) for node in NODES}
        self.askers["two"].next_at = 45

    def run_for(self, seconds):
        """Returns all lines that either node has had."""
        lines = set()
        for _ in range(seconds):
            self.now += 1
            for node, asker in self.askers.items():
                self.own = node
                if self.now >= asker.next_at:
                    asker.ask()
                lines.update(asker.lines.splitlines())
        return lines

    def test_names_a_page_that_only_one_node_refuses_until_it_is_served(self):
        self.refusals = {("two", URLS[17]): FORBIDDEN, ("two", URLS[3]): Reply(401, b"", True)}
        self.assertEqual(self.run_for(600), {f"refused 403 two {URLS[17]}"})
        self.refusals = {}
        self.run_for(11)
        self.assertEqual(self.run_for(600), set())

    def test_never_names_what_both_refuse(self):
        self.run_for(100)
        self.askers["two"].turns = iter(())
        self.refusals = {(node, URLS[9]): FORBIDDEN for node in NODES}
        self.assertEqual(self.run_for(900), set())
        self.refusals = {(node, url): NO_CONNECTION for node in NODES for url in URLS}
        self.assertEqual(self.run_for(900), set())

    def test_a_short_refusal_does_not_count(self):
        self.refusals = {("two", url): NO_CONNECTION for url in URLS}
        lines = self.run_for(70)
        self.refusals = {}
        self.assertEqual(lines | self.run_for(300), set())


def pages():
    made = [Page(url, []) for url in URLS]
    for each in made:
        each.note("well", 200, 0, 1)
    return made
