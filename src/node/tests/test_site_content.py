"""What others write into live during a change of its content stays."""

import os
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from relais.site_content import merge, versions
from relais.site_content.changes import Change, carry_out
from relais.site_content.site import Site

SECOND_NS = 1_800_000_000 * 10**9


class Content(unittest.TestCase):
    def setUp(self):
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.site, self.page, self.wanted = Site(str(self.top)), self.top / "live/page", self.top / "brought/new"
        for folder, text in ("live", "old"), ("brought/old", "old"), ("brought/new", "new"):
            (self.top / folder).mkdir(parents=True)
            (self.top / folder / "page").write_text(text)
        os.utime(self.page, ns=(SECOND_NS, SECOND_NS))

    def edit(self):
        """The size and the second stay the same."""
        self.page.write_text("own")
        os.utime(self.page, ns=(SECOND_NS, SECOND_NS + 1))

    def test_a_version_without_its_mark_does_not_pass_for_unchanged(self):
        with self.assertRaisesRegex(OSError, "live can't be read"):
            versions.find_younger(str(self.top / "live"), "-print0")

    def test_keeps_a_write_after_the_judgement(self):
        change = Change("bring", "page", os.lstat(self.page))
        self.edit()
        carry_out(self.site, str(self.wanted), [change])
        self.assertEqual(self.page.read_text(), "own")

    def test_keeps_a_write_during_the_comparison_of_a_file_that_is_gone(self):
        (self.wanted / "page").unlink()
        with mock.patch.object(merge, "has_same_bytes", lambda *_: self.edit() or True):
            changes = merge.find_gone(self.site.live, str(self.wanted), [f"{self.top}/brought/old"])
        carry_out(self.site, str(self.wanted), changes)
        self.assertEqual(self.page.read_text(), "own")

    def test_continues_after_a_killed_run(self):
        Path(self.site.stage).mkdir()
        Path(self.site.stage, "0").write_text("ne")
        carry_out(self.site, str(self.wanted), [Change("bring", "page", os.lstat(self.page))])
        self.assertEqual(self.page.read_text(), "new")
