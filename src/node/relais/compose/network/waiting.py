"""A waiting room for the visitors of a stack that stops or starts slowly, or moves.

The kernel tries a held connection again after 7, 11, 19, 35 and 67 seconds. So a start of 12 s would cost 19, and one
of 36 s an error. In the room, connections are made, and continue in the moment in which the program answers.
"""

import contextlib
import os
import socket
import threading
import time
from collections.abc import Iterator

from relais.compose.network.proxies import PROXY
from relais.system import nftables
from relais.system.process import DEVNULL, PIPE, Failed, run, start

# The first one is there when the kernel tries again. A room ends by itself, so a long start gets further ones.
FIRST_ROOM_S, NEXT_ROOM_S = 0.5, 60

# $1 is empty when visitors may continue. Nobody waits for longer than a minute, so their requests end with the room.
PASS_ON = """echo open
exec 3<&0 </dev/null >/dev/null
for turn in $(seq 1500); do
  [ -s "$1" ] || LISTEN_PID=$$ LISTEN_FDS=1 exec "$2" --connections-max=1024 --exit-idle-time=10 "$3"
  sleep 0.05
done"""


def open_room(table: str, mark: str, port: int) -> None:
    """New connections to this port of 127.0.0.1 wait until the table of nftables is gone, and the mark is empty.

    The room is outside of the stack's unit, so that its visitors also wait for a further start.
    """
    os.makedirs(os.path.dirname(mark), exist_ok=True)
    with open(mark, "a") as file:
        file.truncate(1)
    with socket.create_server(("127.0.0.1", 0), backlog=1024) as room:
        scope = ["systemd-run", "--scope", "--quiet", "--collect", f"--description=Visitors who wait for port {port}"]
        words = [*scope, "sh", "-c", PASS_ON, "sh", mark, PROXY, f"127.0.0.1:{port}"]
        passing = start(*words, stdin=room.fileno(), stdout=PIPE, stderr=DEVNULL)
        threading.Thread(target=passing.wait, daemon=True).start()
        # Until then, it would end with the unit. While the machine shuts down, systemd makes no scope.
        if not (passing.stdout and passing.stdout.readline()):
            raise Failed("systemd-run has not started the room in which visitors wait")
        rule = f"ip daddr 127.0.0.1 tcp dport {port} dnat to 127.0.0.1:{room.getsockname()[1]}"
        put_table(table, f"type nat hook output priority -110; {rule};")


@contextlib.contextmanager
def room_if_slow(table: str, mark: str, port: int) -> Iterator[None]:
    """No room is opened after the block. The caller releases the visitors."""
    is_over = threading.Event()

    def keep_open() -> None:
        pause_s = FIRST_ROOM_S
        while not is_over.wait(pause_s):
            with contextlib.suppress(Failed):
                open_room(table, mark, port)
            pause_s = NEXT_ROOM_S

    opening = threading.Thread(target=keep_open, daemon=True)
    opening.start()
    try:
        yield
    finally:
        is_over.set()
        opening.join()


def put_table(table: str, chain: str) -> None:
    """Replaces it in one moment. Without a chain, it is deleted."""
    nftables.replace_table(f"ip {table}", chain and f"chain visitors {{ {chain} }}\n")


def release(table: str, mark: str) -> None:
    put_table(table, "")
    with contextlib.suppress(FileNotFoundError):
        os.truncate(mark, 0)


def visitors_at(port: int) -> set[str]:
    """Returns the connections of the web server to this port."""
    lines = run("ss", "-Htn", "state", "established", "dport", "=", f":{port}").splitlines()
    return {line.split()[2] for line in lines}


def finish_requests(port: int) -> None:
    """Gives those who came before the room was opened 5 s, as with a new version."""
    before, until = visitors_at(port), time.monotonic() + 5
    while before & visitors_at(port) and time.monotonic() < until:
        time.sleep(0.1)
