"""The files of settings, and the programs that are asked about them."""

import os

from relais.system.files import read_or_empty, write_file
from relais.system.process import Failed, attempt

# For tests.
ROOT = os.environ.get("RELAIS_ROOT", "")
NOTICE = "Made by relais, without the values that you set in another file. Edit it only after relais leave."


def put(path: str, text: str) -> bool:
    """Returns whether the file has changed. An empty text deletes it."""
    if not text:
        return delete(path)
    if read_or_empty(path) == text:
        return False
    write_file(path, text, mode=0o644)
    return True


def delete(path: str) -> bool:
    try:
        os.unlink(path)
    except OSError:
        return False
    return True


def read_output(*words: str) -> str:
    """Returns what it prints, whatever its exit code; nothing if it is missing."""
    try:
        return attempt(*words).text
    except Failed:
        return ""
