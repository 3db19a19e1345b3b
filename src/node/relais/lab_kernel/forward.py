"""Stands in for drbdadm, dmsetup and the like, and has the daemon run them in the second kernel.

It is in the path of a takeover, so it imports little.
"""

import os
import socket
import sys
import time

SOCKET = "/run/lab-kernel/commands"
MODULES = {"drbd", "loop", "dm_mod", "dm_snapshot"}
START_LIMIT_S = 30


def main() -> None:
    words = [os.path.basename(sys.argv[0]), *sys.argv[1:]]
    if words[0] == "modprobe":
        names = {word.replace("-", "_") for word in words[1:] if not word.startswith("-")}
        if not names or not names <= MODULES:
            os.execv("/sbin/modprobe", words)
        # The guest loads them at its boot.
        words = ["true"]
    with connect() as daemon:
        socket.send_fds(daemon, [os.fsencode("\0".join(words))], [1, 2])
        code = daemon.recv(1)
    sys.exit(code[0] if code else f"{words[0]}: the lab's second kernel has ended. See journalctl -u lab-kernel")


def connect() -> socket.socket:
    daemon = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    until = time.monotonic() + START_LIMIT_S
    while daemon.connect_ex(SOCKET) != 0:
        if time.monotonic() > until:
            sys.exit("The lab's second kernel does not run. See journalctl -u lab-kernel")
        time.sleep(0.1)
    return daemon
