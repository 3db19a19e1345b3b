"""How these programs end and answer.

Names and values are bytes for MariaDB. They become text by os.fsdecode, so they come out as they went in.
"""

import io
import json
import os
import sys
from collections.abc import Callable

from relais.system.output import log, report


class Refused(Exception):
    """Its text is for the admin."""


def run_verb(verb: Callable[..., object], words: list[str]) -> None:
    os.umask(0o077)
    for stream in sys.stdout, sys.stderr:
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(errors="surrogateescape")
    try:
        verb(*words)
    except (Refused, OSError) as error:
        log(describe(error))
        sys.exit(1)


def describe(error: Exception) -> str:
    return f"{error.filename}: {error.strerror}" if isinstance(error, OSError) and error.filename else str(error)


def print_json(answer: object) -> None:
    report(json.dumps(answer, sort_keys=True, separators=(",", ":"), ensure_ascii=False))


def split_lines(text: str) -> list[str]:
    """Unlike str.splitlines, it leaves the other control characters in their line."""
    return text.removesuffix("\n").split("\n") if text else []
