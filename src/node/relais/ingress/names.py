"""Looks after the two name servers of this node. Without an answer from them, no new visitor finds the site."""

import glob
import os
import socket
import struct
import time
from contextlib import suppress

from relais.ingress import table
from relais.ingress.machine import ensure, try_call
from relais.system.files import read_text
from relais.system.paths import INGRESS

FOLDER = "/etc/relais/name"
UNITS = ("relais-name.service", "relais-name-detour.service")


def keep() -> None:
    """They read their files only when they start."""

    def restart_if_changed() -> None:
        if os.path.exists(f"{INGRESS}/names"):
            try_call("systemctl", "try-restart", "--no-block", *UNITS)

    files = "".join(map(read_text, sorted(glob.glob(f"{FOLDER}/*"))))
    ensure("names", files, lambda: "", restart_if_changed, is_whole=lambda _: True)


def answers(server: str, name: str) -> bool:
    """Whether it gives the zone's SOA record with authority (RFC 1035, 4.1)."""
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    query = struct.pack("!6H", 1, 0, 1, 0, 0, 0) + labels + struct.pack("!B2H", 0, 6, 1)
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as asker:
        asker.settimeout(0.7)
        for _ in range(3):
            with suppress(OSError, struct.error):
                asker.sendto(query, (server, 53))
                _, flags, _, count = struct.unpack_from("!4H", asker.recv(512))
                return bool(flags & 0x840F == 0x8400 and count > 0)
    return False


def stand_in(server: str, name: str) -> None:
    """Never returns. While the serving node's name server is silent, this node answers, and names the other node.

    Resolvers avoid an address that was silent, for up to 15 minutes. They would then miss a takeover by this node.
    """
    while True:
        # The watch sets the flag, too, when it has restored the table.
        with suppress(OSError):
            table.note_unheard(is_unheard=not os.path.exists(table.OPEN) and not answers(server, name))
        time.sleep(1)
