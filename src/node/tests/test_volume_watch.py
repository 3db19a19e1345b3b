"""When the watcher of a volume asks DRBD, and what a snapshot leaves behind. The stories have the real DRBD."""

import os
import tempfile
import unittest
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock, patch

from relais.system.process import Failed
from relais.volume import copy, disks, watch
from relais.volume.drbd import Drbd
from relais.volume.record import Own, Record, Stored

BOTH = Record(1, frozenset("ab"), size=100, is_in_use=True)
WELL = Drbd("Primary", "Connected", "UpToDate", "Secondary", "UpToDate", size=100)


class Watching(unittest.TestCase):
    def setUp(self):
        top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.image, self.now = top / "data.img", 1000.0
        self.image.touch()
        places = {"home": str(top), "run": str(top), "settings_file": "", "settings": {"tunnel": {"end": 1}}}
        volume = SimpleNamespace(name="v", resource="r", node="a", peer="b", bound=[], is_mounted=bool, **places)
        self.read_drbd, self.arbiter = Mock(return_value=WELL), Mock()
        self.arbiter.read.return_value = Stored(BOTH, 1, 0)
        self.arbiter.replace.side_effect = lambda _, record: record
        self.enterContext(patch("time.monotonic", lambda: self.now))
        parts = {"Arbiter": lambda _: self.arbiter, "load_own": lambda _: Own(BOTH), "log": Mock()}
        self.enterContext(patch.multiple(copy, read_drbd=self.read_drbd, **parts))
        self.enterContext(patch.multiple(watch, read_drbd=self.read_drbd, Hold=Mock(), Inputs=Mock(), start=Mock()))
        self.enterContext(patch.multiple(watch, has_tunnel=lambda _: True, syncthing=Mock()))
        self.watcher = watch.Watcher(volume)
        self.watcher.is_configured = True
        self.look_after_write()
        self.read_drbd.reset_mock()

    def look_after_write(self):
        self.now += watch.LOOK_S
        os.utime(self.image, (self.now, self.now))
        self.watcher.keep_attached()
        self.watcher.follow_record()

    def test_writes_are_counted_without_a_program_until_an_event_may_be_lost(self):
        for _ in range(10):
            self.look_after_write()
        self.assertEqual((self.read_drbd.call_count, self.arbiter.note_generation.call_args.args), (0, (11,)))
        self.now += watch.READ_S
        self.look_after_write()
        self.assertEqual(self.read_drbd.call_count, 1)

    def test_a_new_record_is_judged_by_a_newer_state(self):
        self.arbiter.read.return_value = Stored(BOTH._replace(number=2), 2, 0)
        self.read_drbd.return_value = WELL._replace(peer_disk="Diskless")
        self.look_after_write()
        self.assertEqual(self.arbiter.replace.call_args.args[1].complete, {"a"})

    def test_a_change_of_the_record_is_repeated_after_a_failure(self):
        self.watcher.copy.wanted_size, self.arbiter.replace.side_effect = 200, Failed("no answer")
        for _ in range(2):
            self.assertRaises(Failed, self.look_after_write)

    def test_a_new_size_is_found_without_an_event(self):
        self.arbiter.read.return_value = Stored(BOTH._replace(number=2, size=200), 2, 0)
        self.look_after_write()
        self.read_drbd.return_value = WELL._replace(size=200)
        self.look_after_write()
        self.assertEqual(self.watcher.drbd.size, 200)


class Snapshot(unittest.TestCase):
    def test_writes_go_on_after_a_failure_and_the_watcher_looks_again(self):
        top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        dmsetup = f'echo "$1" >>{top}/calls; [ "$3 $4" != "--table wrong" ]'
        for name, text in {"systemd-run": 'until [ "$1" = sh ]; do shift; done; exec "$@"', "dmsetup": dmsetup}.items():
            (top / name).write_text(f"#!/bin/sh\n{text}\n")
            (top / name).chmod(0o755)
        self.enterContext(patch.dict(os.environ, PATH=f"{top}:{os.environ['PATH']}"))
        volume = SimpleNamespace(name="web", resource="relais-web", suspended_file=str(top / "suspended"))
        disks.create_suspended(volume, "copy", "0 8 snapshot")
        self.assertFalse((top / "suspended").exists())
        self.assertRaises(Failed, disks.create_suspended, volume, "copy", "wrong")
        self.assertEqual((top / "calls").read_text().split(), ["suspend", "create", "resume"] * 2)
        self.assertTrue((top / "suspended").exists())
