"""The first files of a volume. A folder stands for its file system, and a list for the arbiter."""

import os
import shutil
import tempfile
import unittest
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import patch

from relais.system.process import Failed, run
from relais.volume import fill, rsync, rule
from relais.volume.disks import GIB
from relais.volume.record import Own, Record, Stored, save_own

BOTH = Record(1, frozenset(["one", "two"]))


class Fill(unittest.TestCase):
    def setUp(self):
        top = self.top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.volume = SimpleNamespace(name="chat", node="one", peer="two", home=str(top), device=f"{top}/device")
        vars(self.volume).update(folder=f"{top}/chat", draft=f"{top}/draft", is_mounted=lambda: False)
        for name in ("chat/.stfolder", "chat/uploads", "draft/lost+found"):
            (top / name).mkdir(parents=True)
        self.records, self.volume.read_state = [BOTH], lambda: {"disk": "UpToDate"}
        self.enterContext(patch.object(fill, "Arbiter", lambda _: self))

    def read(self):
        return Stored(self.records[-1], len(self.records), 0)

    def replace(self, before, record):
        if before.revision != len(self.records):
            return None
        self.records.append(record._replace(number=record.number + 1))
        return self.records[-1]

    def test_a_request_that_arrives_late_cannot_end_a_folder_that_is_written_again(self):
        before = self.read()
        self.assertTrue(fill.confirm_folder(self.volume))
        self.assertIsNone(self.replace(before, BOTH._replace(is_in_use=True)))

    def test_a_node_that_never_had_a_copy_needs_no_arbiter(self):
        self.records, self.volume.read_state = [], lambda: None
        self.assertTrue(fill.confirm_folder(self.volume))

    def test_a_node_that_has_missed_the_move_does_not_use_its_folder(self):
        save_own(self.volume, Own(BOTH))
        fill.change_record(self.volume, is_in_use=True)
        self.assertFalse(fill.confirm_folder(self.volume))

    def test_an_arbiter_that_has_lost_the_record_decides_nothing(self):
        save_own(self.volume, Own(BOTH._replace(number=2)))
        self.assertRaises(Failed, fill.confirm_folder, self.volume)

    def test_only_a_complete_copy_is_filled_and_only_once(self):
        for record in (BOTH._replace(complete=frozenset(["two"])), BOTH._replace(is_in_use=True)):
            self.records = [record]
            self.assertRaises(Failed, fill.change_record, self.volume, is_in_use=True)

    def test_a_finished_file_system_is_never_made_again(self):
        Path(self.volume.device).write_bytes(bytes(1144) + b"chat".ljust(4096, b"\0"))
        self.assertRaisesRegex(Failed, "has files that the record does not know", fill.begin, self.volume)

    @unittest.skipUnless(shutil.which("rsync"), "needs rsync")
    def test_the_last_copy_has_each_change_and_nothing_of_syncthing(self):
        # sync(1) would wait for all else on this disk.
        self.enterContext(patch.object(rsync, "run", lambda *words, **how: words[0] == "sync" or run(*words, **how)))
        order, gone = self.top / "chat/uploads/order", self.top / "chat/uploads/gone"
        gone.touch()
        order.write_text("tea")
        rsync.copy_changing_files(self.volume.folder, self.volume.draft)
        gone.unlink()
        # As through mmap(2).
        before = order.stat()
        order.write_text("jam")
        os.utime(order, ns=(before.st_atime_ns, before.st_mtime_ns))
        rsync.copy_files(self.volume.folder, self.volume.draft)
        draft = self.top / "draft"
        found = sorted(str(path.relative_to(draft)) for path in draft.rglob("*"))
        self.assertEqual(found, ["lost+found", "uploads", "uploads/order"])
        self.assertEqual((draft / "uploads/order").read_text(), "jam")
        self.assertEqual((draft / "uploads/order").stat().st_mtime_ns, before.st_mtime_ns)

    def test_a_new_volume_has_room_for_bytes_and_for_files_and_need_not_grow(self):
        self.assertEqual([rule.first_size(0, 0), rule.first_size(8 * GIB, 2_000_000)], [2 * GIB, 24 * GIB])
        for used in (GIB // 2, GIB, 100 * GIB):
            size = rule.first_size(used, 1)
            self.assertEqual(rule.wanted_size(size, size - used), size)
