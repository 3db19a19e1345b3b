"""Runs other programs. Their errors go to the journal or to the admin, as those of this one do."""

from relais.system.process import PIPE, Failed, start


def call(*words: str) -> tuple[bool, str]:
    """Returns whether it succeeded, and its output."""
    try:
        output, _ = (process := start(*words, stdout=PIPE)).communicate()
    except Failed:
        return False, ""
    return process.returncode == 0, output.decode(errors="surrogateescape")


def describe(error: Exception) -> str:
    """For the admin."""
    if isinstance(error, OSError) and error.filename:
        return f"{error.filename2 or error.filename}: {error.strerror}"
    return str(error)
