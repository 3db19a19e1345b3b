"""Notes a failed backup: `relais status` reports it until one is good again, and the admin gets a message."""

import os
import time
from contextlib import suppress
from typing import cast

from relais.contracts.nightly import Failure
from relais.nightly.folder import Folder, read_note, write_note
from relais.nightly.programs import call
from relais.nightly.settings import SUFFIX, UNIT
from relais.system.paths import BACKUP_FAILURE, PROGRAMS

# A message is sent when no backup was good for that long. The night to winter time has 25 hours.
PATIENCE_S = 27 * 3600


def list_places(folder: Folder) -> tuple[str, str]:
    """The second one is for a disk that is full or gone."""
    return f"{folder.path}/.failure", f"{BACKUP_FAILURE}{SUFFIX}"


def note_failure(folder: Folder, why: str) -> None:
    on_disk, in_memory = list_places(folder)
    # Late after a second: there is a message within a minute, and one for all failures until the next good one.
    if not os.path.exists(on_disk) and not os.path.exists(in_memory):
        set_freshness_check(1)
    failure: Failure = {"at": int(time.time()), "why": why}
    try:
        folder.prepare()
        write_note(on_disk, failure)
    except OSError:
        with suppress(OSError):
            write_note(in_memory, failure)


def note_success(folder: Folder, seconds: float) -> None:
    for path in list_places(folder):
        with suppress(OSError):
            os.unlink(path)
    set_freshness_check(PATIENCE_S + 2 * int(seconds))


def read_failure(folder: Folder) -> Failure | None:
    notes = [cast(Failure, note) for note in map(read_note, list_places(folder)) if "at" in note]
    return max(notes, key=lambda each: each["at"]) if notes else None


def begin_freshness_check() -> None:
    set_freshness_check(PATIENCE_S, "begin")


def set_freshness_check(limit_s: int, *verb: str) -> None:
    """Not every machine has that program."""
    remedy = f"See why: journalctl -u {UNIT} -n 20"
    call(f"{PROGRAMS}/due", *verb, f"{UNIT}.timer", str(limit_s), "The backup of the database", remedy)
