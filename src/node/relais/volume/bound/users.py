"""A program that runs on both nodes would go on with the files that it has open. So it stops while the mount changes.

The file `stopped` has the units to start again, and the former state of each health check that waits for them.
"""

import glob
import json
import os
import re
import signal
import time
from collections.abc import Collection
from contextlib import suppress
from typing import TypedDict

from relais.system.files import read_json, read_text, remove, write_file
from relais.system.output import log
from relais.system.paths import server_state
from relais.system.process import run, succeeds
from relais.system.waiting import wait_until
from relais.volume.bound.mounts import list_mounts
from relais.volume.places import Volume

# Their main process replaces the others, or has only started them. They also serve other addresses.
SUPERVISORS = re.compile(r"(nginx|apache2|php.*-fpm|site-php-.*|cron|ssh)\.service")
SERVICE = re.compile(r"^0::/(?!user\.slice)(?:[^/\n]+\.slice/)+([^/\n]+\.service)", re.M)
STOP_S = 35


class Stopped(TypedDict):
    units: list[str]
    states: dict[str, str]


def find_users(paths: Collection[str]) -> list[int]:
    """Also those with a mount of their own there, as for ReadWritePaths=. That would hide the new one."""
    tops, root = tuple(f"{os.path.realpath(path)}/" for path in paths), os.stat("/")

    def count_mounts(process: str) -> int:
        mounts = list_mounts(process)
        return sum(f"{each[4]}/".startswith(tops) and "/inaccessible/" not in each[3] for each in mounts)

    counts = {os.readlink("/proc/self/ns/mnt"): (usual := count_mounts("self"))}

    def is_user(process: str) -> bool:
        # A container has other files under the same names.
        if not os.path.samestat(os.stat(f"/proc/{process}/root"), root):
            return False
        if (namespace := os.readlink(f"/proc/{process}/ns/mnt")) not in counts:
            counts[namespace] = count_mounts(process)
        if counts[namespace] > usual:
            return True
        for name in ("cwd", *(f"fd/{each}" for each in os.listdir(f"/proc/{process}/fd"))):
            with suppress(FileNotFoundError):
                if f"{os.readlink(f'/proc/{process}/{name}')}/".startswith(tops):
                    return True
        maps = read_text(f"/proc/{process}/maps")
        return any(f" {top}" in maps for top in tops)

    found = []
    for process in filter(str.isdigit, os.listdir("/proc")) if paths else ():
        with suppress(OSError):
            if int(process) != os.getpid() and is_user(process):
                found.append(int(process))
    return found


def unit_of(pid: int) -> str:
    found = SERVICE.search(read_text(f"/proc/{pid}/cgroup"))
    return found[1] if found else ""


def is_login(pid: int) -> bool:
    return unit_of(pid) in ("", "ssh.service")


def end_users(volume: Volume, paths: Collection[str], *, spares_logins: bool) -> None:
    """A request gets a moment to end. A program is stopped, and any other process is killed."""
    found = find_users(paths)
    for pid in found:
        if (unit := unit_of(pid)) and (not SUPERVISORS.fullmatch(unit) or show(unit, "MainPID") == str(pid)):
            stop(volume, unit)
    until = time.monotonic() + 1
    while (found := [pid for pid in found if not (spares_logins and is_login(pid))]) and time.monotonic() < until:
        time.sleep(0.03)
        found = find_users(paths)
    for pid in found:
        log(f"{read_text(f'/proc/{pid}/comm').strip()} still used {' or '.join(paths)}, and is killed.")
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)


def show(unit: str, name: str) -> str:
    return run("systemctl", "show", "--value", f"--property={name}", unit, limit_s=10).strip()


def stop(volume: Volume, unit: str) -> None:
    """A job is not started again. Of relais's own units, only the daemons are enabled."""
    stopped, is_job = pause_checks(volume), unit.startswith("relais-") and show(unit, "UnitFileState") != "enabled"
    if unit not in stopped["units"] and show(unit, "SubState") == "running" and not is_job:
        stopped["units"].append(unit)
        write_file(f"{volume.run}/stopped", json.dumps(stopped), is_durable=False)
        log(f"{unit} has files of the volume {volume.name} open, and is restarted.")
    words = ("systemctl", "stop", "--job-mode=ignore-dependencies", unit)
    if not succeeds(*words, limit_s=STOP_S):
        succeeds("systemctl", "kill", "--signal=KILL", unit, limit_s=10)
        succeeds(*words, limit_s=10)


def pause_checks(volume: Volume) -> Stopped:
    """For two minutes at most, no error moves the address, and Pacemaker restarts nothing: websites/health/."""
    stopped: Stopped = read_json(f"{volume.run}/stopped", {"units": [], "states": {}})
    for path in glob.glob(server_state("*-ready")):
        if (state := read_text(path)) != "updating\n" and not path.startswith(server_state("compose-")):
            stopped["states"][path] = state
    write_file(f"{volume.run}/stopped", json.dumps(stopped), is_durable=False)
    for path in stopped["states"]:
        write_file(path, "updating\n", mode=0o644, is_durable=False)
    return stopped


def start_stopped(volume: Volume, limit_s: float) -> None:
    """Returns when the servers that were healthy are so again, or after that time."""
    if not (stopped := read_json(f"{volume.run}/stopped")):
        return
    # systemd refuses it at a shutdown.
    is_started = not stopped["units"] or succeeds("systemctl", "start", *stopped["units"], limit_s=limit_s)
    since = int(time.clock_gettime(time.CLOCK_BOOTTIME)) + 1 if stopped["units"] else 0

    def is_healthy(path: str) -> bool:
        at, result, *_ = (*read_text(f"{path}.seen").split(), "", "")
        return result == "" or (result == "well" and int(at) >= since)

    awaited = [path for path, state in stopped["states"].items() if state == "well\n" and is_started]
    wait_until(lambda: all(map(is_healthy, awaited)), limit_s, 0.05)
    for path, state in stopped["states"].items():
        if read_text(path) == "updating\n":
            write_file(path, state, mode=0o644, is_durable=False)
    remove(f"{volume.run}/stopped")
