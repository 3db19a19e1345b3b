"""Writes notes for the freshness check, the program `due`, which sends an alert when one is too old."""

import os
import time

from relais.contracts.offsite import RestoreTest
from relais.offsite.programs import succeeds_soon
from relais.offsite.state import PROGRAMS, read_state
from relais.offsite.times import has_passed
from relais.offsite.turns import TURN, is_sending

UNIT = "relais-offsite.service"
# For how many seconds a trouble may last that does not stop the sending.
PATIENCE_S = {
    "sqlite": 600,
    "fill": 600,
    "volume": 600,
    "base": 3600,
    "clean": 86400,
    **dict.fromkeys(("room", "clock", "emptied", "filter"), 0),
}


def report_freshness(reported_at: float | None) -> float | None:
    """Once a minute. Returns when it last did."""
    if not has_passed(60, reported_at) or not os.path.exists(f"{PROGRAMS}/due"):
        return reported_at
    state = read_state()
    ages = [(job.split("-")[0], time.time() - each["since"]) for job, each in state.get("troubles", {}).items()]

    def lasts(*jobs: str) -> bool:
        return any(job in jobs and age >= PATIENCE_S[job] for job, age in ages)

    notes = {
        "send": (is_sending() or bool(TURN.others), "The off-site backup"),
        "test": ("test" not in state or not has_failed(state["test"]), "A successful test of the off-site backup"),
        "room": (not lasts("room", "clean"), "Making room in the store of the backups"),
        "clock": (not lasts("clock"), "Setting the clock, which dates the backups,"),
        "whole": (not lasts("sqlite", "base", "fill", "emptied", "filter", "volume"), "A part of the off-site backup"),
    }
    words: list[str] = []
    for name, (is_good, what) in notes.items():
        # The first backup may take hours.
        start = [f"{UNIT}:{name}", "180"] if is_good else ["begin", f"{UNIT}:{name}", "14400"]
        words += [*start, what, "See why: relais status"]
    succeeds_soon(f"{PROGRAMS}/due", "several", *words)
    return time.monotonic()


def has_failed(test: RestoreTest) -> bool:
    return bool(test.get("why") or test.get("missing"))
