"""Made by relais: when memory runs out, the kernel kills in the stack that has taken too much. For isolation.py.

By itself it kills the largest process, so many small workers of one stack would cost another one its server. No limit
is set: nothing is killed while the node has memory.
"""

import glob
import os
import re
from collections.abc import Collection, Mapping
from contextlib import suppress

from relais_stacks.running import read_text

PROC, RUN = "/proc", "/run/relais-stacks"
# proc_pid_oom_score_adj(5). Any value but this one and 0 is from compose.yaml, and stays.
FIRST = "999"


class Memory:
    def __init__(self) -> None:
        # None until the marks of an earlier process are gone.
        self.marked: str | None = None

    def keep(self, stacks: Collection[str]) -> None:
        kb = {name: int(value) for name, value in re.findall(r"(Mem\w+): +(\d+)", read_text(f"{PROC}/meminfo"))}
        is_short = kb["MemAvailable"] < kb["MemTotal"] / 4
        if not is_short and self.marked == "":
            return
        processes = find_processes()
        used_kb, largest = max(((sum(map(own_kb, processes.get(each, []))), each) for each in stacks), default=(0, ""))
        # One part is for all that is no stack.
        self.marked = largest if is_short and used_kb > kb["MemTotal"] / (len(stacks) + 1) else ""
        mark(processes, self.marked)


def find_processes() -> dict[str, list[str]]:
    """Returns the folders in /proc for each stack. The number in an old file may be that of another process."""
    stacks = {}
    for path in glob.glob(f"{RUN}/.work-*/*.pid*"):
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
