"""Finds the connections for whose locks others wait."""

from collections.abc import Iterable
from contextlib import closing, suppress
from typing import NamedTuple

from relais.clients.postgresql import Session
from relais.contracts.postgresql import Lock

PATIENCE_S = 10
MAX_HOLDERS = 3

# Programs wait for advisory locks on purpose, and CREATE INDEX CONCURRENTLY waits for a virtualxid without harm.
# A statement that waits for a row has a lock of the type `tuple`, which names the table.
# PostgreSQL 13 has no column `waitstart`.
CONNECTIONS = """
WITH locks AS (SELECT * FROM pg_locks WHERE NOT granted OR locktype = 'tuple')
SELECT pid, coalesce(usename, '') AS account, coalesce(datname, '') AS database, application_name AS program,
  coalesce(state, '') AS state, coalesce(wait_event, '') AS event,
  coalesce(extract(epoch FROM now() - xact_start), 0)::int AS age_s,
  CASE WHEN wanted.locktype NOT IN ('advisory', 'virtualxid')
    THEN extract(epoch FROM now() - coalesce((to_json(wanted) ->> 'waitstart')::timestamptz, state_change))::int
    ELSE 0 END AS waited_s,
  CASE WHEN wanted.mode IS NULL THEN '{}' ELSE pg_blocking_pids(pid) END AS blockers,
  coalesce(wanted.locktype IN ('tuple', 'transactionid')
    OR wanted.mode IN ('AccessShareLock', 'RowShareLock', 'RowExclusiveLock'), false) AS wants_rows,
  coalesce(wanted.relation, (SELECT min(relation) FROM locks WHERE locks.pid = activity.pid), 0)::bigint AS relation
FROM pg_stat_activity AS activity LEFT JOIN (SELECT * FROM locks WHERE NOT granted) AS wanted USING (pid)
"""

# `relais` is in pg_service.conf. Backups are made with the other two.
OWN_PROGRAMS = ("relais", "pg_dump", "pg_dumpall")


class Connection(NamedTuple):
    pid: int
    account: str
    database: str
    program: str
    state: str
    event: str
    # The age of its transaction.
    age_s: int
    waited_s: int
    blockers: list[int]
    # It waits to read or write rows, and not to change a table.
    wants_rows: bool
    relation: int

    def is_own(self) -> bool:
        return self.account == "postgres" and self.program in OWN_PROGRAMS


def find_locks(session: Session) -> list[Lock]:
    """Returns `locks` of the report. Raises OSError."""
    connections = [Connection(**row) for row in session.ask(CONNECTIONS)]
    return [describe(holder, waiting) for holder, waiting in find_holders(connections)[:MAX_HOLDERS]]


def find_holders(connections: Iterable[Connection]) -> list[tuple[Connection, list[Connection]]]:
    """Returns those at the head of a queue, with all that wait behind each; the longest queue is first."""
    by_pid = {each.pid: each for each in connections}
    queues: dict[int, list[Connection]] = {}
    for each in by_pid.values():
        if each.waited_s > 0 and not each.is_own():
            for head in find_heads(each, by_pid):
                queues.setdefault(head.pid, []).append(each)
    found = [(by_pid[pid], waiting) for pid, waiting in queues.items() if is_cause(by_pid[pid], waiting)]
    return sorted(found, key=lambda queue: (-len(queue[1]), queue[0].pid))


def find_heads(waiter: Connection, by_pid: dict[int, Connection]) -> list[Connection]:
    """An ALTER TABLE that waits itself holds up all who come after it. Its end would only help until it is repeated."""
    seen: set[int] = set()
    ahead = set(waiter.blockers)
    while ahead:
        seen |= ahead
        ahead = {pid for each in ahead & by_pid.keys() for pid in by_pid[each].blockers} - seen
    return [by_pid[pid] for pid in seen & by_pid.keys() if not by_pid[pid].blockers]


def is_cause(holder: Connection, waiting: list[Connection]) -> bool:
    """A young transaction only has its turn in a long queue. A commit that waits for the other node can't be ended."""
    is_long = holder.age_s >= PATIENCE_S and any(each.waited_s >= PATIENCE_S for each in waiting)
    return is_long and holder.event != "SyncRep" and not holder.is_own()


def describe(holder: Connection, waiting: list[Connection]) -> Lock:
    longest = max(waiting, key=lambda each: (each.relation != 0, each.waited_s))
    return {
        "pid": holder.pid,
        "account": holder.account,
        "database": holder.database,
        "isIdle": holder.state.startswith("idle"),
        "ageS": holder.age_s,
        "table": name_table(longest),
        "waiting": len(waiting),
        "waitedS": max(each.waited_s for each in waiting),
        "holdsUpRows": any(each.wants_rows and each.waited_s >= PATIENCE_S for each in waiting),
    }


def name_table(waiter: Connection) -> str:
    """Only its own database knows the name. Returns nothing if no connection is free."""
    if waiter.relation:
        with suppress(OSError), closing(Session(waiter.database)) as session:
            return str(session.ask(f"SELECT {waiter.relation:d}::oid::regclass::text AS name")[0]["name"])
    return ""
