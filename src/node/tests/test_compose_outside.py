"""Data that a container writes outside of its volumes."""

import tempfile
import time
import unittest
from pathlib import Path

from relais.compose.health.outside import find_written


class Outside(unittest.TestCase):
    def find(self, *paths, since=0):
        with tempfile.TemporaryDirectory() as layer:
            for path in (Path(layer, each) for each in paths):
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text("x")
            return find_written(layer, since)

    def test_an_upload_is_found(self):
        self.assertEqual(self.find("app/uploads/b", "app/uploads/a"), "/app/uploads/a")

    def test_caches_and_the_history_of_a_shell_are_no_data(self):
        self.assertEqual(self.find("tmp/a", "var/log/a", "app/__pycache__/a", "root/.ash_history"), "")

    def test_files_of_its_start_are_no_data(self):
        self.assertEqual(self.find("etc/nginx.conf", since=time.time() + 60), "")
