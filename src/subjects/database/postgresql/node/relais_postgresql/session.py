"""A connection to this node's PostgreSQL that stays open. A question costs no process, and needs no free connection.

See "Frontend/Backend Protocol" in PostgreSQL's manual. root logs in as postgres by its account: pg_ident.conf.
"""

import json
import socket
import struct
from collections.abc import Callable
from contextlib import closing
from typing import Any

SOCKET = "/run/postgresql/.s.PGSQL.5432"
PROTOCOL_3 = 3 << 16
# The admin's settings for the log would otherwise write a line every two seconds.
OPTIONS = "-c statement_timeout=3s -c log_statement=none -c log_min_duration_statement=-1 -c log_duration=off"


class Refused(OSError):
    """An error of the server, with its SQLSTATE."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(message)
        self.code = code


class Session:
    """All methods raise OSError, after which the session is of no use."""

    def __init__(self, database: str = "postgres", options: str = OPTIONS) -> None:
        self.socket = socket.socket(socket.AF_UNIX)
        self.socket.settimeout(5)
        self.answers = self.socket.makefile("rb")
        login = {
            "user": "postgres",
            "database": database,
            "application_name": "relais",
            "client_encoding": "UTF8",
            "options": options,
        }
        words = "".join(f"{name}\0{value}\0" for name, value in login.items())
        try:
            self.socket.connect(SOCKET)
            self.send(b"", struct.pack("!i", PROTOCOL_3) + words.encode() + b"\0")
            self.read_rows()
        except OSError:
            self.close()
            raise

    def ask(self, query: str) -> list[dict[str, Any]]:
        """Returns the rows, each by the names of its columns."""
        self.send(b"Q", f"SELECT to_json(found) FROM ({query}) AS found\0".encode())
        return [json.loads(row.decode(errors="replace")) for row in self.read_rows()]

    def close(self) -> None:
        self.answers.close()
        self.socket.close()

    def send(self, kind: bytes, body: bytes) -> None:
        self.socket.sendall(kind + struct.pack("!i", len(body) + 4) + body)

    def read_rows(self) -> list[bytes]:
        """Reads until the server is ready for a question. Each row has one column."""
        rows: list[bytes] = []
        while True:
            kind, length = struct.unpack("!ci", self.read(5))
            body = self.read(length - 4)
            if kind == b"Z":
                return rows
            if kind == b"D":
                rows.append(body[6:])
            elif kind == b"E":
                fields = {field[:1]: field[1:] for field in body.decode(errors="replace").split("\0")}
                raise Refused(fields.get("C", ""), fields.get("M", ""))
            elif kind == b"R" and any(body):
                raise Refused("28000", "the server asks for a password")

    def read(self, count: int) -> bytes:
        data = self.answers.read(count)
        if len(data) < count:
            raise ConnectionResetError("the server has closed the connection")
        return data


def ask_once(query: str, ask_psql: Callable[[str], list[str]]) -> list[str]:
    """Returns the only column, by a new connection. psql starts only after a refusal: admins know its words."""
    try:
        with closing(Session(options=f"{OPTIONS} -c statement_timeout=6s")) as session:
            session.send(b"Q", f"{query}\0".encode())
            return [row.decode(errors="replace") for row in session.read_rows()]
    except TimeoutError as error:
        raise OSError("no answer for 5 s") from error
    except OSError:
        return ask_psql(query)
