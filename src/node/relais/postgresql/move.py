"""Parts of a planned move that keep the visitors' wait short: see docs/decisions/postgresql.md."""

import fcntl
import glob
import os
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress

from relais.system.paths import PROGRAMS, WORK_PAUSED, address_leaving
from relais.system.process import PIPE, Options, start

WAIT = f"{PROGRAMS}/while-visitors-wait"
WORK = f"{PROGRAMS}/dependent-work"


@contextmanager
def work_ended(addresses: Sequence[str]) -> Iterator[None]:
    """No job or worker runs at these addresses during the block. Visitors are served until it begins."""
    with flagged([f"{WORK_PAUSED}-{address}" for address in addresses]):
        if os.path.exists(WORK):
            start(WORK, "end", *addresses).wait()
        yield


@contextmanager
def visitors_waiting(addresses: Sequence[str], uses: str) -> Iterator[None]:
    """New visitors wait during the block, and those who came before are served.

    `uses` is a shell command that prints something as long as requests use the database.
    """
    if not addresses or not os.path.exists(WAIT):
        yield
        return
    # `cat` ends with its input, also if this program is killed.
    words = [WAIT, ",".join(addresses), uses, "sh", "-c", "echo; exec cat"]
    with start(*words, stdin=PIPE, stdout=PIPE) as holding:
        if holding.stdout is None or not holding.stdout.readline():
            sys.exit("Visitors could not be held")
        try:
            yield
        finally:
            print(holding.communicate()[0].decode(errors="replace"), end="", flush=True)


def move_first(command: Sequence[str], has_moved: Callable[[], bool]) -> None:
    """The command holds the visitors of all addresses until these have followed, so it has to outlast this step."""
    words = ["sh", "-c", '"$@" 2>&1 | sed -u "s/^/all services: PostgreSQL says: /" | logger -t relais-move', "sh"]
    moving = start(*words, *command, options=Options(is_own_session=True))
    while moving.poll() is None and not has_moved():
        time.sleep(0.2)


def await_departure(is_here: Callable[[], bool]) -> None:
    """Visitors come here until the addresses have followed the database. An address that has begun gets more time."""
    began = time.monotonic()
    while is_here() and time.monotonic() - began < (60 if glob.glob(address_leaving("*")) else 15):
        time.sleep(0.1)


@contextmanager
def flagged(paths: Sequence[str]) -> Iterator[None]:
    """A sign to other programs that ends with this one, even if it is killed."""
    with ExitStack() as locks:
        for path in paths:
            with suppress(FileNotFoundError):
                # Any user who can open it could give that sign.
                lock = os.open(path, os.O_WRONLY | os.O_CREAT, 0o600)
                locks.callback(os.close, lock)
                fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def wait_for_shutdown(data_folder: str, is_over: Callable[[], bool]) -> None:
    """Returns when the server begins to stop. Asking it with psql would take the processor from Patroni."""
    with suppress(OSError):
        while not is_over():
            with open(f"{data_folder}/postmaster.pid") as file:
                if "stopping" in map(str.strip, file):
                    return
            time.sleep(0.01)
