"""Looks for reasons why visitors get errors from a PostgreSQL that runs. It only reports: nothing moves or restarts."""

import re
import time
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from typing import Any, NoReturn, cast

from relais.clients.postgresql import Refused, Session
from relais.clients.slow_statements import SLOW_S, SlowStatements
from relais.contracts.look_back import Statement
from relais.postgresql.watch.locks import PATIENCE_S, find_locks
from relais.system.process import succeeds

EVERY_S = 2
# A kill is over at once. The admin should still find it.
SHOW_KILL_S = 600
TOO_MANY_CONNECTIONS, INVALID_BYTES = "53300", "22021"
# `relais why` reads these: see src/work/journal-readers.ts.
NOTES = {
    "connections": "PostgreSQL has no free connection",
    "killedForMemory": "PostgreSQL was killed, because memory ran out",
    "locks": "PostgreSQL has statements that wait for a lock",
}

IS_SLOW = f"backend_type = 'client backend' AND state = 'active' AND query_start < now() - interval '{SLOW_S} s'"

OVERVIEW = f"""
SELECT count(*) FILTER (WHERE backend_type = 'client backend') AS used,
  current_setting('max_connections')::int AS allowed,
  current_setting('superuser_reserved_connections')::int
    + coalesce(current_setting('reserved_connections', true), '0')::int AS reserved,
  bool_or(wait_event_type = 'Lock' AND state_change < now() - interval '{PATIENCE_S} s') AS has_queue,
  bool_or({IS_SLOW}) AS has_slow
FROM pg_stat_activity
"""

STATEMENTS = f"""
SELECT coalesce(datname, '') AS database, query AS text, extract(epoch FROM now() - query_start)::int AS seconds,
  wait_event_type IS NOT DISTINCT FROM 'Lock' AS "waitsForLock"
FROM pg_stat_activity WHERE {IS_SLOW} ORDER BY query_start LIMIT 100
"""

USERS = """
SELECT usename AS account, datname AS database, coalesce(host(client_addr), '') AS "from", count(*) AS count,
  count(*) FILTER (WHERE state = 'idle') AS idle,
  (array_agg(pid ORDER BY state <> 'idle', state_change))[1:10] AS oldest
FROM pg_stat_activity
WHERE backend_type = 'client backend' AND usename IS NOT NULL AND datname IS NOT NULL
  AND pid <> pg_backend_pid() AND application_name NOT LIKE 'Patroni%'
GROUP BY 1, 2, 3 ORDER BY 4 DESC, 1, 2, 3 LIMIT 3
"""


def count_memory_kills() -> int:
    """Processes that the kernel has killed for memory since the boot, also at the limit of a unit: proc_vmstat(5)."""
    with open("/proc/vmstat") as file:
        found = re.search(r"^oom_kill (\d+)$", file.read(), re.M)
    return int(found[1]) if found else 0


def is_hang_up(error: OSError) -> bool:
    """The class 57P of SQLSTATE has admin_shutdown and crash_shutdown. A timeout is none."""
    return isinstance(error, ConnectionError) or (isinstance(error, Refused) and error.code.startswith("57P"))


class Causes:
    def __init__(self, on_hang_up: Callable[[], None]) -> None:
        """`on_hang_up` is called when the server has ended this connection, as it ends all at a stop or a crash."""
        self.on_hang_up = on_hang_up
        # A part of the node's report: see src/contracts/postgresql.ts.
        self.found: dict[str, Any] = {}
        self.session: Session | None = None
        self.was_full: deque[bool] = deque(maxlen=5)
        # The kernel counts a moment before the server notices, so the look before the last one counts, too.
        self.kills = deque([count_memory_kills()], maxlen=3)
        self.killed: tuple[float, int] | None = None
        self.slow = SlowStatements("postgresql")

    def keep_looking(self, on_change: Callable[[], None]) -> NoReturn:
        while True:
            before = self.found.keys()
            self.look()
            for cause in sorted(self.found.keys() - before):
                succeeds("logger", "-t", "relais", NOTES[cause])
            if self.found.keys() != before:
                on_change()
            time.sleep(EVERY_S / 2 if "locks" in self.found or "connections" in self.found else EVERY_S)

    def look(self) -> None:
        self.slow.end_minute()
        try:
            found = self.ask_server()
        except OSError as error:
            if self.session is not None and is_hang_up(error):
                self.on_hang_up()
            self.lose_session()
            is_full = isinstance(error, Refused) and error.code == TOO_MANY_CONNECTIONS
            found = {"connections": {"users": []}} if is_full else {}
        self.kills.append(count_memory_kills())
        self.was_full.append("connections" in found)
        # A peak that lasts for a moment is no finding.
        if sum(self.was_full) < 3:
            found.pop("connections", None)
        if self.killed and time.monotonic() - self.killed[0] < SHOW_KILL_S:
            found["killedForMemory"] = self.killed[1]
        self.found = found

    def ask_server(self) -> dict[str, Any]:
        session = self.session = self.session or Session()
        [now] = session.ask(OVERVIEW)
        found: dict[str, Any] = {}
        if now["used"] >= now["allowed"] - now["reserved"]:
            is_closed = now["used"] >= now["allowed"]
            found["connections"] = {"allowed": now["allowed"], "refusesAdmin": is_closed, "users": session.ask(USERS)}
        if now["has_queue"] and (locks := find_locks(session)):
            found["locks"] = locks
        self.slow.note(found.get("locks", []), self.ask_slow(session) if now["has_slow"] else [])
        return found

    def ask_slow(self, session: Session) -> list[Statement]:
        """A statement of a database with another encoding may be no UTF-8. That must not cost the other findings."""
        try:
            return cast(list[Statement], session.ask(STATEMENTS))
        except Refused as error:
            if error.code != INVALID_BYTES:
                raise
            return []

    def lose_session(self) -> None:
        """PostgreSQL ends all connections when one of its processes is killed."""
        if self.session is None:
            return
        with suppress(OSError):
            self.session.close()
        self.session = None
        if count_memory_kills() > self.kills[0]:
            self.killed = (time.monotonic(), int(time.time()))
