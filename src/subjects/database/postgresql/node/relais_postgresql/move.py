"""Parts of a planned move that keep the visitors' wait short: see docs/decisions/postgresql.md."""

import os
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager

WAIT = "/usr/local/lib/relais/while-visitors-wait"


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


def wait_for_stop(data_folder: str, is_over: Callable[[], bool]) -> bool:
    """Returns whether the server has stopped in order. It removes this file last, when the standbys have all its log.

    After a crash the file stays.
    """
    while not is_over():
        if not os.path.exists(f"{data_folder}/postmaster.pid"):
            return True
        time.sleep(0.01)
    return False
