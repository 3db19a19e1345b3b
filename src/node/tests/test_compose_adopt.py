"""`relais adopt` copies Docker's volumes with the real rsync. A folder stands for the mirrored volume."""

import os
import shutil
import tempfile
import time
import unittest
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import patch

from relais.compose.docker.containers import Container
from relais.compose.docker.files import Files
from relais.system.process import Failed
from relais.volume import direct
from relais.volume.drbd import Drbd
from relais.volume.record import Own, Record, Stored

GIB = 1 << 30


@unittest.skipUnless(shutil.which("rsync"), "scripts/install-test-programs.sh installs rsync")
class Copy(unittest.TestCase):
    def setUp(self):
        top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.source, self.target = top / "docker", top / "volume/db"
        self.source.mkdir()
        self.target.parent.mkdir()
        mounts = [{"kind": "copied", "from": "db", "to": "/db"}]
        stack = {"volumeNumber": 1, "keepsOwners": True, "containers": [{"name": "db", "mounts": mounts}]}
        self.files = Files("chat", stack)
        self.files.top = str(self.target.parent)
        self.containers = {"db": Container({"Mounts": [{"Destination": "/db", "Source": str(self.source)}]})}
        self.is_mounted = self.enterContext(patch("os.path.ismount", return_value=True))

    def copy(self):
        self.files.copy(self.containers, is_still=True)

    def test_last_copy_has_a_write_that_left_the_time_of_its_file(self):
        for name, at in ("mapped", time.time() - 30), ("old", time.time() - 3600):
            (self.source / name).write_text("before")
            os.utime(self.source / name, (at, at))
        self.copy()
        times, old = os.stat(self.source / "mapped"), os.stat(self.target / "old")
        (self.source / "mapped").write_text("after!")
        os.utime(self.source / "mapped", ns=(times.st_atime_ns, times.st_mtime_ns))
        self.files.doubt(time.time())
        self.copy()
        self.assertEqual((self.target / "mapped").read_text(), "after!")
        self.assertEqual(os.stat(self.target / "mapped").st_mtime_ns, times.st_mtime_ns)
        self.assertEqual(os.stat(self.target / "old").st_ctime_ns, old.st_ctime_ns)

    def test_file_that_was_a_hard_link_does_not_change_the_other_one(self):
        (self.source / "a").write_text("first")
        os.link(self.source / "a", self.source / "b")
        self.copy()
        self.assertTrue((self.target / "a").samefile(self.target / "b"))
        (self.source / "b").unlink()
        (self.source / "b").write_text("the second")
        self.copy()
        self.assertEqual([(self.target / name).read_text() for name in "ab"], ["first", "the second"])

    def test_folder_without_its_volume_is_neither_empty_nor_filled(self):
        self.is_mounted.return_value = False
        self.assertRaisesRegex(Failed, "no longer mounted", self.files.check_empty)
        self.assertRaisesRegex(Failed, "no longer mounted", self.copy)
        self.assertFalse(self.target.exists())


class Direct(unittest.TestCase):
    def setUp(self):
        top = self.enterContext(tempfile.TemporaryDirectory())
        self.volume = SimpleNamespace(name="chat", node="one", peer="two", folder=top, home=top, muted=f"{top}/muted")
        self.volume.is_mounted = lambda: True
        self.record = Record(1, frozenset(["one", "two"]), 2 * GIB, is_in_use=True)
        self.drbd = Drbd(disk="UpToDate", peer_disk="UpToDate")
        fakes = {"run": lambda *_: "", "load_own": lambda _: Own(self.record), "read_drbd": lambda _: self.drbd}
        fakes |= {"read_record": lambda _: (Stored(self.record, 1, 0), self.record), "Arbiter": lambda _: self}
        self.enterContext(patch.multiple(direct, **fakes))
        self.enterContext(patch("os.statvfs", lambda _: SimpleNamespace(f_blocks=self.record.size, f_frsize=1)))
        self.allocate = self.enterContext(patch("relais.volume.disks.allocate"))

    def replace(self, _, record):
        self.record = record
        return record

    def test_commit_fails_on_a_node_that_is_cut_off(self):
        direct.commit(self.volume)
        Path(self.volume.muted).touch()
        self.assertRaises(Failed, direct.commit, self.volume)

    def test_commit_fails_while_a_failed_disk_still_counts(self):
        self.drbd = self.drbd._replace(peer_disk="Diskless")
        self.assertRaises(Failed, direct.commit, self.volume)

    def test_volume_grows_only_for_files_that_need_it_and_fit_the_disk(self):
        direct.make_room(self.volume, 1000)
        self.allocate.side_effect = Failed("no room")
        self.assertRaises(Failed, direct.make_room, self.volume, 5 * GIB)
        self.assertEqual(self.record.size, 2 * GIB)
        self.allocate.side_effect = None
        direct.make_room(self.volume, 5 * GIB)
        self.assertGreater(self.record.size, 6 * GIB)
