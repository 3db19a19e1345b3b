"""Runs other programs, each with a time limit."""

import subprocess
from collections.abc import Collection

FOLDER = "/usr/local/lib/relais"


def run(*words: str, limit_s: float = 10, stdin: str = "", codes: Collection[int] = (0,)) -> str:
    """Returns its output. Raises OSError if it is missing, is late, or ends with a code that is not among `codes`."""
    try:
        done = subprocess.run(words, input=stdin, capture_output=True, text=True, timeout=limit_s, check=False)
    except subprocess.TimeoutExpired as error:
        raise TimeoutError(f"{words[0]} gave no answer for {limit_s:.0f} s") from error
    if done.returncode not in codes:
        raise OSError(done.stderr.strip() or f"{words[0]} ended with {done.returncode}")
    return done.stdout


def succeeds(*words: str, limit_s: float = 10) -> bool:
    try:
        run(*words, limit_s=limit_s)
    except OSError:
        return False
    return True
