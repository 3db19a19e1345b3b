"""Stands in for drbdadm, dmsetup and the like, and has the daemon run them in the second kernel.

It runs several times a second, and in a takeover. The modules `os` and `socket` would more than double its time.
"""

import _socket
import posix
import sys
import time

SOCKET = "/run/lab-kernel/commands"
MODULES = {"drbd", "loop", "dm_mod", "dm_snapshot"}
START_LIMIT_S = 30
OUTPUTS = b"".join(each.to_bytes(4, sys.byteorder) for each in (1, 2))


def main() -> None:
    words = [sys.argv[0].rpartition("/")[2], *sys.argv[1:]]
    if words[0] == "modprobe":
        names = {word.replace("-", "_") for word in words[1:] if not word.startswith("-")}
        if not names or not names <= MODULES:
            posix.execv("/sbin/modprobe", words)
        # The guest loads them at its boot.
        words = ["true"]
    daemon = connect()
    text = "\0".join(words).encode(errors="surrogateescape")
    daemon.sendmsg([text], [(_socket.SOL_SOCKET, _socket.SCM_RIGHTS, OUTPUTS)])
    code = daemon.recv(1)
    sys.exit(code[0] if code else f"{words[0]}: the lab's second kernel has ended. See journalctl -u lab-kernel")


def connect() -> _socket.socket:
    daemon = _socket.socket(_socket.AF_UNIX, _socket.SOCK_SEQPACKET)
    until = time.monotonic() + START_LIMIT_S
    while daemon.connect_ex(SOCKET) != 0:
        if time.monotonic() > until:
            sys.exit("The lab's second kernel does not run. See journalctl -u lab-kernel")
        time.sleep(0.1)
    return daemon
