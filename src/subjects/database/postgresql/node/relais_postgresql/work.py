"""Jobs and workers end before a planned move of PostgreSQL. They need it, and the address waits for them."""

import glob
import os
import subprocess
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress

from .move import STACKS, locked

AGENTS = "/usr/lib/ocf/resource.d/relais"
STACK = "/usr/local/lib/relais/stack"
# While it is locked, jobs.pl and worker.sh start nothing at that address.
RESTS = "/run/relais-work-rests"

# Both fit into the time that a stop of MariaDB gives this move.
AGENTS_S, CONTAINERS_S = 37, 10


@contextmanager
def work_ended(addresses: Sequence[str]) -> Iterator[None]:
    """Visitors are served while this waits. If an address stays, its work starts again after the block."""
    with locked([f"{RESTS}-{address}" for address in addresses]):
        run_all([[f"{AGENTS}/{agent}", "rest", each] for agent in ("jobs", "worker") for each in addresses], AGENTS_S)
        # After the jobs, which may run in these containers.
        stacks = [os.path.basename(mark) for each in addresses for mark in glob.glob(f"{STACKS}/.at/{each}/*")]
        run_all([[STACK, "stop-workers", name] for name in stacks], CONTAINERS_S)
        yield


def run_all(commands: Sequence[Sequence[str]], limit_s: float) -> None:
    """If one fails or is late, the move of the address does its work."""
    until = time.monotonic() + limit_s
    for each in [subprocess.Popen(words, stdin=subprocess.DEVNULL) for words in commands if os.path.exists(words[0])]:
        with suppress(subprocess.TimeoutExpired):
            each.wait(max(0, until - time.monotonic()))
