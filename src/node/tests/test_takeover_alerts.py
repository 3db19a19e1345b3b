"""The alerts about a spare that could not take over, or lacks a change."""

import json
import tempfile
import time
import unittest
from pathlib import Path
from unittest import mock

from relais.freshness import troubles


class TakeoverAlerts(unittest.TestCase):
    def setUp(self) -> None:
        self.run_folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        names = {"server_state": lambda name: f"{self.run_folder}/{name}", "SETUP": str(self.run_folder)}
        names["address_started"] = lambda name: f"{self.run_folder}/address-{name}"
        self.enterContext(mock.patch.multiple(troubles, is_worked_on=lambda: False, UNFIT_S=5, **names))

    def find(self, result: str, lasted_s: int) -> list[str]:
        now = int(time.clock_gettime(time.CLOCK_BOOTTIME))
        (self.run_folder / "nginx-ready.seen").write_text(f"{now:11} {result:11} {now - lasted_s:11} pages\n")
        return [each.key for each in (*troubles.find_takeover_troubles("one"), *troubles.find_drift("one"))]

    def test_a_spare_whose_pages_stay_bad(self) -> None:
        self.assertEqual([self.find("well", 9), self.find("unavailable", 1)], [[], []])
        self.assertEqual(self.find("unavailable", 9), ["unfit nginx"])

    def test_the_node_that_serves_names_what_the_other_one_refuses_or_has_not_taken(self) -> None:
        (self.run_folder / "left").write_text(json.dumps({"two": [{"why": "pages", "keys": ["/etc/a"]}]}))
        self.assertEqual(self.find("well", 9), [])
        (self.run_folder / "address-web").touch()
        (self.run_folder / "nginx-ready.answers").write_text("refused 403 two https://wiki.test/\n")
        self.assertEqual(self.find("unavailable", 9), ["refused two wiki.test", "drift two"])
