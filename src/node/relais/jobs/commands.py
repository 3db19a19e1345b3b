"""The commands for the units of the jobs, and for Pacemaker. All come through the agent ocf:relais:jobs.

begin SERVICE JOB   before a run: succeeds only where the job has to run
end SERVICE JOB     after a run: notes its result
show                for `relais status`
follow              runs all the time: writes the record of the node with the jobs to the disk of this one
catch-up SERVICE    starts what should have begun
rest ADDRESS        before a database leaves: lets the runs at that address end
start, stop, monitor   of Pacemaker, for the service $OCF_RESKEY_service
"""

import os
import re
import sys
from contextlib import suppress

from relais.jobs import runs, turns
from relais.jobs.machine import uptime_s
from relais.jobs.record import Run
from relais.jobs.service import Service, list_services, read_settings
from relais.jobs.times import find_next_time
from relais.system import paths
from relais.system.output import report

OCF_ERR_UNIMPLEMENTED, OCF_NOT_RUNNING = 3, 7
# With it, systemd skips the run, and does not count it as failed: ExecCondition= in systemd.service(5).
SKIP = 1
NEVER = Run(0, "-", "never", 0, "ok")


def main() -> None:
    action, *words = sys.argv[1:] or [""]
    name = words[0] if words else os.environ.get("OCF_RESKEY_service", "")  # noqa: SIM112
    if os.geteuid() == 0:
        with suppress(OSError):
            os.mkdir(paths.JOBS)
    try:
        if action in ("begin", "end", "start", "stop", "monitor", "catch-up"):
            if not re.fullmatch(r"[\w-]+", name, re.ASCII):
                sys.exit("It is not clear which service is meant.")
            sys.exit(run_for_service(action, Service(name, read_settings()), "".join(words[1:2])))
        sys.exit(run_for_node(action, name))
    except OSError as error:
        sys.exit(str(error))


def run_for_service(action: str, service: Service, job: str) -> int:
    match action:
        case "begin":
            return 0 if runs.begin(service, job) else SKIP
        case "end":
            runs.end(service, job)
        case "start":
            turns.take(service)
        case "monitor":
            is_probe = os.environ.get("OCF_RESKEY_CRM_meta_interval", "") in ("", "0")  # noqa: SIM112
            return 0 if turns.monitor(service, is_probe=is_probe) else OCF_NOT_RUNNING
        case "catch-up":
            turns.catch_up(service)
        case "stop":
            from relais.jobs.before_move import release

            release(service)
    return 0


def run_for_node(action: str, address: str) -> int:
    match action:
        case "show":
            show()
        case "follow":
            from relais.jobs.follow import follow

            follow()
        case "rest":
            from relais.jobs.before_move import pause

            if service := next((each for each in list_services() if each.address == address), None):
                pause(service)
        case _:
            return OCF_ERR_UNIMPLEMENTED
    return 0


def show() -> None:
    """Prints what this node knows: SERVICE JOB TURN SEQ BEGUN NODE STATE ENDED BEFORE NEXT."""
    until = uptime_s() + 2
    for service in list_services():
        for name, job in service.jobs.items():
            record = service.read_record()
            run = record.runs.get(name)
            # Each time that is not known yet costs a program. On a busy machine, the answer counts more.
            next_time = find_next_time(service, job, run) if uptime_s() < until else 0
            report(" ".join(map(str, (service.name, name, record.turn, record.seq, *(run or NEVER), next_time))))
