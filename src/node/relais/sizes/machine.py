"""The files of settings, and the programs that are asked about them."""

import os

from relais.system.files import read_text, write_file
from relais.system.process import Failed, attempt

# For tests.
ROOT = os.environ.get("RELAIS_ROOT", "")
NOTICE = "Made by relais, without the values that you set in another file. Edit it only after relais leave."


def read(path: str) -> str:
    """Returns nothing for a file that can't be read. A pattern of the admin may also match a folder."""
    try:
        return read_text(path)
    except OSError:
        return ""


def put(path: str, text: str) -> bool:
    """Returns whether the file has changed. An empty text deletes it."""
    if not text:
        return delete(path)
    if read(path) == text:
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
