"""The rules of a mirrored volume, on a model of two nodes whose steps interleave at random."""

import random
import unittest
from unittest import mock

from relais.volume import rule
from relais.volume.disks import GIB
from relais.volume.drbd import Drbd, parse_events
from relais.volume.record import Own, Record, Stored

OTHER = {"a": "b", "b": "a"}
WEIGHTS = {"write": 6, "run": 20, "go on": 3, "watch": 3, "notice": 2, "promote": 3, "join": 3, "cut": 1, "demote": 1}


class Model:
    """Each copy is the number of its last write. Each node notices a lost connection in its own time."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.record, self.revision = Record(1, frozenset(OTHER)), 1
        self.data, self.acknowledged = dict.fromkeys(OTHER, 0), 0
        self.views = {node: self.connected("Secondary", "UpToDate", "UpToDate") for node in OTHER}
        self.is_linked = True
        # The programs under way. Each yields between its looks and its change of the record.
        self.programs = []

    @staticmethod
    def connected(role, disk, peer_disk):
        return Drbd(role=role, connection="Connected", disk=disk, peer_disk=peer_disk)

    def change(self, node, **fields):
        self.views[node] = self.views[node]._replace(**fields)

    def replace(self, stored, record):
        if stored.revision != self.revision:
            return False
        self.record, self.revision = record._replace(number=record.number + 1), self.revision + 1
        return True

    def watch(self, node):
        stored = Stored(self.record, self.revision, 0)
        yield
        complete = rule.complete_copies(node, OTHER[node], stored.record, self.views[node])
        yield
        if complete != stored.record.complete:
            self.replace(stored, stored.record._replace(complete=complete))

    def go_on(self, node):
        """DRBD's handler, for a promotion or for suspended writes."""
        stored, view = Stored(self.record, self.revision, 0), self.views[node]
        yield
        record = rule.going_alone(node, stored, Own(stored.record), is_serving=view.is_primary())
        if record and self.replace(stored, record) and self.views[node] is view:
            assert self.data[node] >= self.acknowledged, "a node goes on without an acknowledged write"
            self.change(node, role="Primary", peer_disk="Outdated", is_suspended=False)

    def step(self):
        node = self.random.choice("ab")
        view, other = self.views[node], self.views[OTHER[node]]
        match self.random.choices(list(WEIGHTS), list(WEIGHTS.values()))[0]:
            case "write" if view.is_primary() and not view.is_suspended and (self.is_linked or not view.is_connected()):
                assert self.data[node] >= self.acknowledged, "a primary lacks an acknowledged write"
                self.acknowledged += 1
                self.data.update(dict.fromkeys(OTHER if self.is_linked else [node], self.acknowledged))
            case "cut":
                self.is_linked = False
            case "notice" if view.is_connected() and not self.is_linked:
                self.change(node, connection="Connecting", peer_disk="DUnknown", is_suspended=view.is_primary())
            case "go on" if not view.is_connected():
                self.programs.append(self.go_on(node))
            case "watch":
                self.programs.append(self.watch(node))
            case "demote":
                self.change(node, role="Secondary", is_suspended=False)
            case "promote" if self.is_linked and not other.is_primary():
                self.change(node, role="Primary")
            case "join" if not view.is_connected() and not other.is_connected() and not other.is_primary():
                if self.data[node] >= self.data[OTHER[node]]:
                    self.data[OTHER[node]], self.is_linked = self.data[node], True
                    self.views = {name: self.connected(self.views[name].role, "UpToDate", "UpToDate") for name in OTHER}
            case "run" if self.programs:
                program = self.random.choice(self.programs)
                if next(program, "ended") == "ended":
                    self.programs.remove(program)


def run_models():
    acknowledged = 0
    for seed in range(100):
        model = Model(seed)
        for _ in range(1000):
            model.step()
        acknowledged += model.acknowledged
    return acknowledged


class Rules(unittest.TestCase):
    def test_no_node_serves_without_an_acknowledged_write(self):
        self.assertGreater(run_models(), 1000)

    def test_the_model_finds_a_spare_that_adds_itself(self):
        def by_view(node, peer, record, drbd):
            return frozenset([node, peer]) if drbd.is_connected() else record.complete

        with mock.patch.object(rule, "complete_copies", by_view), self.assertRaises(AssertionError):
            run_models()

    def test_only_the_serving_node_goes_on_when_the_arbiter_has_lost_the_record(self):
        own, stored = Own(Record(5, frozenset(OTHER))), Stored(Record(), 0, 0)
        self.assertIsNone(rule.going_alone("a", stored, own, is_serving=False))
        self.assertEqual(rule.going_alone("a", stored, own, is_serving=True).complete, {"a"})

    def test_a_copy_from_a_snapshot_does_not_go_on(self):
        record = Record(5, frozenset(OTHER))
        self.assertIsNone(rule.going_alone("a", Stored(record, 1, 8), Own(record, generation=7), is_serving=True))
        doubtful = Own(record, 8, is_doubtful=True)
        self.assertIsNone(rule.going_alone("a", Stored(record, 1, 8), doubtful, is_serving=True))

    def test_a_copy_is_complete_only_if_the_record_and_its_disk_say_so(self):
        both, booted = Record(5, frozenset(OTHER)), Drbd(disk="Consistent")
        self.assertTrue(rule.is_complete("a", Own(both), booted))
        self.assertFalse(rule.is_complete("a", Own(Record(6, frozenset("b"))), booted))
        self.assertFalse(rule.is_complete("a", Own(both, is_doubtful=True), booted))
        self.assertFalse(rule.is_complete("a", Own(both), Drbd(disk="Inconsistent")))

    def test_answers_wait_until_a_failed_disk_is_out_of_the_record(self):
        both = Record(5, frozenset(OTHER))
        for disks, left in ((("UpToDate", "Diskless"), "a"), (("Failed", "UpToDate"), "b")):
            drbd = Model.connected("Primary", *disks)
            self.assertFalse(rule.may_answer("a", "b", both, drbd))
            alone = both._replace(complete=rule.complete_copies("a", "b", both, drbd))
            self.assertEqual((alone.complete, rule.may_answer("a", "b", alone, drbd)), ({left}, True))

    def test_a_volume_grows_long_before_it_is_full(self):
        sizes = [(2, 1.5), (2, 0.9), (100, 26), (100, 24), (3072, 1)]
        grown = [rule.wanted_size(size * GIB, int(free * GIB)) // GIB for size, free in sizes]
        self.assertEqual(grown, [2, 3, 100, 125, 3072])


class Events(unittest.TestCase):
    def test_the_state_of_drbd_is_read_whatever_the_order_of_its_words(self):
        lines = [
            "resource name:r role:Primary suspended:fencing",
            "connection name:r conn-name:peer connection:Connecting role:Unknown",
            "device name:r volume:0 minor:7 disk:UpToDate size:2048 read:1 written:3",
            "peer-device name:r conn-name:peer volume:0 replication:Off peer-disk:DUnknown out-of-sync:5",
            "-",
        ]
        wanted = Drbd("Primary", "Connecting", "UpToDate", "Unknown", "DUnknown", True, 2 << 20, 5120)
        for seed in range(20):
            shuffle = random.Random(seed).sample
            words = [line.split() for line in shuffle(lines, len(lines))]
            text = "".join(f"exists {kind} {' '.join(shuffle(rest, len(rest)))}\n" for kind, *rest in words)
            self.assertEqual(parse_events(text), wanted)
        self.assertEqual(parse_events("exists -\n"), Drbd())
