"""Copies a folder onto a volume or off it: most while its programs run, and the rest while visitors wait."""

import time
from collections.abc import Sequence

from relais.system.process import run
from relais.volume.rule import INODE_BYTES

LEFT_OUT = ("/lost+found", "/.stfolder", "/.stversions", "/.stignore", ".syncthing.*.tmp")
# rsync(1): a file was deleted while it was copied.
VANISHED = 24
# The last copy takes about as long as the one before it.
SHORT_S, MOST_COPIES = 1, 4


def measure(*folders: str) -> int:
    """Returns the bytes that they need on a volume, where each file takes an inode."""
    if not folders:
        return 0
    totals = (run("du", "--summarize", "--total", unit, *folders, codes=(0, 1)) for unit in ("-B1", "--inodes"))
    used, files = (int(each.splitlines()[-1].split()[0]) for each in totals)
    return max(used, files * INODE_BYTES)


def copy_changing_files(source: str, target: str) -> float:
    """Returns the seconds of its last pass. Each pass, and `copy_files`, repeat what was written in the one before.

    A file's time would not show that: a write through mmap(2) changes the time only if its page was saved before.
    """
    for _ in range(MOST_COPIES):
        began, since = time.monotonic(), int(time.time()) - 1
        run("sync", "--file-system", source)
        copy_files(source, target, codes=(0, VANISHED))
        run("find", target, "-type", "f", "-newermt", f"@{since}", "-exec", "touch", "--date=@1", "{}", "+")
        if (took_s := time.monotonic() - began) < SHORT_S:
            break
    return took_s


def copy_files(source: str, target: str, codes: tuple[int, ...] = (0,), words: Sequence[str] = ()) -> None:
    how = ["-aHAX", "--numeric-ids", "--sparse", "--delete", "--modify-window=-1", *words]
    run("rsync", *how, *(f"--exclude={each}" for each in LEFT_OUT), f"{source}/", target, codes=codes)
    run("sync", "--file-system", target)
