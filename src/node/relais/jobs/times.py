"""The next time of a job counts from its last run, or from when its timer was written.

So a run that was missed is made up for once.
"""

import os
import re

from relais.contracts.jobs import Job
from relais.jobs.machine import ask, changed_at
from relais.jobs.record import Run, now, to_number
from relais.jobs.service import Service
from relais.system import paths
from relais.system.files import read_or_empty

UNITS = "/etc/systemd/system"


def should_run(service: Service, job: Job, run: Run | None) -> bool:
    if run is not None and run.state == "cut" and job["repeats"]:
        return True
    return 0 < find_next_time(service, job, run) <= now()


def find_next_time(service: Service, job: Job, run: Run | None) -> int:
    """Returns 0 for never. The run is its last one."""
    written = changed_at(f"{UNITS}/relais-job-{service.name}:{job['name']}.timer")
    written = now() if written is None else written
    base = written if run is None else max(run.begun, written)
    # The clock was set back. A run that comes again within half the time between two runs has been done. Otherwise
    # the clock was wrong before, and a job would wait until the clock gets there.
    if base > now():
        times = list_times(job["calendar"], now(), 2)
        if len(times) < 2 or base - now() >= (times[1] - times[0]) / 2:
            base = wrong_since(service, job, base, run)
    found = recall(service, "next", job, f"{base}/{written}")
    if not found:
        found = next(iter(list_times(job["calendar"], base, 1)), 0)
        remember(service, "next", job, f"{base}/{written}", found)
    return found


def wrong_since(service: Service, job: Job, future: int, run: Run | None) -> int:
    """Returns when a time in the future was first found, or the last run since. From now, it would never run."""
    since = recall(service, "ahead", job, str(future))
    if since is None or since > now():
        since = now()
        remember(service, "ahead", job, str(future), since)
    return run.begun if run is not None and since < run.begun <= now() else since


def recall(service: Service, kind: str, job: Job, key: str) -> int | None:
    known, _, value = read_or_empty(service.mark(kind, job["name"])).partition(" ")
    return to_number(value) if known == key else None


def remember(service: Service, kind: str, job: Job, key: str, value: int) -> None:
    if os.path.isdir(paths.JOBS) and os.geteuid() == 0:
        service.write_mark(kind, job["name"], text=f"{key} {value}")


def list_times(calendar: str, base: int, count: int) -> list[int]:
    """Returns the next times after the base, by systemd itself: it knows time zones and summer time."""
    from datetime import datetime

    words = ("calendar", f"--iterations={count}", f"--base-time=@{base}", calendar)
    line = r"(?m)^ *(Next elapse|Iter.*?|\(in UTC\)): \S+ (\d{4}-\d\d-\d\d \d\d:\d\d:\d\d) "
    times: list[int] = []
    for label, moment in re.findall(line, ask("systemd-analyze", *words, stderr=None)):
        # This line follows each local time, unless the zone is the same as UTC all year, as in Dakar.
        if label == "(in UTC)":
            del times[-1:]
        times.append(int(datetime.fromisoformat(f"{moment}+00:00").timestamp()))
    return times
