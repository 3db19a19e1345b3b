"""How long an answer waits for a node. The clock moves a tenth of a second with each report of the copies."""

import socketserver
import tempfile
import threading
import unittest
from unittest.mock import patch

from relais.answers import hold
from relais.answers.hold import Hold, Replicated
from relais.answers.sessions import Sessions


class Copies:
    title = "sessions"

    def __init__(self, case):
        self.case = case

    def follow(self, _awaited):
        while True:
            self.case.now += 0.1
            yield set(self.case.confirming)

    def forget(self):
        pass


class Waits(unittest.TestCase):
    def setUp(self):
        self.now, self.confirming, self.has_address = 0.0, "abc", True
        self.members = lambda: 3
        self.enterContext(patch.object(hold.time, "monotonic", lambda: self.now))
        self.enterContext(patch.object(hold, "log"))
        data = [Replicated(lambda: Copies(self)) for _ in range(2)]
        self.hold = Hold(frozenset("abc"), data, 4, lambda: self.has_address, self.count_members)

    def count_members(self):
        return self.members()

    def answer(self, confirming):
        self.now, self.confirming = 0.0, confirming
        return self.hold.commit(), round(self.now)

    def admit(self, confirming):
        self.confirming = confirming
        self.hold.admit(0.25)

    def test_a_node_that_has_never_confirmed_delays_nobody(self):
        self.admit("ab")
        self.assertEqual(self.answer("ab"), (True, 0))

    def test_waits_for_a_lost_node_until_corosync_has_decided_and_only_once(self):
        self.admit("abc")
        self.members = lambda: 3 if self.now < 1 else 0 if self.now < 6 else 2
        self.assertEqual([self.answer("ab"), self.answer("ab")], [(True, 6), (True, 0)])

    def test_the_loss_of_one_node_does_not_excuse_another(self):
        self.admit("abc")
        self.members = lambda: 2
        self.assertEqual(self.answer("a"), (True, 4))

    def test_gives_up_on_a_member_and_waits_for_it_again_when_it_keeps_up(self):
        for members in (3, None):
            self.admit("abc")
            self.members = lambda members=members: members
            self.assertEqual([self.answer("ab"), self.answer("ab")], [(True, 4), (True, 0)])

    def test_a_node_without_quorum_answers_nobody_before_it_loses_the_address(self):
        self.admit("abc")

        def lose_address():
            self.has_address = self.now < 30
            return 0

        self.members = lose_address
        self.assertEqual(self.answer("a"), (False, 30))

    def test_an_address_that_stays_without_quorum_serves_again(self):
        self.admit("abc")
        self.members = lambda: 0
        self.assertEqual(self.answer("a"), (True, 64))


class LostNode(unittest.TestCase):
    """With the real questions, and a copier that confirms for the nodes in `alive`."""

    def test_stays_lost_while_no_session_changes(self):
        folder, alive = self.enterContext(tempfile.TemporaryDirectory()), {"b"}

        class Copier(socketserver.StreamRequestHandler):
            def handle(self):
                for _ in self.rfile:
                    self.wfile.write("".join(f"{each}\n" for each in alive).encode())

        copier = self.enterContext(socketserver.ThreadingUnixStreamServer(f"{folder}/socket", Copier))
        copier.daemon_threads = True
        threading.Thread(target=copier.serve_forever, args=(0.01,)).start()
        self.addCleanup(copier.shutdown)
        self.enterContext(patch.object(hold, "log"))
        sessions = Replicated(lambda: Sessions("a", folder, f"{folder}/socket"))
        waits = Hold(frozenset("ab"), [sessions], 4, lambda: True, lambda: 1)
        waits.admit(5)
        self.assertEqual(sessions.awaited, {"a", "b"})
        alive.clear()
        self.assertTrue(waits.commit())
        waits.admit(0.05)
        self.assertEqual(sessions.awaited, {"a"})
