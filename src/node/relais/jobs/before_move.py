"""Lets the runs end before the address or the database leaves this node."""

import glob
import os
import re
import time

from relais.jobs.machine import ask, call, discard, uptime_s
from relais.jobs.service import Service
from relais.system.addresses import find_present
from relais.system.output import report
from relais.system.paths import PROGRAMS

DEPENDENT_WORK = f"{PROGRAMS}/dependent-work"
# A planned move waits so long for a job that runs, while visitors are served.
PATIENCE_S = 30


def release(service: Service) -> None:
    """The address leaves this node after this. A job may end first, but visitors must not wait for it."""
    discard(service.mark("turn"))
    discard(service.mark("waits"))
    await_runs(service, grace_s=20)
    # A node that was frozen may have overwritten the copies with its older record.
    service.update_others(is_for_all=True)


def pause(service: Service) -> None:
    """The jobs stay on this node, because the move may still be refused."""
    for job in list_running(service):
        report(f"waits for the job {job}, for {PATIENCE_S} s at most")
    await_runs(service, grace_s=5)


def list_running(service: Service) -> list[str]:
    return [mark.rpartition(":")[2].removesuffix(".runs") for mark in sorted(glob.glob(service.mark("runs", "*")))]


def await_runs(service: Service, grace_s: int) -> None:
    """The grace is the time between SIGTERM and SIGKILL."""
    began = uptime_s()
    while jobs := list_running(service):
        # The move was interrupted.
        if service.read_turn() and not service.is_paused():
            return
        # After a failure, and on a node without quorum, the address has to leave at once.
        waiting_s, ending_s = (PATIENCE_S, grace_s) if is_served(service) else (0, 2)
        if uptime_s() >= began + waiting_s:
            end_runs(service, jobs, ending_s)
            return
        for job in jobs:
            # Its unit may have been lost without a result.
            if not service.is_active(job):
                discard(service.mark("runs", job))
        time.sleep(0.5)


def end_runs(service: Service, jobs: list[str], limit_s: int) -> None:
    """Without systemd's order: at a shutdown the units would wait for Pacemaker, which waits for this agent."""
    units = [service.unit_of(job) for job in jobs]
    service.write_mark("leaving")
    if not call("timeout", str(limit_s), "systemctl", "--quiet", "stop", "--job-mode=ignore-dependencies", *units):
        call("timeout", "10", "systemctl", "kill", "--signal=KILL", *units)
    discard(service.mark("leaving"))


def is_served(service: Service) -> bool:
    """Whether visitors get their pages from this node."""
    if service.address is None or not ask("timeout", "2", "crm_node", "--quorum").startswith("1"):
        return False
    try:
        if not find_present([service.address]):
            return False
    except OSError:
        return False
    if os.access(DEPENDENT_WORK, os.X_OK) and call(DEPENDENT_WORK, "is-lost", service.address):
        return False
    ready = service.ready_attribute
    return not ready or bool(re.search(r'value="(?:1|leaving)"', ask("attrd_updater", "--query", "--name", ready)))
