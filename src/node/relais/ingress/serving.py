"""Tells a load balancer whether this node serves. GET /serving gives 200 there, and 503 elsewhere.

The parameter is the port. It runs without any rights, because everybody can connect.
"""

import os
import socket
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from relais.system.paths import INGRESS

# table.py writes it.
OPEN = f"{INGRESS}/open"


class Handler(BaseHTTPRequestHandler):
    timeout = 3

    def answer(self) -> None:
        if self.path != "/serving":
            status, text = 404, b"ask for /serving\n"
        else:
            status, text = (200, b"serves\n") if os.path.exists(OPEN) else (503, b"passes visitors on\n")
        self.send_response_only(status)
        self.send_header("Content-Type", "text/plain")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(text)

    # HAProxy asks with OPTIONS by default.
    do_GET = do_HEAD = do_OPTIONS = answer  # noqa: N815

    def log_message(self, format: str, *args: Any) -> None:  # noqa: A002
        pass


class Server(ThreadingHTTPServer):
    address_family = socket.AF_INET6 if socket.has_dualstack_ipv6() else socket.AF_INET

    def server_bind(self) -> None:
        """Without the lookup of its name, which may hang at boot."""
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.socket.bind(self.server_address)

    def handle_error(self, request: Any, client_address: Any) -> None:
        pass


def main() -> None:
    """It keeps running after an apply, because a load balancer would count a restart as a failure."""
    Server(("", int(sys.argv[1])), Handler).serve_forever(poll_interval=3600)
