"""Reads the files and accounts of this machine. With RELAIS_ROOT, that folder stands for the machine."""

import functools
import glob
import grp
import json
import os
import pwd
from contextlib import suppress
from typing import Any

ROOT = os.environ.get("RELAIS_ROOT", "")


def read(path: str) -> bytes:
    with suppress(FileNotFoundError, IsADirectoryError), open(ROOT + path, "rb") as file:
        return file.read()
    return b""


def text_of(path: str) -> str:
    return os.fsdecode(read(path))


def read_json(path: str) -> dict[str, Any]:
    with suppress(ValueError):
        return dict(json.loads(read(path)))
    return {}


def matching(*patterns: str) -> list[str]:
    return sorted(path[len(ROOT) :] for pattern in patterns for path in glob.glob(glob.escape(ROOT) + pattern))


@functools.cache
def owner_of(user: int, group: int) -> str:
    with suppress(KeyError):
        return f"{pwd.getpwuid(user).pw_name}:{grp.getgrgid(group).gr_name}"
    return f"{user}:{group}"
