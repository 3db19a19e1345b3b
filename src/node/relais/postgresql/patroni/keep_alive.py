"""Patroni's API keeps the connection of the watcher open. A TLS handshake costs much more than its question."""

import json
import socket
from socketserver import ThreadingMixIn

from relais.postgresql.patroni.patching import Method, Patroni, override

# Only this client gets it: cluster.py
HEADER = "Relais-Keep-Alive"
IDLE_S = 10


def keep_connections(handler_class: Patroni, server_class: Patroni) -> None:
    # Version 4.1 has a few threads for all connections, and waits for them at its end.
    if not issubclass(server_class, ThreadingMixIn):
        return

    @override(handler_class)
    def parse_request(plain: Method, handler: Patroni) -> bool:
        """An open connection must not hide that no new one is accepted: it ends without an answer."""
        return bool(plain(handler) and (HEADER not in handler.headers or handler.server.is_alive()))

    @override(handler_class)
    def _write_json_response(plain: Method, handler: Patroni, status: int, response: object) -> None:
        if HEADER not in handler.headers:
            plain(handler, status, response)
            return
        handler.connection.settimeout(IDLE_S)
        # The body would wait for the acknowledgement of the headers.
        handler.connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        body = json.dumps(response, default=str)
        headers = {"Connection": "keep-alive", "Content-Length": str(len(body))}
        # Version 3.0 has the second name.
        write = getattr(handler, "write_response", None) or handler._write_response
        write(status, body, content_type="application/json", headers=headers)
