"""A migration on a mirrored volume. A set stands for the mounts, and a folder for the volume."""

import json
import os
import shutil
import sqlite3
import tempfile
import threading
import unittest
from contextlib import closing, redirect_stdout
from io import StringIO
from pathlib import Path
from unittest.mock import patch

from relais.migrations import job, sqlite_backups, volumes

FOLDER = "/srv/volumes/shop"


class Mounts(unittest.TestCase):
    def setUp(self):
        top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ("shop", "blog"):
            (top / f"{name}.json").write_text(json.dumps({"folder": f"/srv/volumes/{name}", "address": "192.0.2.1"}))
        self.mounted, self.addresses = set(), set()
        fakes = {"succeeds": self.volume, "run": self.volume, "find_present": self.addresses.intersection}
        self.enterContext(patch.multiple(volumes, SETTINGS=str(top), **fakes))
        self.enterContext(patch("os.path.ismount", self.mounted.__contains__))

    def volume(self, _program, verb, name):
        (self.mounted.add if verb == "take" else self.mounted.remove)(f"/srv/volumes/{name}")
        return True

    def test_a_node_without_the_address_has_the_volume_only_meanwhile(self):
        with volumes.with_volumes([FOLDER, "/var/www/uploads"]) as found:
            self.assertEqual((found, self.mounted), ([FOLDER], {FOLDER}))
        self.assertEqual(self.mounted, set())

    def test_a_node_that_gets_the_address_keeps_the_volume(self):
        with volumes.with_volumes([FOLDER]):
            self.addresses.add("192.0.2.1")
        self.assertEqual(self.mounted, {FOLDER})

    def test_a_folder_that_has_not_moved_onto_its_volume_is_none(self):
        with patch.object(volumes, "succeeds", return_value=True), volumes.with_volumes([FOLDER]) as found:
            self.assertEqual(found, [])

    def test_the_command_is_ended_when_its_volume_leaves(self):
        self.mounted.add("/")
        self.assertEqual(job.run_on(["/"], "sh", "-c", "exit 3"), 3)
        threading.Timer(0.3, self.mounted.clear).start()
        self.assertIsNone(job.run_on(["/"], "sleep", "20"))


@unittest.skipUnless(os.geteuid() == 0, "It gives files to other users.")
class Sqlite(unittest.TestCase):
    def setUp(self):
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.file = self.top / "volume/data/shop.db"
        self.file.parent.mkdir(parents=True)
        with closing(sqlite3.connect(self.file)) as database:
            database.executescript("CREATE TABLE orders (id); INSERT INTO orders VALUES (7)")
        for each in (self.file, self.file.parent):
            os.chown(each, 1000, 1001)
        program = self.top / "copy-database"
        shutil.copytree(Path(__file__).parents[1] / "relais", self.top / "relais")
        program.write_text("#!/usr/bin/python3 -B\nfrom relais.sqlite.copy import main\nmain()\n")
        program.chmod(0o755)
        self.enterContext(patch.multiple(sqlite_backups, BACKUPS=self.top / "backups", COPY=program, SPARE_BYTES=0))
        with redirect_stdout(StringIO()) as output:
            sqlite_backups.back_up("shop", f"{self.top}/volume")
        self.name = json.loads(output.getvalue())["name"]
        self.file.unlink()
        self.enterContext(redirect_stdout(StringIO()))

    def test_a_deleted_database_returns_for_the_owner_of_its_folder(self):
        sqlite_backups.restore("shop", self.name, str(self.file))
        self.assertEqual((self.file.stat().st_uid, self.file.stat().st_gid), (1000, 1001))
        with closing(sqlite3.connect(self.file)) as database:
            self.assertEqual(database.execute("SELECT id FROM orders").fetchall(), [(7,)])

    def test_a_link_in_its_place_is_not_followed(self):
        self.file.symlink_to(self.top / "outside")
        with self.assertRaisesRegex(OSError, "behind a link"):
            sqlite_backups.restore("shop", self.name, str(self.file))
        self.assertFalse((self.top / "outside").exists())
