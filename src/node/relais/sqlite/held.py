"""Requests that were under way may come to write after the last snapshot. They must fail, and not be lost.

The process that holds their writes has a lock on a mark, which lists the databases.
"""

import fcntl
import os
from collections.abc import Iterable
from contextlib import suppress
from typing import IO

from relais.sqlite import live
from relais.sqlite.home import Home, run_beside
from relais.system.files import write_file
from relais.system.output import log
from relais.system.process import Failed
from relais.system.waiting import wait_until


def hold_writes(mark: str, paths: Iterable[str]) -> None:
    release_writes(mark)
    if there := [path for path in paths if not live.is_absent(path)]:
        write_file(mark, "".join(f"{path}\0" for path in there))
        try:
            if output := run_beside(30, "copy-database", "hold", mark, *there):
                log(output.strip())
        except Failed as error:
            log(f"programs may still write: {error}")


def is_free(mark: IO[bytes]) -> bool:
    with suppress(BlockingIOError):
        fcntl.flock(mark, fcntl.LOCK_EX | fcntl.LOCK_NB)
        return True
    return False


def is_held(home: Home, path: str) -> bool:
    """`left` still needs such a database as it is."""
    for file in (each for each in live.list_folder(home.state) if os.path.basename(each).startswith("writes-held-")):
        with suppress(FileNotFoundError), open(file, "rb") as mark:
            if not is_free(mark) and os.fsencode(path) in mark.read().split(b"\0"):
                return True
    return False


def release_writes(file: str) -> None:
    with suppress(FileNotFoundError), open(file, "rb") as mark:
        os.unlink(file)
        wait_until(lambda: is_free(mark), 5)
