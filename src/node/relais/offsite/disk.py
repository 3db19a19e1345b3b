"""The files that backups keep on this machine, and the room for them."""

import json
import os
import shutil
from contextlib import suppress
from typing import Any

from relais.system.files import read_json, write_file

# Bytes that are never taken from a disk: a full one stops the database.
SPARE_BYTES = 1 << 30


def read_existing(path: str) -> str:
    """Raises OSError for a missing file."""
    with open(path, errors="replace") as file:
        return file.read()


def read_record(path: str, missing: Any = None) -> Any:
    """Reads JSON. A damaged file counts as missing, so that it can't stop the backups."""
    with suppress(ValueError):
        return read_json(path, missing)
    return missing


def write_record(path: str, value: object) -> None:
    os.makedirs(os.path.dirname(path), 0o700, exist_ok=True)
    write_file(path, json.dumps(value, sort_keys=True))


def stats(path: str) -> list[os.stat_result]:
    """Empty if it is missing."""
    return [os.lstat(path)] if os.path.lexists(path) else []


def free_bytes(path: str) -> int:
    return shutil.disk_usage(path).free
