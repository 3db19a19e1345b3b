"""`relais leave` with a mirrored volume. A folder stands for the file system in its image."""

import itertools
import os
import shutil
import tempfile
import unittest
from contextlib import suppress
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import patch

from relais.system import answer_queue
from relais.system.process import Failed
from relais.volume import disks, dissolve
from relais.volume.drbd import Drbd
from relais.volume.record import Own, Record, save_own


class CutOff(BaseException):
    pass


class Dissolve(unittest.TestCase):
    def setUp(self):
        top = self.top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.state, self.commands, self.steps_left = {"isComplete": True}, [], -1
        self.volume = SimpleNamespace(name="chat", node="one", peer="two", settings={"number": 7}, bound=[])
        vars(self.volume).update(folder=f"{top}/srv/chat", home=f"{top}/homes/chat", run=f"{top}/run")
        vars(self.volume).update(is_mounted=lambda: False, read_state=lambda: self.state)
        for path in ("homes/chat/data.img", "settings/chat.json", "marks/leaving", "content/db/data"):
            (top / path).parent.mkdir(parents=True)
            (top / path).write_text("orders")
        save_own(self.volume, Own(Record(1, frozenset(["one", "two"]), is_in_use=True)))
        places = {"HOME": "homes", "SETTINGS": "settings", "MARKS": "marks", "UNITS": "units"}
        fakes = {"run": self.run_program, "succeeds": lambda *_, **__: True, "sync_path": lambda _: self.step()}
        fakes |= {"Volume": lambda _: self.volume, "drbd_of": lambda _: Drbd(), "end_tunnel": self.step}
        fakes |= {"copy_files": lambda source, target: (shutil.copytree(source, target), self.step())}
        fakes |= {"configuration_file": lambda _: f"{top}/none"}
        self.enterContext(patch.multiple(dissolve, **fakes, **{key: f"{top}/{each}" for key, each in places.items()}))
        self.enterContext(patch.multiple(disks, detach=lambda _: self.step(), RESERVE=0))
        self.enterContext(patch.object(answer_queue, "run", self.run_program))

    def step(self):
        self.steps_left -= 1
        if self.steps_left == 0:
            raise CutOff

    def run_program(self, *words, stdin="", **_):
        self.step()
        self.commands.append(" ".join(words) + stdin)
        if words[0] == "mount":
            shutil.copytree(self.top / "content", words[-1], dirs_exist_ok=True)
        elif words[:2] == ("systemctl", "start"):
            with open(f"{self.volume.folder}/db/data", "a") as file:
                file.write(" +1")
        return ":relais-hold-7 - [0:0]\n-A INPUT -i podman1 -j relais-hold-7\n-A INPUT -j relais-hold-70\n"

    def leave(self):
        for verb in (dissolve.check, dissolve.prepare, dissolve.keep):
            verb(["chat"])

    def test_a_run_that_is_cut_off_anywhere_is_finished_by_the_next_one(self):
        for steps in itertools.count(1):
            self.setUp()
            self.steps_left = steps
            with suppress(CutOff):
                self.leave()
            was_cut_off, self.steps_left = self.steps_left == 0, -1
            self.leave()
            starts = self.commands.count("systemctl start compose-chat.service")
            self.assertEqual(Path(self.volume.folder, "db/data").read_text(), "orders" + " +1" * starts)
            self.assertEqual(os.listdir(self.top / "srv"), ["chat"])
            self.assertRegex(" ".join(os.listdir(self.top / "homes")), r"^chat\.left-[\d-]+$")
            self.assertEqual(os.listdir(self.top / "units"), [])
            if not was_cut_off:
                break
        self.assertGreater(steps, 10)

    def test_only_its_own_rules_are_deleted(self):
        self.leave()
        changes = next(each for each in self.commands if each.startswith("iptables-restore")).splitlines()[1:-1]
        self.assertEqual(changes, [f"{verb} relais-hold-7" for verb in ("-D INPUT -i podman1 -j", "-F", "-X")])

    def test_a_copy_that_may_be_behind_is_refused(self):
        self.state = {"isComplete": False}
        self.assertRaisesRegex(Failed, "may lack the newest data", dissolve.check, ["chat"])

    def test_a_full_disk_is_refused(self):
        with patch.object(disks, "RESERVE", 1 << 60):
            self.assertRaisesRegex(Failed, "Make room", dissolve.check, ["chat"])

    def test_a_file_without_the_volume_is_refused(self):
        self.assertRaisesRegex(Failed, "Only in the cluster, chat", dissolve.check, [])
