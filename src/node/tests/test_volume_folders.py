"""The plain copy of a folder, its owners, and the processes that use it. The story `folders` has the mounts."""

import os
import subprocess
import tempfile
import time
import unittest
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import patch

from relais.clients import volume as volume_client
from relais.system import accounts
from relais.volume import homes, syncthing
from relais.volume.bound import mounts, owners, spare, users

FOLDER = {"path": "/var/www/uploads", "except": ["cache", "/top.log"]}


def fill(top, files):
    for name, text in files.items():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_text(text)


def read(top):
    return {str(path.relative_to(top)): path.read_text() for path in top.rglob("*") if path.is_file()}


class Homes(unittest.TestCase):
    def test_people_with_a_password_count_unless_they_are_admins_or_the_file_has_decided(self):
        top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        names = ("anna", "listed", "club", "own", "sudoer", "wheeler", "ruled", "keyed", "far")
        rows = [f"{name}:x:{1000 + at}:100::/home/{name}:/bin/sh\n" for at, name in enumerate(names)]
        rows += ["daemon:x:1:1::/home/daemon:/bin/sh\n", "twice:x:1100:100::/home/sudoer:/bin/sh\n"]
        hashes = [f"{name}:{'!' if name == 'keyed' else '$y$1'}:1\n" for name in (*names, "daemon", "twice")]
        files = {"passwd": "".join(rows), "shadow": "".join(hashes), "group": "sudo:x:27:sudoer\nwheel:x:28:wheeler\n"}
        fill(top / "etc", files | {"sudoers.d/own": "%wheel ALL=(ALL) ALL\nruled ALL=(ALL) NOPASSWD: ALL\n"})
        self.enterContext(patch.object(homes, "read_homes", lambda _: accounts.list_homes(str(top))))
        fill(top, {"mounts": "/dev/sdb /home ext4 rw 0 0\nnas:/far /home/far nfs4 rw 0 0\n"})
        self.enterContext(patch.object(homes, "MOUNTS", str(top / "mounts")))
        settings = {"folders": [{"path": "/home/listed"}, {"path": "/home/club/data"}]}
        self.assertEqual(homes.list_further_homes(settings), [])
        further = homes.list_further_homes(settings | {"homesExcept": ["/home/o*"]})
        self.assertEqual(further, [{"path": "/home/anna", "except": []}])


class PlainCopy(unittest.TestCase):
    def setUp(self):
        top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.home, self.plain, self.source, self.settings = (top / name for name in ("home", "plain", "source", "etc"))
        for folder in (self.home, self.plain, self.source, self.settings):
            folder.mkdir()
        self.volume = SimpleNamespace(home=str(self.home), lock=lambda _: nullcontext())
        self.enterContext(patch.object(mounts, "open_plain", lambda *_: str(self.plain)))
        self.enterContext(patch.object(syncthing, "CONFIGURATIONS", str(self.settings)))

    def refresh(self):
        spare.refresh_folder(self.volume, FOLDER, str(self.source))
        # The kernel's clock for files has steps of some milliseconds.
        time.sleep(0.02)

    def saved(self, pattern):
        return [read(Path(f"{each}{FOLDER['path']}")) for each in self.home.glob(pattern)]

    def test_the_first_copy_saves_what_only_this_node_has(self):
        fill(self.source, {"same": "1", "other": "new"})
        subprocess.run(["cp", "-a", self.source / "same", self.plain], check=True)
        fill(self.plain, {"other": "older", "a/only here": "2", ".stfolder/kept/index": "3", "a/cache/page": "4"})
        self.refresh()
        self.assertEqual(read(self.plain), {"same": "1", "other": "new", "a/cache/page": "4"})
        self.assertEqual(self.saved("before-*"), [{"other": "older", "a/only here": "2", ".stfolder/kept/index": "3"}])
        self.assertEqual(spare.list_copies(self.volume), [FOLDER["path"]])

    def test_later_copies_save_only_what_was_written_here(self):
        fill(self.source, {"deleted": "1", "replaced": "2", "edited": "3", "top.log": "4", "a/top.log": "5"})
        self.refresh()
        (self.source / "deleted").unlink()
        fill(self.source, {"replaced": "22"})
        fill(self.plain, {"edited": "by hand", "new\nline": "6"})
        self.refresh()
        self.assertEqual(read(self.plain), {"replaced": "22", "edited": "3", "a/top.log": "5"})
        self.assertEqual(self.saved("changed-on-spare"), [{"edited": "by hand", "new\nline": "6"}])
        self.assertEqual(self.saved("before-*"), [])

    def test_it_deletes_nothing_while_syncthing_would_pass_that_on(self):
        fill(self.settings, {"www-data.xml": f'<folder id="{FOLDER["path"]}" path="{FOLDER["path"]}">'})
        fill(self.plain, {"upload": "1"})
        self.refresh()
        self.assertEqual(read(self.plain), {"upload": "1"})


