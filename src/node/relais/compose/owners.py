"""Waits for the program that copies the owners of files. It belongs to the replication of files."""

import socket
import time


def await_owners(stack: str, limit_s: float) -> str:
    """Returns '' once the list and the disk agree, or else the reason. After a boot, that program may still start."""
    until = time.monotonic() + limit_s
    while True:
        try:
            with socket.socket(socket.AF_UNIX) as connection:
                connection.settimeout(limit_s)
                connection.connect(f"/var/lib/relais-files/compose-{stack.lower()[:24]}/owners.sock")
                connection.recv(1)
        except OSError as error:
            if time.monotonic() > until:
                return str(error)
            time.sleep(0.2)
        else:
            return ""
