"""A container stops only when its answers are delivered."""

import os
import socket
import threading
import unittest
from types import SimpleNamespace
from unittest.mock import patch

from relais.compose.network import requests
from relais.compose.network.commit import await_delivery
from relais.lab_kernel.packets import DROP, KEEP, attach_filter
from relais.system import answer_queue
from relais.system.process import run
from relais.system.waiting import wait_until


class Requests(unittest.TestCase):
    def setUp(self):
        # Only root may use nsenter, and this process is the container.
        self.enterContext(patch.object(requests, "run", lambda *words: run(*words[words.index("ss") :])))
        listener, self.visitor = self.enterContext(socket.create_server(("127.0.0.1", 0))), socket.socket()
        self.enterContext(self.visitor).setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1024)
        self.visitor.connect(listener.getsockname())
        self.ports = [{"target": listener.getsockname()[1]}]
        self.server = self.enterContext(listener.accept()[0])

    def test_an_answer_counts_until_it_has_arrived_though_the_server_has_closed(self):
        with self.server:
            self.server.sendall(b"x" * 12_000)
        self.assertTrue(requests.has_requests(os.getpid(), self.ports))
        while self.visitor.recv(1 << 16):
            pass
        self.assertTrue(wait_until(lambda: not requests.has_requests(os.getpid(), self.ports), 30))

    def test_a_stack_waits_until_an_answer_that_was_dropped_is_repeated(self):
        container = SimpleNamespace(pid=os.getpid(), facts={"ports": self.ports})
        stack = SimpleNamespace(facts={"site": "app.test", "volumeNumber": 1}, containers={"app": container})
        attach_filter(self.visitor, [DROP])
        with self.server:
            self.server.sendall(b"ok")
        threading.Timer(0.5, attach_filter, (self.visitor, [KEEP])).start()
        with patch.object(answer_queue, "has_packets", lambda _: False):
            await_delivery(stack)
        self.assertEqual(self.visitor.recv(2, socket.MSG_DONTWAIT), b"ok")

    def test_reads_the_length_of_each_queue(self):
        text = "23494   8179     2 1     0     0     0      126  1\n24000 2648960869 0 1 0 0 0 883 1\n"
        with patch.object(answer_queue, "read_text", lambda _: text):
            self.assertEqual([answer_queue.has_packets(each) for each in (23494, 24000, 7)], [True, False, False])
