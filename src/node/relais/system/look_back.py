"""Keeps a week of records, each about one minute, for `relais why --at`. Their types are in contracts/look_back.py.

The folder has a file for each day in UTC, such as 2026-12-24, with a line of JSON for each record.
"""

import json
import os
import time
from collections.abc import Mapping
from contextlib import suppress

from relais.system.files import remove

FOLDER = "/var/lib/relais/look-back"
# Today, and seven whole days.
KEPT_DAYS = 8
# Each writer limits its records, so that a day has less. This holds for a clock that stands, or a program that loops.
MOST_BYTES = 8 << 20


def minute_of(epoch_s: float) -> int:
    return int(epoch_s) // 60 * 60


def keep_record(record: Mapping[str, object], folder: str = FOLDER) -> None:
    """A full disk costs this record, and nothing else. It is not synced: the writers have more urgent work."""
    minute = record["minute"]
    assert isinstance(minute, int)
    day = time.strftime("%Y-%m-%d", time.gmtime(minute))
    # The line break comes first, so that a line that a power cut has torn spoils no other.
    line = "\n" + json.dumps({"minute": minute, **record}, separators=(",", ":"))
    with suppress(OSError):
        with suppress(FileExistsError):
            os.mkdir(folder, 0o700)
        with open(f"{folder}/{day}", "ab", buffering=0) as file:
            if file.tell() == 0:
                delete_old_days(folder, day)
            if file.tell() + len(line) <= MOST_BYTES:
                file.write(line.encode())


def delete_old_days(folder: str, today: str) -> None:
    """By their number and not by their age, so that a wrong clock costs one day at most. Future days go first."""
    others = [name for name in os.listdir(folder) if name[0].isdigit() and name != today]
    for name in sorted(others, key=lambda name: (name < today, name))[: 1 - KEPT_DAYS]:
        remove(f"{folder}/{name}")
