"""Records locks and slow statements for `relais why --at`. It has its own thread, so that it never delays a move."""

import re
import time
from contextlib import suppress
from typing import NoReturn, cast

from relais.clients.mariadb import query_rows
from relais.clients.slow_statements import SLOW_S, SlowStatements
from relais.contracts.look_back import Statement
from relais.contracts.postgresql import Lock
from relais.mariadb.causes import Session, find_locks
from relais.mariadb.machine import find, to_number
from relais.mariadb.server import Server

EVERY_S = 2
STATEMENT_COMMANDS = ("Query", "Execute")

CONNECTIONS = f"""SELECT id, user, COALESCE(db, ''), command, time, COALESCE(state, ''),
  IF(time >= {SLOW_S}, LEFT(COALESCE(info, ''), 4000), '')
FROM information_schema.processlist"""


def keep_recording(server: Server) -> NoReturn:
    slow = SlowStatements("mariadb")
    # Threads that run on an idle server: the watcher's own question, and such as the scheduler of events.
    usual = 1
    while True:
        time.sleep(EVERY_S)
        slow.end_minute()
        if (running := server.running) is None:
            continue
        usual = max(1, min(usual, running))
        # A question costs a process, so an idle server gets none.
        if running <= usual:
            slow.note([], [])
            continue
        # No process may start while the memory is used up.
        with suppress(OSError):
            if found := list_sessions():
                sessions = [session for session, _ in found]
                usual = 1 + sum(each.command not in ("Sleep", *STATEMENT_COMMANDS) for each in sessions)
                statements = [describe(*each) for each in found if is_slow(*each)]
                slow.note(cast(list[Lock], find_locks(sessions)), statements)


def list_sessions() -> list[tuple[Session, str]]:
    """Returns each with its statement, and none if the server does not answer."""
    return [
        (Session(number, account, database, command, to_number(seconds), state), re.sub(r"\\[nt]", " ", text))
        for number, account, database, command, seconds, state, text in query_rows(CONNECTIONS, 7)
    ]


def is_slow(session: Session, text: str) -> bool:
    return session.command in STATEMENT_COMMANDS and text != ""


def describe(session: Session, text: str) -> Statement:
    waits = find("^(Waiting for .*lock)$", session.state) is not None
    return {"database": session.database, "text": text, "seconds": session.seconds, "waitsForLock": waits}
