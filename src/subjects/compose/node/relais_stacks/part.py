"""Made by relais: a stack behind a site as a part of a hand-over. relais_handover/order.py has the steps.

    python3 -m relais_stacks.part release|start|finish ADDRESS NAME

The containers belong to `stack run`, which follows the marks of follow.py.
"""

import json
import os
import sys
from contextlib import suppress

from relais_node.changes import Changes
from relais_node.programs import FOLDER, run
from relais_stacks.follow import leaving_mark, running_mark

RUN = "/run/relais-stacks"
# As from systemd. The rest are killed, because none may run on two nodes.
STOP_S = 35
# `stack run` lets its visitors go after a minute.
START_S = 80


def release(ip: str, name: str) -> None:
    # The program that copies owners is not root, and looks for the folders of stacks there.
    os.makedirs(RUN, mode=0o755, exist_ok=True)
    with open(leaving_mark(RUN, ip), "w"):
        pass
    await_end(ip, name)


def finish(ip: str, name: str) -> None:
    await_end(ip, name)
    with suppress(FileNotFoundError):
        os.unlink(leaving_mark(RUN, ip))


def await_end(ip: str, name: str) -> None:
    mark = running_mark(RUN, ip, name)
    if not Changes(os.path.dirname(mark)).wait_until(lambda: not os.path.exists(mark), STOP_S):
        run(f"{FOLDER}/stack", "down", name, limit_s=30)


def start(_ip: str, name: str) -> None:
    """Only waits, so that the journal has the time for which its visitors were held."""
    with open(f"/etc/relais/stacks/{name}.json") as file:
        marks = [f"{RUN}/.held-{port['published']}" for each in json.load(file)["containers"] for port in each["ports"]]
    if not Changes(RUN).wait_until(lambda: not any(map(os.path.getsize, filter(os.path.exists, marks))), START_S):
        raise TimeoutError(f"it has not started. To see why: relais logs {name}")


if __name__ == "__main__":
    try:
        {"release": release, "start": start, "finish": finish}[sys.argv[1]](*sys.argv[2:])
    except OSError as error:
        sys.exit(str(error))
