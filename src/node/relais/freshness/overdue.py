"""Finds work that is overdue, by its notes. It starts a program only where something seems so.

`relais status` runs `main` on each node: src/subjects/freshness/late-fact.ts.
"""

import os
import re
import stat
import sys
import time
from collections.abc import Iterator
from contextlib import suppress
from typing import NamedTuple

from relais.freshness.notes import OF_OTHERS, OF_ROOT, read_machine_time


class Overdue(NamedTuple):
    name: str
    done_at: int
    allowed_s: int
    what: str
    remedy: str


def main() -> None:
    lines = "".join("\t".join(map(str, each)) + "\n" for each in find_overdue())
    sys.stdout.buffer.write(lines.encode(errors="surrogateescape"))


def find_overdue() -> Iterator[Overdue]:
    boot, uptime_s = read_machine_time()
    now = int(time.time())
    for path, user, name in list_notes():
        lines = read_note(path, user).rstrip("\n").split("\n")
        if len(lines) < 6 or not all(re.fullmatch("[0-9]+", lines[at]) for at in (0, 2, 3)):
            continue
        at, is_this_boot, allowed_s, what, remedy = int(lines[0]), lines[1] == boot, int(lines[3]), lines[4], lines[5]
        # A date in the future says nothing: since the boot it was not done.
        age_s = uptime_s - int(lines[2]) if is_this_boot else now - at if at <= now else uptime_s
        to_catch_up_s = 0 if is_this_boot else min(allowed_s, 3600)
        if age_s <= allowed_s or uptime_s <= to_catch_up_s or not is_wanted(name):
            continue
        if user:
            what = re.sub(r"(?a)[^\w .,()/@%+-]", "", what)[:100]
            remedy = f"See why: journalctl -u {name.partition(':')[0]} -n 20"
        yield Overdue(name, now - age_s, allowed_s, what, remedy)


def list_notes() -> Iterator[tuple[str, int, str]]:
    """Yields path, user and name. A draft begins with a dot."""
    for folder, user in ((OF_ROOT, r"(?!\.)()"), (OF_OTHERS, r"([1-9]\d*)\.")):
        with suppress(OSError):
            for file in sorted(os.listdir(folder)):
                if found := re.fullmatch(rf"{user}([\w.@\\:,%+-]+)", file, re.A):
                    yield f"{folder}/{file}", int(found[1] or 0), found[2]


def read_note(path: str, user: int) -> str:
    """A user could leave a link or a pipe, or a note in the name of another one."""
    with suppress(OSError):
        found = os.lstat(path)
        if stat.S_ISREG(found.st_mode) and found.st_uid == user:
            with open(os.open(path, os.O_RDONLY | os.O_NONBLOCK | os.O_NOFOLLOW), "rb") as file:
                return (file.read(4000) or b"").decode(errors="surrogateescape")
    return ""


def is_wanted(name: str) -> bool:
    """Whether the unit of some work is there, and enabled or running."""
    from relais.system.process import Failed, attempt

    try:
        words = ("systemctl", "show", "--property=LoadState,ActiveState,UnitFileState", "--", name.partition(":")[0])
        lines = set(attempt(*words).text.splitlines())
    except Failed:
        return True
    return "LoadState=not-found" not in lines and not {"UnitFileState=disabled", "ActiveState=inactive"} <= lines
