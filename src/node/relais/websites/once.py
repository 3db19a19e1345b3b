"""A unit with `once: yes` behind a site. Pacemaker starts it after the address has arrived.

    once release|take|start UNIT   its steps in a hand-over: see handover/order.py
    once pause UNIT                before an apply restarts it: its visitors wait
"""

import glob
import os
import sys
import time
from contextlib import suppress
from typing import NamedTuple

from relais.system import nftables
from relais.system.files import remove, touch, write_file
from relais.system.pacemaker import find_next_node
from relais.system.paths import STACKS, held_port, server_state
from relais.system.process import run, succeeds

REQUESTS_S, ANSWER_S, STOP_S = 5, 10, 35


class Program(NamedTuple):
    """The words of its file."""

    ip: str
    unit: str
    # Its node attribute.
    ready: str
    # Where it listens.
    host: str
    port: str


def release(program: Program) -> None:
    if not is_running(program):
        return
    # Keeps the unit agent from reporting a failure.
    with suppress(OSError):
        write_file(server_state(program.ready), "updating\n", mode=0o644, is_durable=False)
    stop = ("systemctl", "stop", "--job-mode=ignore-dependencies", program.unit)
    if not succeeds(*stop, limit_s=STOP_S):
        succeeds("systemctl", "kill", "--signal=KILL", program.unit, limit_s=ANSWER_S)
        run(*stop, limit_s=ANSWER_S)


def take(program: Program) -> None:
    """If the address returns at once, Pacemaker has not stopped the unit. Its next check has to find it missing."""
    if not is_running(program):
        remove(server_state(program.ready))
        let_wait(program)


def start(program: Program) -> None:
    """After a live move, Pacemaker would first wait for the downloads and last files of the former node.

    The unit has ended there before the address left. Pacemaker's plan shows whether it may run here at all.
    """
    here = os.environ.get("RELAIS_MOVE_TO")
    if here and find_next_node(program.ready.removesuffix("-ready")) == here:
        run("systemctl", "start", program.unit, limit_s=60)


def pause(program: Program) -> None:
    let_wait(program, f"elements = {{ {program.port} }};")
    until = time.monotonic() + REQUESTS_S
    connections = ("ss", "-Htn", "state", "established", f"dst {program.host}:{program.port}")
    while time.monotonic() < until and run(*connections, limit_s=ANSWER_S):
        time.sleep(0.05)
    release(program)
    let_wait(program)


def is_running(program: Program) -> bool:
    """No answer of systemd does not mean that it has ended."""
    with suppress(OSError):
        state = run("systemctl", "is-active", program.unit, codes=(0, 3, 4), limit_s=ANSWER_S)
        return state.strip() not in ("inactive", "failed")
    return True


def let_wait(program: Program, closed: str = "") -> None:
    """For a minute, the kernel's refusal of a connection to its port is dropped.

    So the web server tries again, and gets through as soon as the program listens. Conntrack has to see the refusal
    first, or it would keep the way without NAT. A port in `closed` gets no new connection while the program stops.
    """
    rules = f"""
  set starting {{ type inet_service; flags timeout; timeout 60s; elements = {{ {program.port} }}; }}
  set closed {{ type inet_service; flags timeout; timeout 45s; {closed} }}
  chain visitors {{
    type filter hook output priority 0;
    ip saddr {program.host} tcp sport @starting tcp flags & rst == rst tcp sequence 0 drop
    ip daddr {program.host} tcp dport @closed tcp flags & (syn | ack) == syn drop
  }}
"""
    nftables.replace_table(f"ip relais_once_{program.port}", rules, ANSWER_S)
    # relais-visitors must not take those who wait for a traffic spike.
    os.makedirs(STACKS, mode=0o755, exist_ok=True)
    touch(held_port(program.port))


def run_step(verb: str, unit: str) -> None:
    """A unit has a file for each of its ports."""
    for path in sorted(glob.glob("/etc/relais/once/*")):
        with open(path) as file:
            words = file.read().split()
        if len(words) == len(Program._fields) and words[1] == unit:
            {"release": release, "take": take, "start": start, "pause": pause}[verb](Program(*words))


def main() -> None:
    try:
        run_step(*sys.argv[1:])
    except OSError as error:
        sys.exit(str(error))
