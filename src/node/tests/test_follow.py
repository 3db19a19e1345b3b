"""Which changes a spare takes from the node that serves."""

import json
import random
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from relais.setup.follow import logins, packages, take
from relais.setup.follow.decide import begin, decide, note_taken, settle
from relais.setup.follow.state import State

NUMBERS = {"account:partner": 1001, "group:partner": 1001, "account:rooms": 990}


def state(values: dict[str, str], *skipped: str) -> State:
    return State(debian="13", values=values, skipped=list(skipped), numbers=NUMBERS)


def after(before: dict[str, str], own: dict[str, str], serving: dict[str, str], *skipped: str) -> tuple[object, object]:
    return tuple(decide(state(own), state(serving, *skipped), begin(state(before), state(before))))


class Follow(unittest.TestCase):
    def test_takes_what_only_the_serving_node_has_changed(self) -> None:
        before = {"/etc/a": "1", "/etc/b": "1", "/etc/c": "1", "/etc/d": "1"}
        own = {**before, "/etc/c": "mine", "/etc/d": "mine", "/etc/mine": "1"}
        serving = {"/etc/a": "2", "/etc/c": "1", "/etc/d": "theirs", "/etc/new": "1"}
        self.assertEqual(after(before, own, serving), ({"/etc/a": "2", "/etc/b": None, "/etc/new": "1"}, ["/etc/d"]))

    def test_removes_no_system_account_and_no_whole_folder(self) -> None:
        kept = ("account:rooms", "group:partner", "/opt/gone/run", "/srv/large/a")
        before = dict.fromkeys((*kept, "account:partner", "/opt/app/old", "/opt/app/run"), "1")
        wanted, _ = after(before, before, {"/opt/app/run": "1", "/srv/large/b": "1"}, "/srv/large")
        self.assertEqual(wanted, {"/opt/app/old": None, "account:partner": None})

    def test_takes_only_people_from_a_node_that_it_has_never_met(self) -> None:
        people = dict.fromkeys(("account:partner", "password:partner", "/home/partner/.ssh/authorized_keys"), "1")
        own = state({"/etc/a": "1", "/etc/b": "1"})
        serving = state({"/etc/a": "2", "/etc/c": "1", "account:rooms": "1", "package:curl": "chosen 1", **people})
        self.assertEqual(tuple(decide(own, serving, begin(own, serving))), (people, []))

    def test_takes_updates_and_removals_but_keeps_its_own_update(self) -> None:
        before = dict.fromkeys(("package:a", "package:b", "package:c", "package:d"), "chosen 1")
        serving = {"package:a": "chosen 2", "package:c": "chosen 1", "package:d": "automatic 1"}
        taken = after(before, {**before, "package:c": "chosen 2"}, serving)
        self.assertEqual(taken, ({"package:a": "2", "package:b": None}, []))

    def test_rules_of_sshd_that_differ_from_the_start_are_a_conflict(self) -> None:
        own, serving = state({"sshd:/etc/a": "1"}), state({"sshd:/etc/a": "2", "sshd:/etc/b": "1"})
        self.assertEqual(tuple(decide(own, serving, begin(own, serving))), ({"sshd:/etc/b": "1"}, ["sshd:/etc/a"]))

    def test_no_edit_is_lost_whichever_node_serves(self) -> None:
        for seed in range(300):
            chance, nodes = random.Random(seed), [state({}), state({})]
            agreed = begin(*nodes)
            # Those that the other node has not had.
            unseen: set[str] = set()
            for edit in map(str, range(30)):
                chance.choice(nodes)["values"][f"/etc/{chance.randrange(3)}"] = edit
                unseen.add(edit)
                if chance.random() < 0.5:
                    own, serving = chance.sample(nodes, 2)
                    wanted, _ = decide(own, serving, agreed := settle(own, serving, agreed))
                    for key, value in wanted.items():
                        self.assertNotIn(own["values"].get(key), unseen, seed)
                        own["values"][key] = str(value)
                        unseen.discard(str(value))
                    agreed = settle(own, serving, note_taken(own, wanted, agreed))


class Packages(unittest.TestCase):
    def test_libraries_and_what_no_page_needs_do_not_come_or_go_by_themselves(self) -> None:
        own = {"package:sudo": "chosen 1", "package:cowsay": "chosen 1", "package:a": "automatic 1"}
        own |= {"package:pacemaker": "chosen installed", "package:b": "automatic 1"}
        serving = {"package:b": "automatic 2", "package:c": "automatic 1", "package:php-gd": "module 1"}
        settings = {"keptPackages": "sudo", "heldPackages": "pacemaker"}
        keys = [key for key in own | serving if not packages.is_incidental(key, state(own), state(serving), settings)]
        self.assertEqual(
            [packages.describe(key, state(own), state(serving)) for key in keys],
            ["removal:cowsay", "update:b", "package:php-gd"],
        )


class Logins(unittest.TestCase):
    def test_a_block_that_may_apply_to_an_admin_stays_with_its_machine(self) -> None:
        others = ("User partner", "group sftp # not sudo", "User *,!root,!anna", "User=partner Address 192.0.2.1")
        of_admins = ("all", "Address 192.0.2.1", "User partner,ann?", "Group sudo", 'User "*,!anna"')
        for line, at in (*((each, 1) for each in others), *((each, 2) for each in of_admins)):
            block = f"  Match {line}\n  ForceCommand internal-sftp"
            parts = logins.split(f"Port 22\n#Match User a\n{block}", {"root": ["root"], "anna": ["anna", "sudo"]})
            self.assertEqual((parts[0], parts[at], parts[3 - at]), ("Port 22\n#Match User a\n", f"{block}\n", ""))


class GoBack(unittest.TestCase):
    def test_keeps_an_edit_that_was_made_during_the_trial(self) -> None:
        home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        names = {"HOME": str(home), "TRIAL_FILE": str(home / "trial.json")}
        self.enterContext(mock.patch.multiple(take, reload=mock.Mock(), log=mock.Mock(), **names))
        (file := home / "site.conf").write_text("before")
        trial = take.Trial(paths=[str(file)], kept=take.keep([str(file)]), packages=[], units={})
        (home / "trial.json").write_text(json.dumps(trial))
        file.write_text("edited")
        take.go_back(mock.Mock())
        self.assertEqual(file.read_text(), "before")
        kept = sorted(home.glob("before-*/**/site.conf"))
        self.assertEqual([each.read_text() for each in kept], ["before", "edited"])
