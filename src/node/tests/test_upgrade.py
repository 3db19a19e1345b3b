"""What a restore point keeps: packages as they are installed here, and SQLite databases."""

import os
import sqlite3
import sys
import tempfile
import unittest
from contextlib import closing
from unittest import mock

from relais.system import repack
from relais.system.process import run

# In this process, it would end the locks of the program.
SOURCE = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
SQLITE_COPIES = ("env", f"PYTHONPATH={SOURCE}", sys.executable, "-B", "-m", "relais", "upgrade.sqlite_copies")


class RestorePoint(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = self.enterContext(tempfile.TemporaryDirectory())

    def test_a_package_has_its_files_and_scripts_but_no_edited_setting(self) -> None:
        real, deb = repack.md5_of, f"{self.folder}/bash.deb"
        with mock.patch.object(repack, "md5_of", lambda path: "edited" if path.endswith(".profile") else real(path)):
            repack.repack("bash", self.folder, deb)
        files = run("dpkg-deb", "--contents", deb)
        self.assertRegex(files, r"(?m)^-rwxr-xr-x root/root .* \./(usr/)?bin/bash$")
        self.assertIn("./etc/skel/.bash_logout\n", files)
        self.assertNotIn(".profile", files + run("dpkg-deb", "--info", deb, "conffiles"))
        self.assertIn("update-alternatives", run("dpkg-deb", "--info", deb, "postinst"))
        self.assertNotIn("Status:", run("dpkg-deb", "--field", deb))

    def test_a_database_comes_back_under_a_program_that_has_it_open(self) -> None:
        path, kept = f"{self.folder}/app.db", f"{self.folder}/kept"
        program = self.enterContext(closing(sqlite3.connect(path, isolation_level=None)))
        program.executescript("PRAGMA journal_mode = wal; CREATE TABLE a (n); INSERT INTO a VALUES (1)")
        os.symlink(path, f"{self.folder}/link")
        run(*SQLITE_COPIES, "keep", kept, stdin=f"{path}-wal\n{self.folder}/link\n")
        program.executescript("ALTER TABLE a RENAME TO b; INSERT INTO b VALUES (2)")
        for _ in range(2):
            run(*SQLITE_COPIES, "restore", kept)
        self.assertEqual(program.execute("SELECT n FROM a").fetchall(), [(1,)])
        with closing(sqlite3.connect(f"{kept}/0/replaced.db")) as replaced:
            self.assertEqual(replaced.execute("SELECT n FROM b").fetchall(), [(1,), (2,)])
        self.assertEqual(sorted(os.listdir(kept)), ["0", "list.json"])
