"""The record of a service's jobs: one line, which is an attribute of Pacemaker, and on the disk of each node.

    TURN SEQ JOB:BEGUN:NODE:STATE:ENDED:BEFORE …

TURN    grows whenever the jobs begin to run on a node. A node with a lower one has lost the service, and may not
        know it yet
SEQ     counts the changes
BEGUN   when the job last began, in seconds since 1970, and on which NODE
STATE   running; ok; cut, if a failure or a move ended it; otherwise how it failed: the exit status, or the name of
        a signal
BEFORE  the state of the run before this one
"""

import time
from collections.abc import Mapping
from typing import NamedTuple

# It has a file for each service.
RECORDS = "/var/lib/relais/jobs"


# No dataclasses here: their import costs a third of a start, and the agent starts every ten seconds.
class Run(NamedTuple):
    begun: int
    node: str
    state: str
    ended: int
    before: str


class Record(NamedTuple):
    turn: int
    seq: int
    runs: Mapping[str, Run]

    @property
    def text(self) -> str:
        runs = (":".join(map(str, (job, *run))) for job, run in sorted(self.runs.items()))
        return " ".join((str(self.turn), str(self.seq), *runs))

    def is_newer(self, other: "Record") -> bool:
        return (self.turn, self.seq) > (other.turn, other.seq)

    def with_run(self, job: str, run: Run | None) -> "Record":
        others = {name: each for name, each in self.runs.items() if name != job}
        return self._replace(runs=others if run is None else {**others, job: run})


def parse_record(text: str) -> Record:
    """What is missing or damaged counts as 0 or as empty, so that the jobs go on."""
    words, runs = text.split(), {}
    for word in words[2:]:
        job, begun, node, state, ended, before = (word.split(":") + [""] * 5)[:6]
        runs[job] = Run(to_number(begun), node, state, to_number(ended), before)
    turn, seq = [*words, "", ""][:2]
    return Record(to_number(turn), to_number(seq), runs)


def merge(*records: Record) -> Record:
    """Returns the newest record, with later runs from the others.

    A node that went back to a snapshot may have served alone: then each record has runs that the other one lacks.
    """
    newest, *older = sorted(records, key=lambda each: (each.turn, each.seq), reverse=True)
    runs = dict(newest.runs)
    # Within a turn, the newest one is right: it may have withdrawn a run.
    for record in (each for each in older if each.turn != newest.turn):
        for job, run in record.runs.items():
            # A run in the future is from a wrong clock, and would hide all real ones.
            if run.begun <= now() + 60 and (job not in runs or run.begun > runs[job].begun):
                runs[job] = run
    return newest._replace(runs=runs)


def to_number(text: str) -> int:
    try:
        return int(text)
    except ValueError:
        return 0


def now() -> int:
    return int(time.time())
