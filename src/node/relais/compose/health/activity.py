"""Distinguishes containers that hang from containers that work. A restart would destroy that work."""

import glob
import os
import re
import time
from collections.abc import Collection
from contextlib import suppress
from typing import NamedTuple

from relais.clients import podman
from relais.compose.container import Container
from relais.contracts.stack_definition import Account
from relais.system.files import read_text
from relais.system.process import Failed, run

# Timers and garbage collectors of an idle program need less of one processor.
IDLE_SHARE = 0.02


class Process(NamedTuple):
    pid: int
    parent: int
    # A letter for each thread: proc_pid_stat(5).
    states: str
    # With that of its ended children.
    processor_s: float


def processes_of(container: Container) -> list[Process]:
    found, own = [], os.readlink(f"/proc/{container.pid}/ns/pid")
    for folder in glob.glob("/proc/[0-9]*"):
        with suppress(OSError, IndexError):
            if os.readlink(f"{folder}/ns/pid") == own:
                fields = read_stat(folder)
                states = "".join(state for each in glob.glob(f"{folder}/task/*") for state in read_stat(each)[:1])
                seconds = sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")
                found.append(Process(int(os.path.basename(folder)), int(fields[1]), states, seconds))
    return found


def read_stat(folder: str) -> list[str]:
    return read_text(f"{folder}/stat").rpartition(")")[2].split()


def is_frozen(container: Container) -> bool:
    """Whether it is paused, or all its processes behind the init are stopped by a signal."""
    processes = processes_of(container)
    programs = [each for each in processes if each.pid != container.pid] or processes
    if {state for each in programs for state in each.states} - {"Z"} == {"T"}:
        return True
    return podman.run("container", "inspect", "--format={{.State.Status}}", container.title) == "paused"


class Activity:
    """Compares each look with the one before."""

    def __init__(self) -> None:
        self.looked_at, self.processor_s = time.monotonic(), 0.0
        self.answers: set[str] = set()

    def of_processes(self, containers: Collection[Container]) -> str:
        """Returns what they do, or nothing."""
        processes = [each for container in containers for each in processes_of(container)]
        now, total_s = time.monotonic(), sum(each.processor_s for each in processes)
        is_busy = abs(total_s - self.processor_s) > IDLE_SHARE * (now - self.looked_at)
        self.looked_at, self.processor_s = now, total_s
        inside = {each.pid for each in processes}
        # podman exec has its parent outside, as the first process has.
        if sum(each.parent not in inside for each in processes) > len(containers):
            return "a job or a command runs in it"
        # On an overloaded machine, it gets little time, but waits for the processor or the disk.
        return "it is busy" if is_busy or any({"R", "D"} & {*each.states} for each in processes) else ""

    def of_connections(self, containers: Collection[Container]) -> str:
        """A server that has closed a connection after its answer keeps it in TIME-WAIT for a minute."""
        before, self.answers = self.answers, set()
        for each in containers:
            for port in each.facts["ports"]:
                words = ("ss", "-HtnOi", "state", "connected", "sport", "=", f":{port['target']}")
                for line in run("nsenter", f"--target={each.pid}", "--net", *words).splitlines():
                    if sent := re.search(r"^TIME-WAIT|\bbytes_sent:\d+", line):
                        self.answers.add(f"{line.split()[4]} {sent[0]}")
        return "it answers other requests" if self.answers - before else ""


def activity_of_database(account: Account) -> str:
    """A migration locks tables, wherever it was started. The page then waits, and needs no processor."""
    if account["engine"] == "postgresql":
        client = ["postgres", "--", "psql", "-XAtc"]
        query = """SELECT datname FROM pg_stat_activity
            WHERE backend_type = 'client backend' AND state = 'active' AND xact_start < now() - interval '1 s'"""
    else:
        client = ["mysql", "--", "mariadb", "--no-defaults", "--user=mysql", "-NBre"]
        query = "SELECT db FROM information_schema.processlist WHERE command <> 'Sleep' AND time >= 1"
    try:
        busy = run("runuser", "-u", *client, query, limit_s=10).splitlines()
    except Failed:
        return "its database does not answer"
    return "a long statement runs in its database" if account["database"] in busy else ""
