"""When memory runs out, the kernel kills in the stack that has taken too much.

By itself it kills the largest process, so many small workers of one stack would cost another one its server. No stack
has a share: one limit for all of them leaves the memory that the database and the cluster need.
"""

import glob
import os
import re
from collections.abc import Collection, Mapping
from contextlib import suppress

from relais.system.files import read_text
from relais.system.paths import STACKS
from relais.system.process import run

PROC = "/proc"
# proc_pid_oom_score_adj(5). Any value but this one and 0 is from compose.yaml, and stays.
FIRST = "999"
# Debian, the cluster, the web server and the copies of files, as in src/subjects/sizes/fit.ts.
SYSTEM_KB = 640 * 1024
SIZES = "/var/lib/relais/sizes"


class Memory:
    def __init__(self) -> None:
        # None until the marks of an earlier process are gone.
        self.marked: str | None = None
        self.limit_kb = 0

    def keep_limit(self) -> None:
        """container.py puts all containers into this slice. They may always have half of the machine."""
        buffers_kb = 1024 * sum(map(int, re.findall(r"(?m)^(?:database|buffers) (\d+)$", read_text(SIZES))))
        total_kb = read_memory()["MemTotal"]
        limit_kb = max(total_kb // 2, total_kb - SYSTEM_KB - buffers_kb)
        if limit_kb != self.limit_kb:
            run("systemctl", "set-property", "--runtime", "stacks.slice", f"MemoryMax={limit_kb}K")
            self.limit_kb = limit_kb

    def keep(self, stacks: Collection[str]) -> None:
        kb = read_memory()
        # The limit is reached while the node still has the rest.
        is_short = kb["MemAvailable"] < kb["MemTotal"] / 4 + (self.limit_kb and kb["MemTotal"] - self.limit_kb)
        if not is_short and self.marked == "":
            return
        processes = find_processes()
        used_kb, largest = max(((sum(map(own_kb, processes.get(each, []))), each) for each in stacks), default=(0, ""))
        # One part is for all that is no stack.
        self.marked = largest if is_short and used_kb > kb["MemTotal"] / (len(stacks) + 1) else ""
        mark(processes, self.marked)


def read_memory() -> dict[str, int]:
    return {name: int(value) for name, value in re.findall(r"(Mem\w+): +(\d+)", read_text(f"{PROC}/meminfo"))}


def find_processes() -> dict[str, list[str]]:
    """Returns the folders in /proc for each stack. The number in an old file may be that of another process."""
    stacks = {}
    for path in glob.glob(f"{STACKS}/.work-*/*.pid*"):
        with suppress(OSError, ValueError):
            name = os.path.basename(os.path.dirname(path)).removeprefix(".work-").removesuffix(".trial")
            stacks[os.readlink(f"{PROC}/{int(read_text(path))}/ns/pid")] = name
    stacks.pop(os.readlink(f"{PROC}/self/ns/pid"), None)
    found: dict[str, list[str]] = {}
    for folder in glob.glob(f"{PROC}/[0-9]*") if stacks else ():
        with suppress(OSError, KeyError):
            found.setdefault(stacks[os.readlink(f"{folder}/ns/pid")], []).append(folder)
    return found


def own_kb(process: str) -> int:
    """Without files and shared memory, which each worker would count again."""
    return sum(map(int, re.findall(r"^(?:RssAnon|VmSwap):\s+(\d+)", read_text(f"{process}/status"), re.M)))


def mark(processes: Mapping[str, list[str]], chosen: str) -> None:
    for stack, folders in processes.items():
        before, after = ("0", FIRST) if stack == chosen else (FIRST, "0")
        for path in (f"{each}/oom_score_adj" for each in folders):
            if read_text(path).strip() == before:
                with suppress(OSError), open(path, "w") as file:
                    file.write(after)
