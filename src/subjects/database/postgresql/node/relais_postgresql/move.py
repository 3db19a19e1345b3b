"""Parts of a planned move that keep the visitors' wait short: see docs/decisions/postgresql.md."""

import fcntl
import glob
import os
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress

WAIT = "/usr/local/lib/relais/while-visitors-wait"
WORK = "/usr/local/lib/relais/dependent-work"
RESTS = "/run/relais-work-rests"


@contextmanager
def work_ended(addresses: Sequence[str]) -> Iterator[None]:
    """No job or worker runs at these addresses during the block. Visitors are served until it begins."""
    with locked([f"{RESTS}-{address}" for address in addresses]):
        if os.path.exists(WORK):
            subprocess.run([WORK, "end", *addresses], check=False)
        yield


@contextmanager
def visitors_waiting(addresses: Sequence[str], uses: str) -> Iterator[None]:
    """New visitors wait during the block, and those who came before are served. It needs no start of Python.

    `uses` is a shell command that prints something as long as requests use the database.
    """
    if not addresses or not os.path.exists(WAIT):
        yield
        return
    # `cat` ends with its input, also if this program is killed.
    words = [WAIT, ",".join(addresses), uses, "sh", "-c", "echo; exec cat"]
    with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as holding:
        if holding.stdout is None or not holding.stdout.readline():
            sys.exit("Visitors could not be held")
        try:
            yield
        finally:
            print(holding.communicate()[0], end="", flush=True)


def move_first(command: Sequence[str], has_moved: Callable[[], bool]) -> None:
    """The command holds the visitors of all addresses until these have followed, so it has to outlast this step."""
    words = ["sh", "-c", '"$@" 2>&1 | sed -u "s/^/all services: PostgreSQL says: /" | logger -t relais-move', "sh"]
    moving = subprocess.Popen([*words, *command], start_new_session=True)
    while moving.poll() is None and not has_moved():
        time.sleep(0.2)


def await_departure(is_here: Callable[[], bool]) -> None:
    """Visitors come here until the addresses have followed the database. An address that has begun gets more time."""
    began = time.monotonic()
    while is_here() and time.monotonic() - began < (60 if glob.glob("/run/relais-sends-*") else 15):
        time.sleep(0.1)


@contextmanager
def locked(paths: Sequence[str]) -> Iterator[None]:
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
