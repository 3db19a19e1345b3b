"""Tells systemd when each job last began, after the cluster has ended.

    last_runs ROOT SERVICE:JOB…   ROOT is '' but in tests

The timers of the plain server then make up for a run whose time comes before they start: Persistent= in
systemd.timer(5).
"""

import glob
import os
import sys
import time

from relais.jobs.machine import changed_at, discard
from relais.jobs.record import RECORDS, parse_record
from relais.system.files import read_or_empty, write_file
from relais.system.paths import JOBS


def main() -> None:
    root, *jobs = sys.argv[1:]
    # No run begins any more. One that runs gets as long as at a move.
    for turn in glob.glob(f"{root}{JOBS}/*.turn"):
        discard(turn)
    for _ in range(60):
        if not glob.glob(f"{root}{JOBS}/*.runs"):
            break
        time.sleep(0.5)
    try:
        stamp_timers(root, jobs)
    except OSError as error:
        sys.exit(str(error))


def stamp_timers(root: str, jobs: list[str]) -> None:
    stamps = f"{root}/var/lib/systemd/timers"
    os.makedirs(stamps, exist_ok=True)
    for name in jobs:
        written = changed_at(f"{root}/etc/systemd/system/relais-job-{name}.timer")
        # Without that file, the new timer has taken over, and its stamp is newer than the record.
        if written is None:
            continue
        service, _, job = name.partition(":")
        run = parse_record(read_or_empty(f"{root}{RECORDS}/{service}")).runs.get(job)
        last = written if run is None else max(run.begun, written)
        stamp = f"{stamps}/stamp-site-job-{name}.timer"
        write_file(stamp, "")
        os.utime(stamp, (last, last))
