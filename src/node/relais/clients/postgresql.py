"""A connection to this node's PostgreSQL that stays open. A question costs no process, and needs no free connection.

root logs in as postgres by its account: pg_ident.conf.
"""

import json
import re
import select
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from typing import Any

SOCKET = "/run/postgresql/.s.PGSQL.5432"
# The admin's settings for the log would otherwise write a line every two seconds.
OPTIONS = "-c statement_timeout=3s -c log_statement=none -c log_min_duration_statement=-1 -c log_duration=off"
# A frozen server heeds no statement_timeout. So the connection is asynchronous, and this side does the waiting.
LIMIT_S = 5
# libpq-fe.h
PQERRORS_VERBOSE = 2


class Refused(OSError):
    """An error of the server, with its SQLSTATE."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(message)
        self.code = code


class Session:
    """All methods raise Refused, ConnectionError or TimeoutError, after which the session is of no use."""

    def __init__(self, database: str = "postgres", options: str = OPTIONS) -> None:
        import psycopg2

        folder, _, port = SOCKET.rpartition("/.s.PGSQL.")
        login = {"user": "postgres", "dbname": database, "application_name": "relais", "client_encoding": "UTF8"}
        with as_os_errors():
            self.connection = psycopg2.connect(host=folder, port=port, options=options, async_=True, **login)
        try:
            show_error_codes(self.connection.pgconn_ptr)
            self.wait()
        except OSError:
            self.close()
            raise
        self.cursor = self.connection.cursor()
        # A name from another database may be in another encoding.
        psycopg2.extensions.register_type(psycopg2.extensions.BYTES, self.cursor)

    def ask(self, query: str) -> list[dict[str, Any]]:
        """Returns the rows, each by the names of its columns."""
        self.send(f"SELECT to_json(found)::text FROM ({query}) AS found")
        return [json.loads(row) for row in self.read_rows()]

    def close(self) -> None:
        self.connection.close()

    def send(self, query: str) -> None:
        with as_os_errors():
            self.cursor.execute(query)

    def read_rows(self) -> list[str]:
        """Returns the first column."""
        self.wait()
        values = [row[0] or "" for row in self.cursor.fetchall()] if self.cursor.description else []
        return [each.decode(errors="replace") if isinstance(each, bytes) else str(each) for each in values]

    def wait(self) -> None:
        from psycopg2.extensions import POLL_OK, POLL_READ

        while True:
            with as_os_errors():
                state = self.connection.poll()
            if state == POLL_OK:
                return
            own = [self.connection.fileno()]
            reads, writes = (own, []) if state == POLL_READ else ([], own)
            if not any(select.select(reads, writes, [], LIMIT_S)):
                raise TimeoutError(f"no answer for {LIMIT_S} s")


def show_error_codes(connection: int) -> None:
    """psycopg2 has no SQLSTATE for a refused login, whose words depend on the server's language."""
    import ctypes

    ctypes.CDLL("libpq.so.5").PQsetErrorVerbosity(ctypes.c_void_p(connection), PQERRORS_VERBOSE)


@contextmanager
def as_os_errors() -> Iterator[None]:
    import psycopg2

    try:
        yield
    except (psycopg2.Error, UnicodeError) as error:
        # As in "FATAL:  53300: sorry, too many clients already". psycopg2 may have cut off the first word.
        if found := re.search(r"(?:^|:  )([0-9A-Z]{4}[0-9]): (.*)", str(error)):
            raise Refused(found[1], found[2]) from error
        raise ConnectionError(str(error).strip()) from error


def ask_once(query: str, ask_psql: Callable[[str], list[str]]) -> list[str]:
    """Returns the only column, by a new connection. psql starts only after a refusal: admins know its words."""
    try:
        with closing(Session(options=f"{OPTIONS} -c statement_timeout=6s")) as session:
            session.send(query)
            return session.read_rows()
    except TimeoutError:
        raise
    except OSError:
        return ask_psql(query)
