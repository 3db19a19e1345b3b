"""The table of verbs names its functions as text, which mypy can't check."""

import unittest
from importlib import import_module

from relais.postgresql.verbs import VERBS


class Verbs(unittest.TestCase):
    def test_each_verb_has_its_function(self):
        for module, function in VERBS.values():
            self.assertTrue(callable(getattr(import_module(f"relais.postgresql.{module}"), function)))
