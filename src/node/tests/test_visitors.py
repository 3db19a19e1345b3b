"""The questions of the visitors' watcher, to real sockets."""

import os
import socket
import tempfile
import unittest
from unittest import mock

from relais.visitors import watches
from relais.visitors.programs import Question, ask_page


class Questions(unittest.TestCase):
    def ask(self, reply):
        server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        server.settimeout(30)
        question = Question(lambda: ask_page(f"http://127.0.0.1:{server.getsockname()[1]}/", "shop.test"))
        with mock.patch("threading.excepthook") as crash, server:
            question.repeat(0, 1)
            with server.accept()[0] as connection:
                connection.recv(4096)
                connection.sendall(reply)
            question.thread.join()
        crash.assert_not_called()
        return question.answer

    def test_a_page_gives_its_status_or_no_answer(self):
        self.assertEqual(self.ask(b"HTTP/1.0 404 Not Found\r\n\r\n"), 404)
        self.assertIsNone(self.ask(b"no HTTP\r\n"))

    def test_the_link_to_php_is_followed_to_another_version(self):
        folder = os.path.realpath(self.enterContext(tempfile.TemporaryDirectory()))
        link = self.enterContext(mock.patch.object(watches, "PHP_SOCKET", f"{folder}/php"))
        watch = watches.PhpWatch({"name": "php", "sites": [], "page": ""}, ())
        with mock.patch.object(watches.sockets, "unix_queue", return_value=0) as ask_kernel:
            for now, version in enumerate(("8.2", "8.4")):
                self.enterContext(socket.socket(socket.AF_UNIX)).bind(f"{folder}/{version}")
                os.symlink(version, f"{link}.new")
                os.replace(f"{link}.new", link)
                watch.look(now)
                ask_kernel.assert_called_with(f"{folder}/{version}", now)
