"""Each daemon has its own copy of a module. dataclasses takes 1.4 MiB, and http.client with ssl 2.7."""

import sys
import unittest

from relais.system.process import run

WITH_HTTP = ("current.service", "postgresql.watch.daemon", "compose.health.watch")
WITHOUT_HTTP = (
    *("address.service", "visitors.service", "websites.health.watch", "mariadb.watch.daemon"),
    *("compose.unit", "compose.isolation.daemon", "answers.service"),
)


def list_loaded(modules):
    program = f"import sys, {', '.join(f'relais.{each}' for each in modules)}; print(*sys.modules)"
    return set(run(sys.executable, "-BS", "-c", program).split())


class Imports(unittest.TestCase):
    def test_daemons_load_no_large_module_that_they_can_do_without(self):
        self.assertEqual(list_loaded(WITH_HTTP) & {"dataclasses", "tempfile"}, set())
        self.assertEqual(list_loaded(WITHOUT_HTTP) & {"dataclasses", "tempfile", "http.client", "ssl"}, set())
