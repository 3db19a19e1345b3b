"""Files and programs of this machine. Nothing here raises: a node with a full or broken disk must still be watched.

Text is decoded as the names of files are, so that all bytes pass unchanged.
"""

import os
import re
import syslog
import time
from contextlib import suppress

from relais.system.files import sync_path, write_file
from relais.system.process import DEVNULL, PIPE, USUAL, Failed, Options, Stream, start

# Seconds that do not jump when the clock is set.
now = time.monotonic


def clock() -> int:
    """Whole seconds since 1970, as files and reports have them."""
    return int(time.time())


def note(text: str) -> None:
    """Writes a line to the journal: journalctl -t relais"""
    syslog.openlog("relais", 0, syslog.LOG_DAEMON)
    syslog.syslog(syslog.LOG_NOTICE, os.fsencode(text).decode(errors="backslashreplace").replace("\0", ""))


def is_busy() -> bool:
    """Whether processes waited for a processor most of the last 10 seconds (kernel: accounting/psi)."""
    return float(find(r"avg10=([\d.]+)", first_line("/proc/pressure/cpu") or "") or 0) > 60


def list_command_lines() -> list[str]:
    """Returns the first line of each process. Further ones are the text of a script, and may name any program."""
    return [first_line(f"/proc/{pid}/cmdline") or "" for pid in os.listdir("/proc") if pid.isdigit()]


def is_set(variable: str) -> bool:
    return os.environ.get(variable, "") not in ("", "0")


# ---- Text ----
def find(pattern: str, text: str) -> str | None:
    """Returns the first group of the first match. ^ and $ match at each line."""
    found = re.search(pattern, text, re.ASCII | re.MULTILINE)
    return found[1] if found else None


def find_all(pattern: str, text: str) -> list[str]:
    """Returns the first group of each line that matches. No match goes beyond its line."""
    search = re.compile(pattern, re.ASCII).search
    return [found[1] or "" for line in text.split("\n") if (found := search(line))]


def to_number(text: str | None) -> int:
    """Returns the number at its beginning, or 0, as for NULL."""
    return int(find(r"\A\s*([-+]?\d+)", text or "") or 0)


# ---- Files ----
def read(path: str, most_bytes: int = -1) -> str:
    """Returns nothing for a file that can't be read."""
    try:
        with open(path, "rb") as file:
            return os.fsdecode(file.read(most_bytes))
    except OSError:
        return ""


def first_line(path: str) -> str | None:
    text = read(path)
    return text.partition("\n")[0] if text else None


def stat(path: str) -> os.stat_result | None:
    try:
        return os.stat(path)
    except OSError:
        return None


def modified_at(path: str) -> int:
    """Returns 0 for a missing file."""
    found = stat(path)
    return int(found.st_mtime) if found else 0


def save(path: str, text: str = "") -> bool:
    """Returns whether it is on the disk. In /run, a sync costs nothing."""
    try:
        write_file(path, os.fsencode(text))
    except OSError:
        return False
    return True


def delete(*paths: str) -> bool:
    """Tries each, and returns whether all were deleted."""
    count = 0
    for path in paths:
        with suppress(OSError):
            os.unlink(path)
            count += 1
    return count == len(paths)


def sync_folder_of(path: str) -> bool:
    try:
        sync_path(os.path.dirname(path))
    except OSError:
        return False
    return True


# ---- Programs ----
def call(*words: str, output: Stream = None, options: Options = USUAL) -> bool:
    """Returns whether it succeeded. By default, it writes to the admin or the journal, as this process does."""
    try:
        return start(*words, stdout=output, stderr=output, options=options).wait() == 0
    except Failed:
        return False


def output_of(*words: str, stderr: Stream = DEVNULL) -> str:
    """Returns it whatever the exit code is."""
    try:
        return os.fsdecode(start(*words, stdout=PIPE, stderr=stderr).communicate()[0])
    except Failed:
        return ""
