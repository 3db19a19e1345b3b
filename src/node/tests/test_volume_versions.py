"""Deleted and replaced files of a mirrored volume. One folder stands for the volume and its snapshot."""

import itertools
import os
import tempfile
import time
import unittest
from pathlib import Path
from unittest.mock import patch

from relais.system.patterns import matcher, patterns_in
from relais.system.process import Failed
from relais.volume import syncthing
from relais.volume.versions import history, keep
from relais.volume.versions.inherit import inherit_versions
from relais.volume.versions.restore import Restorer

SQLITE = b"SQLite format 3\0".ljust(4096, b"\0")
DAY_S = 86400


class Versions(unittest.TestCase):
    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.top, self.history = self.home / "volume", history.History(f"{self.home}/versions")
        self.is_excepted = matcher(patterns_in("", ["cache", "/mongodb"]))
        self.now, self.uptime = 1_800_000_000, 100
        clocks = {"time": lambda: self.now, "monotonic": lambda: self.uptime, "sleep": lambda _: self.wait(1)}
        self.enterContext(patch.multiple(time, **clocks))
        self.enterContext(patch.object(keep, "run"))

    def wait(self, seconds):
        self.now, self.uptime = self.now + seconds, self.uptime + seconds

    def write(self, name, content=b"one"):
        (self.top / name).parent.mkdir(parents=True, exist_ok=True)
        (self.top / name).write_bytes(content)
        os.utime(self.top / name, (self.now, self.now))

    def look(self, spare_bytes=0):
        self.wait(60)
        keeper = keep.Keeper(self.history, str(self.top), self.is_excepted, spare_bytes)
        keeper.run()
        self.wait(1)
        return keeper

    def restorer(self):
        return Restorer(self.history, str(self.top), self.is_excepted)

    def find(self, since=0, is_at_time=False):
        return {path: kind for kind, _, _, path in self.restorer().find(since, is_at_time=is_at_time)}

    def restore(self, since=0, is_at_time=False):
        for kind, at, _, path in list(self.restorer().find(since, is_at_time=is_at_time)):
            if kind == "deleted" or (kind == "replaced" and is_at_time):
                self.restorer().restore(path, at, replaces=kind == "replaced")

    def delete(self, *names):
        for name in names:
            (self.top / name).unlink()

    def keep_as_syncthing(self, folder, names):
        self.enterContext(patch.multiple(syncthing, STATES=f"{self.home}/states", CONFIGURATIONS=f"{self.home}/etc"))
        versions = self.home / f"states/www-data.before-volume-20270101-000000/versions{folder}"
        for name in names:
            (versions / name).parent.mkdir(parents=True, exist_ok=True)
            (versions / name).write_text(name)
        return versions

    def test_files_that_were_deleted_under_file_replication_still_return(self):
        self.write("var/www/a.jpg")
        names = ("b~20270108-094111.jpg", "b~20270108-094112.jpg", "gone/.c~d~20270108-094111.txt", "~20270108-094111")
        versions = self.keep_as_syncthing("/var/www", names)
        (self.home / "secrets").mkdir()
        (self.home / "secrets/key~20270108-094111").write_text("of root")
        (versions / "link").symlink_to(self.home / "secrets")
        for _ in range(2):
            inherit_versions(self.history, str(self.top), "/var/www", "var/www/")
        self.assertEqual(self.find(), {"var/www/b.jpg": "deleted", "var/www/gone/.c~d.txt": "deleted"})
        self.restore()
        self.assertEqual((self.top / "var/www/b.jpg").read_text(), names[1])
        self.assertEqual((self.top / "var/www/gone").stat().st_mode, (self.top / "var/www").stat().st_mode)
        self.assertEqual([name for name in names if (versions / name).exists()], [names[3]])

    def test_syncthing_keeps_its_versions_while_it_copies_the_folder(self):
        self.write("data/a")
        self.keep_as_syncthing("/srv/volumes/chat", ["data/b~20270108-094111"])
        (self.home / "etc").mkdir()
        (self.home / "etc/compose-chat.xml").write_text('<folder id="/srv/volumes/chat"')
        inherit_versions(self.history, str(self.top), "/srv/volumes/chat", "")
        self.assertEqual(self.find(), {})
        (self.home / "etc/compose-chat.xml").unlink()
        inherit_versions(self.history, str(self.top), "/srv/volumes/chat", "")
        self.assertEqual(self.find(), {"data/b": "deleted"})

    def test_a_deleted_folder_returns_with_owners_modes_times_and_links(self):
        name = os.fsdecode(b"files/2027/caf\xe9 \n" + 240 * b"x")
        self.write(name)
        os.setxattr(self.top / name, "user.type", b"image")
        (self.top / "files/2027/link").symlink_to("/etc/passwd")
        paths = [self.top / each for each in (name, "files/2027/link", "files/2027")]
        self.look()
        for at, (path, mode) in enumerate(zip(paths, (0o640, None, 0o2750), strict=True)):
            os.lchown(path, *((1000 + at, 33) if os.geteuid() == 0 else (-1, -1)))
            mode and path.chmod(mode)
        rights = [(each.st_uid, each.st_gid, each.st_mode) for each in map(os.lstat, paths)]
        written = paths[0].stat().st_mtime_ns
        self.look()
        self.delete(name, "files/2027/link")
        paths[2].rmdir()
        self.look()
        self.restore()
        self.assertEqual([(each.st_uid, each.st_gid, each.st_mode) for each in map(os.lstat, paths)], rights)
        self.assertEqual((paths[0].read_bytes(), paths[0].stat().st_mtime_ns), (b"one", written))
        self.assertEqual(os.getxattr(paths[0], "user.type"), b"image")
        self.assertEqual(sorted(os.listdir(paths[2])), [paths[0].name, "link"])

    def test_files_return_as_they_were_at_a_time_and_that_can_be_undone(self):
        self.write("a"), self.write("b")
        self.look()
        since = self.now
        for content in (b"two", b"333"):
            self.wait(5)
            for name in ("a", "b", "new", "short"):
                self.write(name, content)
            self.look()
        self.delete("b", "short")
        self.look()
        self.assertEqual(self.find(since), {"a": "replaced", "b": "deleted", "new": "newer", "short": "deleted"})
        self.assertEqual(self.find(since, is_at_time=True)["short"], "later")
        before = self.now
        self.restore(since, is_at_time=True)
        self.assertEqual([(self.top / each).read_bytes() for each in ("a", "b", "new")], [b"one", b"one", b"333"])
        self.assertEqual(self.find(since, is_at_time=True), {"new": "newer", "short": "later"})
        self.restore(before, is_at_time=True)
        self.assertEqual((self.top / "a").read_bytes(), b"333")

    def deleted(self, name):
        """Returns the time of its version."""
        self.write(name)
        self.look()
        self.delete(name)
        self.look()
        return self.history.times()[-1]

    def test_a_file_that_is_there_by_now_stays(self):
        at = self.deleted("a")
        self.write("a", b"new")
        self.assertRaises(FileExistsError, self.restorer().restore, "a", at, replaces=False)
        self.assertEqual(((self.top / "a").read_bytes(), os.listdir(self.top)), (b"new", ["a"]))

    def test_no_link_is_followed(self):
        at, outside = self.deleted("files/a"), self.home / "outside"
        outside.mkdir()
        (outside / "secret").write_text("secret")
        (self.top / "files/a").symlink_to(outside / "secret")
        (self.top / "files/.relais-restore.tmp").symlink_to(outside / "made")
        self.restorer().restore("files/a", at, replaces=True)
        self.delete("files/a")
        (self.top / "files").rmdir()
        (self.top / "files").symlink_to(outside)
        self.look()
        self.assertRaises(NotADirectoryError, self.restorer().restore, "files/a", at, replaces=True)
        self.assertEqual({each.name: each.read_text() for each in outside.iterdir()}, {"secret": "secret"})
        self.assertEqual(os.readlink(f"{self.history.present}/files"), str(outside))

    def test_stores_and_exceptions_get_no_versions(self):
        others = ["a.db-wal", "index/MANIFEST-000004", "index/5.ldb", "pg/PG_VERSION", "pg/base/1", "x/cache/a"]
        for name in (*others, "mongodb/a", "index/uploads/a", "x/mongodb/a"):
            self.write(name)
        self.write("a.db", SQLITE)
        self.look()
        for each in [each for each in self.top.rglob("*") if each.is_file()]:
            each.unlink()
        self.look()
        self.assertEqual(list(self.find()), ["index/uploads/a", "x/mongodb/a"])

    def test_a_version_from_before_a_store_is_not_put_into_it(self):
        names = ("a.db", "index/LOG", "pg/base/1")
        times = [self.deleted(name) for name in names]
        self.write("a.db", SQLITE), self.write("index/segments_2"), self.write("pg/PG_VERSION")
        self.assertEqual(self.find(), {})
        for name, at in zip(names, times, strict=True):
            self.assertRaisesRegex(Failed, "store", self.restorer().restore, name, at, replaces=True)

    def test_without_room_deletions_are_still_noticed(self):
        self.write("b")
        self.look()
        self.write("a"), self.delete("b")
        self.assertRaisesRegex(Failed, "free disk space", self.look, 1 << 60)
        self.assertEqual((self.find(), os.listdir(self.history.present)), ({"b": "deleted"}, []))

    def test_only_a_lock_of_git_from_before_the_mount_is_removed(self):
        locks = ["a.git/refs/heads/main.lock", "a.git/HEAD.lock"]
        for name in ("a.git/HEAD", "a.git/objects/ab", "composer.lock", *locks):
            self.write(name)
        self.assertEqual(sorted(self.look().git_locks), sorted(locks))
        at = os.path.getmtime(self.top / locks[0])
        self.assertEqual([self.restorer().remove_older(locks[0], at + more) for more in (0, 1)], [False, True])
        self.assertFalse((self.top / locks[0]).exists())

    def test_a_long_copy_continues_in_the_next_run(self):
        self.write("a"), self.write("b")
        with patch.object(time, "monotonic", itertools.count(step=40).__next__):
            self.assertEqual((self.look().is_complete, os.listdir(self.history.present)), (False, ["a"]))
        self.assertEqual((self.look().is_complete, len(os.listdir(self.history.present))), (True, 2))

    def test_versions_expire_but_not_by_a_clock_that_jumps(self):
        self.history.expire(3, {})
        self.deleted("a")
        self.now += 400 * DAY_S
        self.history.expire(3, {})
        self.assertEqual(self.find(), {"a": "deleted"})
        self.now -= 400 * DAY_S
        self.wait(2 * DAY_S)
        self.deleted("b")
        self.wait(2 * DAY_S)
        self.history.expire(3, {})
        self.assertEqual(self.find(), {"b": "deleted"})

    def test_a_folder_of_a_service_may_have_fewer_days(self):
        self.history.expire(3, {})
        self.deleted("short/a"), self.deleted("shorter/a")
        self.wait(2 * DAY_S)
        self.history.expire(3, {"/short": 1})
        self.assertEqual(self.find(), {"shorter/a": "deleted"})

    def test_a_file_that_keeps_changing_has_only_its_newest_versions(self):
        self.deleted("a")
        for number in range(56):
            self.write("log", b"%d" % number)
            self.look()
        self.history.expire(30, {})
        times = self.history.times()
        self.assertEqual((len(times), Path(self.history.folder_at(times[1]), "log").read_bytes()), (51, b"5"))
