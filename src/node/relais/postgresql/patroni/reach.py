"""Tells a lost machine from a server that is about to start."""

import socket
from urllib.parse import urlsplit

from relais.postgresql.patroni.patching import Patroni


def is_reachable(member: Patroni, limit_s: float) -> bool:
    if not member.conn_url:
        return False
    url = urlsplit(member.conn_url)
    try:
        socket.create_connection((url.hostname, url.port), timeout=limit_s).close()
    except OSError as error:
        return isinstance(error, ConnectionRefusedError)
    return True
