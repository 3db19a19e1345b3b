"""A stack behind a site as a part of a hand-over. handover/order.py has the steps.

    stack-part release|start|finish ADDRESS NAME

The containers belong to `stack run`, which follows the marks of follow.py.
"""

import json
import os
import sys

from relais.compose.move.follow import leaving_mark, running_mark
from relais.contracts.stack_definition import StackDefinition
from relais.system.changes import Changes
from relais.system.files import remove, touch
from relais.system.paths import PROGRAMS, STACKS, held_port
from relais.system.process import run

# As from systemd. The rest are killed, because none may run on two nodes.
STOP_S = 35
# `stack run` lets its visitors go after a minute.
START_S = 80


def release(ip: str, name: str) -> None:
    # The program that copies owners is not root, and looks for the folders of stacks there.
    os.makedirs(STACKS, mode=0o755, exist_ok=True)
    touch(leaving_mark(STACKS, ip))
    await_end(ip, name)


def finish(ip: str, name: str) -> None:
    await_end(ip, name)
    remove(leaving_mark(STACKS, ip))


def await_end(ip: str, name: str) -> None:
    mark = running_mark(STACKS, ip, name)
    if not Changes(os.path.dirname(mark)).wait_until(lambda: not os.path.exists(mark), STOP_S):
        run(f"{PROGRAMS}/stack", "down", name, limit_s=30)


def start(_ip: str, name: str) -> None:
    """Only waits, so that the journal has the time for which its visitors were held."""
    with open(f"/etc/relais/stacks/{name}.json") as file:
        definition: StackDefinition = json.load(file)
    marks = [held_port(port["published"]) for each in definition["containers"] for port in each["ports"]]
    if not Changes(STACKS).wait_until(lambda: not any(map(os.path.getsize, filter(os.path.exists, marks))), START_S):
        raise TimeoutError(f"it has not started. To see why: relais logs {name}")


def main() -> None:
    try:
        {"release": release, "start": start, "finish": finish}[sys.argv[1]](*sys.argv[2:])
    except OSError as error:
        sys.exit(str(error))
