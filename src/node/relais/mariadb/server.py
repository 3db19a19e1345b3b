"""
Finds MariaDB in one of these states:
  ready     it takes writes
  refusing  it calls itself healthy, and refuses entries: "why" says the setting, or what it answered
  closed    it answers, and does not let relais log in: nobody knows more, and nothing is done to it
  full      it would take writes, but its disk is full
  copying   it gets a full copy of another node's data
  joining   it starts, or gets what it missed
  waiting   it has no majority, and waits for the others: they may have newer data
  damaged   it can't start with the data that it has
  dropped   it left the group, since it could not write what the others wrote
  silent    it runs, and does not answer
  outside   it runs without the group: somebody took relais's configuration away
  stopped
"""

import json
import os
from contextlib import suppress
from typing import Any, NamedTuple

from relais.mariadb.connection import Connection
from relais.mariadb.data_folder import find_data_folder, folder_of_this_start
from relais.mariadb.machine import clock, first_line, list_command_lines, modified_at, now, read, to_number
from relais.mariadb.places import REFUSED, STATE
from relais.mariadb.unit import is_started_as_member, read_property

# The states of a server that is a part of the majority.
IN_GROUP = ("ready", "full", "refusing")

Json = dict[str, Any]


class Status(NamedTuple):
    state: str
    why: str | None = None
    # The others are known only if the server has answered.
    has_answered: bool = False
    members: int = 0
    history: str = ""
    position: int = -1
    scheduler: str = ""
    # Write sets that it has received, and not yet applied.
    queue: int = 0
    # Galera's own word for the state.
    galera: str = ""

    def to_json(self) -> Json:
        """Scripts know the server's variables as text, also the numbers."""
        names = ("members", "history", "position", "scheduler", "queue", "galera") if self.has_answered else ()
        variables = {name: str(getattr(self, name)) for name in names}
        why = {} if self.why is None else {"why": self.why}
        return {"engine": "mariadb", "state": self.state, **why, **variables}


class Server:
    def __init__(self) -> None:
        self.connection = Connection()
        self.silent_since: float | None = None
        self.is_full = False
        # The threads that were at work at the last look. None if it has not answered.
        self.running: int | None = None

    def look(self) -> Status:
        variables, refusal, is_silent = self.connection.ask()
        self.running = to_number(variables.get("Threads_running")) if variables else None
        if is_silent:
            self.silent_since = self.silent_since or now()
            # A server that starts listens before it answers. Killed for that, a slow one would never get to its end.
            is_starting = now() - self.silent_since < 120 and read_property("ActiveState") == "activating"
            return Status("joining" if is_starting else "silent")
        self.silent_since = None
        if refusal is not None:
            return Status("refusing" if refusal.startswith("1040 ") else "closed", refusal)
        if not variables:
            # It is not started at all, since a copy would delete what can't be kept: see before_start.py.
            why = first_line(REFUSED)
            return Status(judge_without_answer()) if why is None else Status("stopped", why)
        return Status(
            *self.judge(variables),
            has_answered=True,
            members=to_number(variables.get("cluster_size")),
            history=variables.get("cluster_state_uuid", ""),
            position=to_number(variables.get("last_committed", "-1")),
            scheduler=variables.get("event_scheduler", ""),
            queue=to_number(variables.get("local_recv_queue")),
            galera=variables.get("local_state_comment", ""),
        )

    def judge(self, variables: dict[str, str]) -> tuple[str, str | None]:
        is_primary, comment = variables.get("cluster_status") == "Primary", variables.get("local_state_comment", "")
        if variables.get("ready") == "ON" and is_primary:
            if setting := find_refusing_setting(variables):
                return "refusing", setting
            return "ready" if self.has_room() else "full", None
        if not is_started_as_member():
            return "outside", None
        if "Inconsistent" in comment or variables.get("connected") == "OFF":
            return "dropped", None
        # While it gets what it missed, it says non-Primary, too (log_state_change in wsrep_server_service.cc).
        # Galera says which one it is.
        is_joining = is_primary or (comment.startswith(("Join", "Synced", "Donor")) and "failed" not in comment)
        return "joining" if is_joining else "waiting", None

    def has_room(self) -> bool:
        """MariaDB calls itself ready while its disk is full, and refuses every row.

        A little more room is wanted before it is used again.
        """
        free_mb = read_free_mb()
        if free_mb is None:
            return True
        self.is_full = free_mb < (150 if self.is_full else 100)
        return not self.is_full

    def recall(self) -> Json:
        """Returns what the watcher saw last, or looks itself where nobody watches."""
        if clock() - modified_at(STATE) < 15:
            with suppress(ValueError):
                return dict(json.loads(read(STATE)))
        return self.look().to_json()


def format_json(value: Json) -> str:
    """Without spaces: the query of a plan searches it as text."""
    return json.dumps(value, sort_keys=True, separators=(",", ":"), ensure_ascii=False)


def find_refusing_setting(variables: dict[str, str]) -> str | None:
    """Returns the setting by which it refuses entries, while it calls itself healthy."""
    if variables.get("read_only", "OFF").upper() not in ("OFF", "0"):
        return "read_only"
    if variables.get("on", "ON").upper() not in ("ON", "1"):
        return "wsrep_on"
    allowed = variables.get("max_connections")
    if allowed is not None and to_number(variables.get("Threads_connected")) >= to_number(allowed):
        return "max_connections"
    return None


def judge_without_answer() -> str:
    if read_property("ActiveState") not in ("activating", "active", "reloading", "deactivating"):
        return "stopped"
    if has_copy_begun() or any("wsrep_sst_" in line for line in list_command_lines()):
        return "copying"
    # It needs 12 MB to start (ibtmp1), and tries again and again.
    free_mb = read_free_mb()
    return "full" if free_mb is not None and free_mb < 12 else "joining"


def has_copy_begun() -> bool:
    return os.path.isdir(f"{find_data_folder() or ''}/.sst")


def read_free_mb() -> int | None:
    """Rounds up, as df(1) does."""
    try:
        disk = os.statvfs(folder_of_this_start() or "")
    except OSError:
        return None
    return -(-disk.f_bavail * disk.f_frsize // 2**20)
