"""Made by relais: runs other programs, for the modules that move a stack from Docker or to it."""

import contextlib
import subprocess
import time
from collections.abc import Callable
from typing import Any


class Failed(Exception):
    """Its text is for the admin."""


def run(*words: str, cwd: str = "/", **wishes: Any) -> str:
    try:
        done = subprocess.run(words, capture_output=True, errors="replace", check=False, cwd=cwd, **wishes)
    except FileNotFoundError as error:
        raise Failed(f"{error.filename} is not there") from error
    if done.returncode != 0:
        raise Failed((done.stderr or done.stdout).strip()[-1000:] or f"{words[0]} ended with {done.returncode}")
    return str(done.stdout).strip()


def say(text: str) -> None:
    """The work continues if nobody listens any more."""
    with contextlib.suppress(OSError):
        print(text, flush=True)


def keep_trying(limit_s: float, attempt: Callable[[], object]) -> None:
    """Raises the last failure."""
    until = time.monotonic() + limit_s
    while True:
        try:
            attempt()
        except (Failed, OSError):
            if time.monotonic() > until:
                raise
            time.sleep(0.2)
        else:
            return
