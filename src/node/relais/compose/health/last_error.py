"""Finds the line of a container's log that says why it has ended."""

import re

# The gravest first.
_SIGNS = (
    re.compile(r"\[F\]|\b(?:fatal|panic|emerg|crit(?:ical)?)\b", re.IGNORECASE),
    re.compile(r"\[E\]|(?:Error|Exception):|\b(?:ERROR|ERR)\b|\berror[:\]]|level\W{1,3}error|Permission denied"),
)
_COLOUR = re.compile(r"\x1b\[[\d;]*m")


def find_error(log: str) -> str:
    """The last line is often that of a stack trace, or of another process that the container's init has stopped."""
    lines = [line.strip() for line in _COLOUR.sub("", log).splitlines() if line.strip()][::-1]
    found = next((line for sign in _SIGNS for line in lines if sign.search(line)), lines[0] if lines else "")
    return found if len(found) <= 300 else f"{found[:150]}…{found[-149:]}"
