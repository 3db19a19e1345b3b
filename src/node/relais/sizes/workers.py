"""Reloads php-fpm, or replaces its workers, so that no request fails."""

import glob
import os
import re
import time
from collections.abc import Callable
from contextlib import suppress
from signal import SIGCONT, SIGQUIT, SIGSTOP

from relais.sizes import php
from relais.sizes.machine import ROOT, read_output
from relais.system.files import read_link, read_or_empty
from relais.system.process import PIPE, Options, start

# It continues the master when its input ends, also if this program is killed.
GUARD = 'read -r _; kill -USR2 "$0"; kill -CONT "$0"'


def reload(version: str) -> None:
    """A master without process_control_timeout kills its workers at a reload.

    So it is paused until they have finished their requests. New requests wait in the queue of its socket.
    """
    master = find_master(f"php{version}-fpm.service")
    if not master or not php.accepts_settings(version):
        return
    sockets = list_sockets(version)
    await_short_requests(sockets)
    with start("sh", "-c", GUARD, str(master), stdin=PIPE, options=Options(is_own_session=True)):
        send(master, SIGSTOP)
        wait_until(lambda: read_state(master) == "T", 1)
        workers = list_workers(master)
        end_workers(sockets, workers)
        wait_until(lambda: all(read_state(each) in ("", "Z") for each in workers), php.FINISH_S)
    # A pool with pm = ondemand has no workers without visitors.
    wait_until(lambda: bool(list_workers(master) - workers), 5 if workers else 1)


def renew_all() -> None:
    """The master starts a new worker for each. A site with a user has its own php-fpm."""
    if (version := php.find_version()) and (master := find_master(f"php{version}-fpm.service")):
        end_workers(list_sockets(version), list_workers(master))
    for path in sorted(glob.glob(f"{ROOT}/etc/site-php/*.conf")):
        pool = re.search(r"/([\w.-]+)\.conf$", path, re.A)
        if pool and (master := find_master(f"site-php-{pool[1]}.service")):
            end_workers({f"/run/site-php/{pool[1]}.sock"}, list_workers(master))


def end_workers(sockets: set[str], workers: set[int]) -> None:
    """After SIGQUIT, a worker closes a connection before the web server has sent all of its request.

    The visitor would get an error. So each gets the signal between two requests.
    """
    left = set(workers)

    def end_idle_ones() -> bool:
        left.difference_update([each for each in sorted(left) if end_if_idle(sockets, each)])
        return not left

    wait_until(end_idle_ones, 2)
    for each in left:
        send(each, SIGQUIT)


def end_if_idle(sockets: set[str], worker: int) -> bool:
    send(worker, SIGSTOP)
    try:
        wait_until(lambda: read_state(worker) in ("", "T", "Z"), 1)
        requests = {f"socket:[{inode}]" for inode in list_requests(sockets)}
        is_idle = requests.isdisjoint(map(read_link, glob.glob(f"/proc/{worker}/fd/*")))
        if is_idle:
            send(worker, SIGQUIT)
    finally:
        send(worker, SIGCONT)
    return is_idle


def await_short_requests(sockets: set[str]) -> None:
    """All visitors would wait for a long request, so the reload waits for a moment without one."""
    for _ in range(60):
        if not (before := list_requests(sockets)):
            return
        time.sleep(1)
        if before.isdisjoint(list_requests(sockets)):
            return


def list_sockets(version: str) -> set[str]:
    return {section.get("listen", "") for section in php.read_settings(version).values()}


def list_requests(sockets: set[str]) -> set[str]:
    """Returns their inodes. proc_net(5): the state 03 is "connected", and the inode 0 is not accepted yet."""
    connections = re.findall(r" 03 +([1-9]\d*) (\S+)$", read_or_empty("/proc/net/unix"), re.M | re.A)
    return {inode for inode, path in connections if path in sockets}


# ---- Processes ----
def find_master(unit: str) -> int:
    """Returns 0 if it does not run."""
    pid = re.match("[1-9][0-9]*", read_output("systemctl", "show", "--property=MainPID", "--value", unit))
    return int(pid[0]) if pid else 0


def list_workers(master: int) -> set[int]:
    pids = (int(name) for name in os.listdir("/proc") if name.isdecimal())
    return {pid for pid in pids if read_stat(pid)[1:2] == [str(master)]}


def read_state(pid: int) -> str:
    """Returns nothing for a process that is gone."""
    return "".join(read_stat(pid)[:1])


def read_stat(pid: int) -> list[str]:
    """Returns the fields after the name: proc_pid_stat(5)."""
    return read_or_empty(f"/proc/{pid}/stat").rpartition(") ")[2].split()


def send(pid: int, number: int) -> None:
    with suppress(OSError):
        os.kill(pid, number)


def wait_until(is_done: Callable[[], bool], limit_s: int) -> None:
    for _ in range(50 * limit_s):
        if is_done():
            return
        time.sleep(0.02)
