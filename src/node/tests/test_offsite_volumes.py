"""Backups of mirrored volumes. A folder stands for the snapshot, and a list for the store."""

import os
import pwd
import shutil
import tempfile
import unittest
from contextlib import contextmanager
from pathlib import Path
from unittest.mock import patch

from relais.offsite import folders, volumes
from relais.offsite.clean import needless
from relais.offsite.folders import look_at_files, present_folders
from relais.offsite.programs import Refused
from relais.offsite.restore import accounts
from relais.offsite.site_restore.mirror import Mirror
from relais.offsite.state import SETTINGS
from relais.system.process import Failed


class Volumes(unittest.TestCase):
    def setUp(self):
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.path, self.disk = f"{self.top}/srv/chat", self.top / "disk"
        for name in ("db/data", "db/cache/a", "lost+found/b"):
            (self.disk / name).parent.mkdir(parents=True, exist_ok=True)
            (self.disk / name).write_text("12345")
        self.state = {"isComplete": True, "role": "Secondary", "connection": "Connected", "arbiterError": ""}
        self.state |= {"written": 1, "record": {"isInUse": True}}
        self.store, self.overflows = [], False
        folder = {"path": self.path, "kind": "mirrored", "except": ["cache"]}
        self.enterContext(patch.dict(SETTINGS, node="two", folders=[folder]))
        fakes = {"volume_snapshot": self.snapshot, "back_up_changes": self.back_up, "state_of": lambda _: self.state}
        self.enterContext(patch.multiple(volumes, HOME=str(self.top), **fakes))

    @contextmanager
    def snapshot(self, _name, folder):
        shutil.copytree(self.disk, folder)
        yield
        shutil.rmtree(folder)
        if self.overflows:
            raise Failed("It has overflowed.")

    def back_up(self, _repository, _tags, *words):
        self.store.append(os.stat(f"{words[-1]}/db/data").st_mtime_ns)
        return f"id{len(self.store)}"

    def test_a_volume_is_read_again_only_after_a_write(self):
        first = volumes.send_volumes(100, {}).volumes
        self.assertEqual((first[self.path]["count"], first[self.path]["bytes"]), (1, 5))
        self.assertEqual(volumes.send_volumes(120, first).volumes, first)
        self.state["written"] = 2
        self.assertEqual(volumes.send_volumes(140, first).volumes[self.path]["id"], "id2")

    def test_later_homes_are_sent_with_their_volume(self):
        (noted := self.top / "var/lib/relais-volumes/web/folders").parent.mkdir(parents=True)
        noted.write_text("/home/admin/Maildir\n/home/anna\n/home/carla\n/var/mail\n")
        listed = {"path": "/home/anna", "kind": "mirrored", "volume": "web", "except": ["cache"]}
        with patch.dict(SETTINGS, folders=[listed], volumeOfHomes="web"), patch.object(folders, "ROOT", str(self.top)):
            sent = folders.mirrored_folders()
        self.assertEqual(sent, [listed, {"path": "/home/carla", "kind": "mirrored", "volume": "web"}])

    def test_a_restore_knows_the_owner_by_name_though_the_sender_has_its_number_for_another_account(self):
        with patch.object(volumes, "read_owner", lambda _: {"user": ["daemon", "802"]}):
            about = {"volumes": volumes.send_volumes(100, {}).volumes}
        passwd = "daemon:x:801:801::/:/bin/sh\nbin:x:802:802::/:/bin/sh\n"
        with patch.multiple(accounts, read_about=lambda: about, old_text=lambda path: passwd * ("passwd" in path)):
            numbers = [accounts.new_numbers(accounts.owner_on_volume(path)).uids[802] for path in (self.path, "/srv")]
        self.assertEqual([pwd.getpwuid(each).pw_name for each in numbers], ["daemon", "bin"])

    def test_a_recent_file_is_not_sent_with_its_own_time(self):
        volumes.send_volumes(100, {})
        self.assertNotEqual(self.store[0], (self.disk / "db/data").stat().st_mtime_ns)

    def test_an_invalid_snapshot_leaves_the_last_good_one_until_the_next_attempt(self):
        first = volumes.send_volumes(100, {}).volumes
        self.state["written"], self.overflows = 2, True
        sent = volumes.send_volumes(120, first)
        self.assertEqual(sent.volumes, {self.path: {**first[self.path], "isStale": True}})
        self.assertEqual(sent.failures, [f"{self.path} is not backed up: It has overflowed."])
        self.overflows = False
        self.assertFalse(volumes.send_volumes(140, sent.volumes).volumes[self.path]["isStale"])

    def test_a_new_volume_is_a_failure_only_if_files_wait_for_it(self):
        self.state["record"]["isInUse"] = False
        self.assertEqual(volumes.send_volumes(100, {}), ({}, []))
        shutil.copytree(self.disk, self.path)
        self.assertIn("no file system yet", volumes.send_volumes(100, {}).failures[0])

    def test_a_spare_without_a_connection_has_not_caught_up(self):
        volumes.refuse_old_volumes()
        self.state["connection"] = "Connecting"
        self.assertRaises(Refused, volumes.refuse_old_volumes)

    def test_the_live_files_are_left_out_of_a_folder_above_them(self):
        shutil.copytree(self.disk, self.path)
        SETTINGS["folders"].append({"path": f"{self.top}/srv", "kind": "also"})
        with patch.multiple("relais.offsite.folders", live_folders=list, fill_folders=list):
            files = look_at_files()
        self.assertEqual((files.file_count, files.live), (0, [self.path]))
        self.assertEqual([each["kind"] for each in present_folders()], ["also"])

    def test_the_store_keeps_those_that_files_name_or_may_yet_name(self):
        def snapshot(name, kind, at, **tags):
            return {"id": name, "kind": kind, "at": at, "era": int(kind == "files"), "node": "two", **tags}

        sent = [snapshot(name, "volume-chat", at) for name, at in (("good", 1), ("invalid", 2), ("newest", 3))]
        self.assertEqual(needless([], [*sent, snapshot("f", "files", 2, keeps="good")], 14), [[], ["invalid"]])

    def test_the_restore_of_a_site_brings_modes_and_attributes_back(self):
        data = self.disk / "db/data"
        data.chmod(0o2750)
        os.setxattr(data, "user.then", b"1")
        shutil.copytree(self.disk, self.path)
        os.removexattr(f"{self.path}/db/data", "user.then")
        os.setxattr(f"{self.path}/db", "user.later", b"1")
        Mirror(lambda _: False, writes=True, is_exact=True).follow(str(self.disk), self.path)
        self.assertEqual((os.listxattr(f"{self.path}/db/data"), os.listxattr(f"{self.path}/db")), (["user.then"], []))
        self.assertEqual(os.stat(f"{self.path}/db/data").st_mode, data.stat().st_mode)

    @unittest.skipUnless(os.geteuid() == 0, "It gives files to other users.")
    def test_the_restore_of_a_site_gives_its_files_the_number_that_its_account_has_here(self):
        for is_of_stack, wanted in ((False, [998, 7]), (True, [997, 7])):
            live = self.top / f"live-{is_of_stack}"
            live.mkdir()
            for path, owner in ((self.disk, 997), (self.disk / "db/data", 997), (self.disk / "db", 7), (live, 998)):
                os.chown(path, owner, owner)
            mirror = Mirror(lambda _: False, writes=True, is_exact=True, is_of_stack=is_of_stack)
            mirror.follow(str(self.disk), str(live))
            self.assertEqual([(live / name).stat().st_uid for name in ("db/data", "db")], wanted)
