"""Finds data that a container has written outside of its volumes. Each move would lose them."""

import glob
import os
import re
import stat
from contextlib import suppress
from itertools import islice

from relais.system.files import read_text

# What it writes in its first seconds, it writes again at its next start.
START_S = 60
MOST_FOLDERS = 500
# No program may expect these to last: file-hierarchy(7), and the base directories of XDG.
DISPOSABLE = re.compile(r"(/var)?/(tmp|run)|/var/(cache|log)|.*/(__pycache__|\.cache)")
# What the shell of an admin leaves after `podman exec`.
OF_ADMIN = re.compile(r"\.(\w+_history|lesshst|viminfo)")


def find_outside(work: str) -> dict[str, str]:
    """Returns the path of one such file, by the name of its container."""
    found = {}
    for pid_file in glob.glob(f"{work}/*.pid*"):
        with suppress(OSError):
            mounts = read_text(f"/proc/{read_text(pid_file).strip()}/mountinfo")
            layer = re.search(r"^\S+ \S+ \S+ / / .*\bupperdir=([^,\s]+)", mounts, re.M)
            if layer and (path := find_written(layer[1], os.path.getmtime(pid_file) + START_S)):
                found[os.path.basename(pid_file).rpartition(".pid")[0]] = path
    return found


def find_written(layer: str, since: float) -> str:
    for folder, inner, names in islice(os.walk(layer), MOST_FOLDERS):
        inside = folder.removeprefix(layer)
        inner[:] = sorted(each for each in inner if not DISPOSABLE.fullmatch(f"{inside}/{each}"))
        for name in sorted(each for each in names[:1000] if not OF_ADMIN.fullmatch(each)):
            with suppress(FileNotFoundError):
                file = os.lstat(f"{folder}/{name}")
                if stat.S_ISREG(file.st_mode) and file.st_size and file.st_ctime > since:
                    return f"{inside}/{name}"
    return ""
