"""What the watcher saves in its questions must not hide a change."""

import os
import ssl
import tempfile
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer
from unittest import mock

from relais.postgresql import cluster
from relais.postgresql.report import Overview
from relais.system.process import run

MAKE_KEYS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../subjects/database/postgresql/make-keys.sh")


class Handler(BaseHTTPRequestHandler):
    """Closes each connection, as Patroni does."""

    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        (name,) = self.connection.getpeercert()["subject"][0]
        self.wfile.write(f"{name[1]} {'resumed' if self.connection.session_reused else 'full'}".encode())

    def log_message(self, *_):
        pass


class Sessions(unittest.TestCase):
    def setUp(self):
        self.keys = self.enterContext(tempfile.TemporaryDirectory())
        run("sh", MAKE_KEYS, self.keys, "one=127.0.0.1")
        self.port = 0
        self.start()
        settings = {"cluster": "shop", "node": "one", "nodes": {"one": "127.0.0.1"}, "keys": self.keys}
        with mock.patch.object(cluster, "read_settings", lambda: settings):
            self.cluster = cluster.Cluster()

    def start(self):
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=f"{self.keys}/ca.pem")
        context.load_cert_chain(f"{self.keys}/127.0.0.1.pem")
        context.verify_mode = ssl.CERT_OPTIONAL
        self.server = HTTPServer(("127.0.0.1", self.port), Handler)
        self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        self.port = self.server.server_port
        threading.Thread(target=self.server.serve_forever, args=(0.01,)).start()
        self.addCleanup(self.stop)

    def stop(self):
        self.server.shutdown()
        self.server.server_close()

    def ask(self, limit_s=10):
        return self.cluster.request("127.0.0.1", self.port, "GET", "/leader", None, limit_s)[1]

    def test_later_questions_resume_the_session_with_its_certificate(self):
        self.assertEqual([self.ask() for _ in range(3)], ["one full", "one resumed", "one resumed"])

    def test_a_server_that_accepts_no_connection_is_noticed_at_once(self):
        self.ask()
        self.server.shutdown()
        self.assertRaises(TimeoutError, self.ask, 0.2)
        self.server.server_close()
        self.assertRaises(ConnectionRefusedError, self.ask)

    def test_a_restarted_server_answers_the_first_question(self):
        self.ask()
        self.stop()
        self.start()
        self.assertEqual(self.ask(), "one full")

    def test_new_keys_end_the_trust_in_a_session(self):
        self.ask()
        os.remove(f"{self.keys}/ca.key")
        run("sh", MAKE_KEYS, self.keys, "one=127.0.0.1")
        self.assertRaises(ssl.SSLCertVerificationError, self.ask)


class Overviews(unittest.TestCase):
    KEYS, LATER = {"config": {"mod_revision": "1"}}, {"config": {"mod_revision": "2"}}

    def read(self, looks, answers):
        """Each look has keys and state. Fails if Patroni is asked more often than it has answers."""
        overview, patroni = Overview(), mock.Mock(**{"ask.side_effect": answers})
        return [overview.read(patroni, *each) for each in looks]

    def test_it_is_kept_while_nothing_changes(self):
        answer = {"members": []}
        self.assertEqual(self.read([(self.KEYS, "ready")] * 5, [answer] * 2), [answer] * 5)

    def test_a_patroni_that_hears_of_a_change_late_is_asked_again(self):
        answers = [{"pause": False}] * 3 + [{"pause": True}]
        self.assertEqual(self.read([(self.KEYS, "ready")] * 2 + [(self.LATER, "ready")] * 2, answers), answers)

    def test_another_state_ends_it(self):
        answers = [{"pause": True}] * 2 + [{}]
        self.assertEqual(self.read([(self.KEYS, "ready")] * 2 + [(self.KEYS, "silent")], answers), answers)

    def test_nothing_is_kept_without_both_answers(self):
        for keys, first in (None, {"pause": False}), (self.KEYS, {}):
            answers = [first, first, {"pause": True}]
            self.assertEqual(self.read([(keys, "ready")] * 3, answers), answers)
