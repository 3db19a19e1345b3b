"""The settings, and the state that `relais status` reads."""

import os
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from relais.contracts.offsite import Settings, State
from relais.offsite.disk import read_record, write_record
from relais.system import paths
from relais.system.locks import locked
from relais.system.output import log

ROOT = os.environ.get("RELAIS_ROOT", "")
ETC = f"{ROOT}/etc/relais/offsite"
HOME = f"{ROOT}/var/lib/relais-offsite"
PROGRAMS = ROOT + paths.PROGRAMS
STATE = f"{HOME}/state.json"
# Empty on a machine that is being restored.
SETTINGS: Settings = read_record(f"{ETC}/settings.json", {})


@contextmanager
def alone(job: str) -> Iterator[None]:
    """Waits until no other thread or process does this job."""
    os.makedirs(HOME, 0o700, exist_ok=True)
    with locked(f"{HOME}/{job}.lock"):
        yield


def read_state() -> State:
    state: State = read_record(STATE, {})
    return state


def recall(key: str, missing: Any = None) -> Any:
    """For keys that only this program reads, or that have the name of an engine."""
    return read_record(STATE, {}).get(key, missing)


@contextmanager
def changed_state() -> Iterator[dict[str, Any]]:
    with alone("state"):
        state = read_record(STATE, {})
        yield state
        if state != read_state():
            write_record(STATE, state)


def note(**values: object) -> None:
    with changed_state() as state:
        state.update(values)


def note_trouble(job: str, why: str | None) -> None:
    """None: it is over."""
    with changed_state() as state:
        troubles = state.setdefault("troubles", {})
        before = troubles.pop(job, {})
        if why is not None:
            troubles[job] = {"since": before.get("since", int(time.time())), "why": why}
    if why != before.get("why"):
        log(f"{job}: {why or 'works again'}")