class Owners(unittest.TestCase):
    def setUp(self):
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        fill(self.top, {"own": "", "foreign": ""})
        self.number = 801
        account = SimpleNamespace(getpwuid=lambda _: SimpleNamespace(pw_name="git"))
        account.getpwnam = lambda _: SimpleNamespace(pw_uid=self.number)
        self.enterContext(patch.object(owners, "pwd", account))
        self.enterContext(patch.object(owners, "log"))
        # `trusted.` needs the root of the machine.
        for module in (owners, volume_client):
            self.enterContext(patch.object(module, "OWNER", "user.relais.owner"))
        try:
            for path, uid in ((self.top, 801), (self.top / "own", 801), (self.top / "foreign", 33)):
                os.chown(path, uid, 0)
            owners.note_owner(str(self.top))
        except OSError as error:
            self.skipTest(str(error))

    def uids(self):
        return [path.stat().st_uid for path in (self.top, self.top / "own", self.top / "foreign")]

    def test_the_other_node_gives_the_files_to_its_number(self):
        self.number = 802
        owners.renumber(str(self.top))
        self.assertEqual(self.uids(), [802, 802, 33])

    def test_the_first_node_undoes_half_of_that(self):
        def cut_off(*_):
            os.chown(self.top / "own", 802, 0)
            raise OSError("no power")

        self.number = 802
        with patch.object(owners, "run", cut_off), self.assertRaises(OSError):
            owners.renumber(str(self.top))
        self.number = 801
        owners.renumber(str(self.top))
        self.assertEqual(self.uids(), [801, 801, 33])


class Users(unittest.TestCase):
    def test_it_finds_a_working_folder_and_an_open_file_but_no_neighbour(self):
        top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        fill(top, {"data/book.db": "", "data-old/book.db": ""})

        def start(**options):
            process = subprocess.Popen(["sleep", "60"], **options)
            self.addCleanup(process.wait)
            self.addCleanup(process.kill)
            return process.pid

        with open(top / "data/book.db") as own, open(top / "data-old/book.db") as other:
            wanted = [start(cwd=top / "data"), start(stdin=own)]
            start(stdin=other)
        self.assertEqual(sorted(users.find_users([f"{top}/data"])), sorted(wanted))


class Units(unittest.TestCase):
    def test_programs_and_daemons_are_started_again_and_jobs_are_not(self):
        volume = SimpleNamespace(name="web", run=self.enterContext(tempfile.TemporaryDirectory()))
        states = {"gitea.service": "disabled", "relais-offsite.service": "enabled", "relais-job-a.service": "static"}
        self.enterContext(patch.object(users, "show", lambda unit, of: "running" if of == "SubState" else states[unit]))
        self.enterContext(patch.object(users, "server_state", lambda name: f"{volume.run}/{name}"))
        self.enterContext(patch.object(users, "log"))
        systemctl = self.enterContext(patch.object(users, "succeeds"))
        for unit in states:
            users.stop(volume, unit)
        users.start_stopped(volume, 1)
        self.assertEqual(systemctl.call_args.args, ("systemctl", "start", "gitea.service", "relais-offsite.service"))
