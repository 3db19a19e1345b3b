"""The program of the jobs on a node whose files are in $FOLDER/$NODE, at the time $NOW: jobs-program.long.test.ts.

$COUNTS has the numbers of Corosync's messages that `follow` gets, one in each round.
"""

import os
import time
from types import SimpleNamespace

from relais.jobs import commands, follow, machine, runs, service, times, turns
from relais.system import paths

folder, node = os.environ["FOLDER"], os.environ["NODE"]
counts = [int(each) for each in os.environ.get("COUNTS", "0").split()]

paths.JOBS, paths.BEHIND = f"{folder}/{node}/run", f"{folder}/{node}/relais-behind"
paths.WORK_PAUSED = f"{folder}/work-rests"
service.SETTINGS, service.RECORDS = f"{folder}/jobs.json", f"{folder}/{node}/disk"
times.UNITS, machine.RINGS, runs.NOTIFY = folder, f"{folder}/ringid_*", f"{folder}/notify"
runs.ANSWER_S = 2
os.uname = lambda: SimpleNamespace(nodename=node)
time.time = lambda: float(os.environ["NOW"])
time.sleep = lambda _: None
turns.start_catch_up = follow.count_messages = lambda _: None
follow.await_count = lambda _: counts.pop(0)
follow.Inputs = lambda: SimpleNamespace(has_changed=lambda: not counts)

commands.main()
