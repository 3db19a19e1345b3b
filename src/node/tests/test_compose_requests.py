"""A container stops only when its answers are delivered."""

import os
import socket
import unittest
from unittest.mock import patch

from relais.compose.network import requests
from relais.system import answer_queue
from relais.system.process import run
from relais.system.waiting import wait_until


class Requests(unittest.TestCase):
    def test_an_answer_counts_until_it_has_arrived_though_the_server_has_closed(self):
        # Only root may use nsenter, and this process is the container.
        self.enterContext(patch.object(requests, "run", lambda *words: run(*words[words.index("ss") :])))
        listener, visitor = self.enterContext(socket.create_server(("127.0.0.1", 0))), socket.socket()
        self.enterContext(visitor).setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1024)
        visitor.connect(listener.getsockname())
        ports = [{"target": listener.getsockname()[1]}]
        with listener.accept()[0] as server:
            server.sendall(b"x" * 12_000)
        self.assertTrue(requests.has_requests(os.getpid(), ports))
        while visitor.recv(1 << 16):
            pass
        self.assertTrue(wait_until(lambda: not requests.has_requests(os.getpid(), ports), 30))

    def test_reads_the_length_of_each_queue(self):
        text = "23494   8179     2 1     0     0     0      126  1\n24000 2648960869 0 1 0 0 0 883 1\n"
        with patch.object(answer_queue, "read_text", lambda _: text):
            self.assertEqual([answer_queue.has_packets(each) for each in (23494, 24000, 7)], [True, False, False])
