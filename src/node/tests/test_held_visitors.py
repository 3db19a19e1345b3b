"""How long a move waits for requests. The clock, the connections and the volume's counters are made up."""

import unittest
from unittest.mock import patch

from relais.system import held_visitors, volume_load
from relais.system.connections import Connection

AT_WORK = Connection("192.0.2.20:80", "192.0.2.1:4000", 0, 0, 500, 0, 10, 10_000, 1)


class Drain(unittest.TestCase):
    def wait_for(self, *, request_s, saturated_s):
        """Returns the seconds that the drain takes."""
        now = 0.0

        def sleep(seconds):
            nonlocal now
            now += seconds

        with (
            patch("time.monotonic", lambda: now),
            patch("time.sleep", sleep),
            patch.object(volume_load, "read_busy_s", lambda: {"147:0": min(now, saturated_s)}),
            patch.object(held_visitors, "list_connections", lambda _: [AT_WORK] if now < request_s else []),
            patch.object(held_visitors, "load"),
        ):
            held_visitors.Visitors(["192.0.2.20"], "move").finish_requests()
        return round(now)

    def test_gives_a_slow_request_five_seconds(self):
        self.assertEqual(self.wait_for(request_s=60, saturated_s=0), 5)

    def test_waits_for_a_request_behind_a_large_write(self):
        self.assertEqual(self.wait_for(request_s=14, saturated_s=12), 14)

    def test_does_not_wait_for_a_volume_that_no_request_needs(self):
        self.assertEqual(self.wait_for(request_s=1, saturated_s=60), 1)

    def test_ends_although_the_volume_hangs(self):
        self.assertEqual(self.wait_for(request_s=600, saturated_s=600), 25)
