"""Syncthing names a deleted or replaced file NAME~YYYYMMDD-HHMMSS.EXT, in local time: its lib/versioner/util.go."""

import re
import time

VERSION = re.compile(r"(.*)~(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d)((?:\.[^.]*)?)", re.ASCII | re.DOTALL)


def parse_version(name: str) -> tuple[str, int] | None:
    """Returns the name of the file, and when it was deleted or replaced."""
    if not (parts := VERSION.fullmatch(name)):
        return None
    year, month, day, hour, minute, second = map(int, parts.groups()[1:7])
    return parts[1] + parts[8], int(time.mktime((year, month, day, hour, minute, second, 0, 0, -1)))
