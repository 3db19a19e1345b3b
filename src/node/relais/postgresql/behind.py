"""Keeps visitors from old rows. While the mark exists, this node's sites with data answer 503."""

import contextlib
import os
from collections.abc import Callable

from relais.clients.postgresql import Session
from relais.system.files import remove, touch
from relais.system.paths import BEHIND

# database.sh has the same name and the same question.
MARK = f"{BEHIND}/postgresql"
REPLAYED = "SELECT 1 WHERE pg_last_wal_replay_lsn() >= pg_last_wal_receive_lsn()"


def mark_behind() -> None:
    os.makedirs(os.path.dirname(MARK), 0o755, exist_ok=True)
    touch(MARK)


def update_mark(state: str, is_standby: bool, is_complete: Callable[[], bool]) -> None:
    """
    `state` is that of `look` in state.py. `is_complete` asks the arbiter whether this node has every acknowledged
    write. The states of a server that starts, stops or is being promoted say nothing new.
    """
    is_marked = os.path.exists(MARK)
    if state in ("ready", "full") or (state == "standby" and is_marked and has_replayed()):
        remove(MARK)
    elif is_standby and not is_marked and state in ("behind", "copying", "waiting"):
        with contextlib.suppress(OSError, ValueError):
            if is_complete():
                return
        mark_behind()


def has_replayed() -> bool:
    """Whether queries see all that the server has received."""
    try:
        with contextlib.closing(Session()) as session:
            return bool(session.ask(REPLAYED))
    except OSError:
        return False
