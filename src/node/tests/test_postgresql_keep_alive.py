"""The watcher's open connection, against a server that answers as Patroni's API does."""

import json
import os
import ssl
import tempfile
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from unittest import mock

from relais.postgresql import cluster
from relais.postgresql.patroni.keep_alive import keep_connections
from relais.system.process import run

MAKE_KEYS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../subjects/database/postgresql/make-keys.sh")


class Handler(BaseHTTPRequestHandler):
    def write_response(self, status, body, content_type, headers=None):
        self.send_response(status)
        for name, value in {**(headers or {}), "Content-Type": content_type}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body.encode())

    def _write_json_response(self, status, response):
        self.write_response(status, json.dumps(response), "application/json")

    def do_GET(self):
        self.server.hangs.wait(1 if self.path == "/late" else 0)
        self._write_json_response(200, self.client_address[1])

    do_POST = do_GET  # noqa: N815

    def log_message(self, *_):
        pass


class Server(ThreadingHTTPServer):
    hangs = threading.Event()

    def is_alive(self):
        return self.thread.is_alive()

    def handle_error(self, *_):
        pass


keep_connections(Handler, Server)


class KeepAlive(unittest.TestCase):
    def setUp(self):
        self.keys = keys = self.enterContext(tempfile.TemporaryDirectory()) + "/keys"
        run("sh", MAKE_KEYS, keys, "one=127.0.0.1")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(f"{keys}/127.0.0.1.pem")
        self.server = server = Server(("127.0.0.1", 0), Handler)
        server.socket = context.wrap_socket(server.socket, server_side=True)
        server.thread = threading.Thread(target=server.serve_forever, args=(0.01,))
        server.thread.start()
        self.addCleanup(self.stop)
        settings = {"cluster": "shop", "node": "one", "nodes": {"one": "127.0.0.1"}, "keys": keys}
        self.enterContext(mock.patch.object(cluster, "read_settings", lambda: settings))
        self.watcher = cluster.Cluster(keeps_connections=True)

    def stop(self):
        self.server.shutdown()
        self.server.thread.join()
        self.server.server_close()

    def ask(self, client=None, method="GET", path="/leader", limit_s=3):
        """Returns the port of the connection."""
        return (client or self.watcher).request("127.0.0.1", self.server.server_port, method, path, None, limit_s)[1]

    def test_only_reads_of_the_watcher_share_a_connection(self):
        first, other = self.ask(), cluster.Cluster()
        self.assertEqual(self.ask(), first)
        self.assertNotEqual(self.ask(method="POST"), first)
        self.assertNotEqual(self.ask(other), self.ask(other))

    def test_new_keys_and_age_end_it(self):
        first = self.ask()
        os.utime(f"{self.keys}/ca.pem", (0, 0))
        second = self.ask()
        with mock.patch.object(cluster, "REUSE_S", 0):
            self.assertEqual(len({first, second, self.ask()}), 3)

    def test_it_does_not_hide_a_server_that_accepts_no_connections(self):
        self.ask()
        self.stop()
        self.assertRaises(ConnectionRefusedError, self.ask)

    def test_a_server_that_hangs_is_not_asked_twice(self):
        self.ask(limit_s=0.5)
        with mock.patch.object(cluster, "exchange", wraps=cluster.exchange) as exchange:
            self.assertRaises(TimeoutError, self.ask, path="/late", limit_s=0.5)
        self.assertEqual(exchange.call_count, 1)
