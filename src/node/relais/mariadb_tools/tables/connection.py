"""Runs statements in one session, which keeps its locks and its snapshot.

It uses MariaDB's own client, and not PyMySQL: `relais tables` also runs on nodes that have had no apply by this
version, and may install nothing there. Some of their applies need converted tables first.
"""

import os
import re
import select
import time
from collections.abc import Callable, Sequence
from contextlib import suppress

from relais.clients.mariadb import CLIENTS, PLAIN_ROWS, find_refusal, is_locked_out
from relais.mariadb_tools.program import Refused
from relais.system.process import PIPE, start

OUTPUT = (*PLAIN_ROWS, "--default-character-set=utf8mb4")
SESSION = ("--unbuffered", "--quick", "--force", "--skip-reconnect", "--binary-mode", "--max-allowed-packet=1G")

# Rows are copied as they are, also those that a strict mode would refuse today.
SESSION_SETTINGS = (
    "SET NAMES utf8mb4; SET character_set_results = binary, time_zone = '+00:00', autocommit = 1, "
    "sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES,NO_ENGINE_SUBSTITUTION', lock_wait_timeout = 15, "
    "max_statement_time = 0, wait_timeout = 86400, net_write_timeout = 600, "
    "wsrep_dirty_reads = OFF, wsrep_sync_wait = 0"
)


class Connection:
    def __init__(self, account: Sequence[str]) -> None:
        self.account = account
        self.client = client = start(*account, *OUTPUT, *SESSION, stdin=PIPE, stdout=PIPE, stderr=PIPE)
        assert client.stdin and client.stdout and client.stderr
        self.input, self.output, self.errors = client.stdin.fileno(), client.stdout.fileno(), client.stderr.fileno()
        os.set_blocking(self.errors, False)
        # Is called at least once a second while statements run, with their seconds so far.
        self.on_wait: Callable[[float], None] | None = None
        self.is_busy = False

    def query(self, statements: str) -> list[list[str]]:
        """After an error the other statements still run, and then it raises Refused."""
        lines: list[bytes] = []
        self.read_lines(statements, lines.append)
        return [[os.fsdecode(unescape(each)) for each in line.split(b"\t")] for line in lines]

    def value(self, statements: str) -> str:
        return next((row[0] for row in self.query(statements)), "")

    def query_locally(self, statements: str) -> None:
        self.query("SET wsrep_on = OFF")
        self.query(f"{statements}; SET wsrep_on = @@global.wsrep_on")

    def read_lines(self, statements: str, on_line: Callable[[bytes], None]) -> None:
        """Gives it each row as the client prints it."""
        if self.is_busy:
            raise Refused("The connection to MariaDB was given up")
        self.is_busy = True
        end, text, errors, began = f"end {os.urandom(8).hex()}".encode(), bytearray(), b"", time.monotonic()
        error = None
        self.send(os.fsencode(statements) + b";\nSELECT '%s';\n" % end)
        while self.is_busy:
            has_output = self.output in select.select([self.output, self.errors], [], [], 1)[0]
            piece = os.read(self.output, 1 << 16) if has_output else b""
            errors += self.read_errors()
            error = find_error(errors)
            # Without a connection or a majority, the last line never comes.
            if (has_output and not piece) or re.search(rb"^ERROR (?:2\d{3}|1047) ", errors, re.MULTILINE):
                raise Refused(error or "The connection to MariaDB has ended")
            for line in take_lines(text, piece):
                if line == end:
                    self.is_busy = False
                elif error is None:
                    on_line(line)
            # Galera may have aborted the last statement itself.
            if self.is_busy and not has_output and error is not None:
                end += b"+"
                self.send(b"SELECT '%s';\n" % end)
            if self.on_wait:
                self.on_wait(time.monotonic() - began)
        if error is not None:
            raise Refused(error)

    def send(self, text: bytes) -> None:
        rest = memoryview(text)
        # A client that has ended gives its reason among its errors.
        with suppress(BrokenPipeError):
            while rest:
                rest = rest[os.write(self.input, rest) :]

    def read_errors(self) -> bytes:
        pieces = []
        with suppress(BlockingIOError):
            while piece := os.read(self.errors, 1 << 16):
                pieces.append(piece)
        return b"".join(pieces)


def connect() -> Connection:
    """By the first account that gets in."""
    for account in CLIENTS:
        connection = Connection(account)
        try:
            connection.query(SESSION_SETTINGS)
            break
        except Refused as why:
            if account is CLIENTS[-1] or not is_locked_out(find_refusal(str(why))):
                raise
    return connection


def find_error(errors: bytes) -> str | None:
    found = re.search(rb"^(ERROR \d+ \(\w+\))(?: at line \d+)?(.*)", errors, re.MULTILINE)
    return os.fsdecode(found[1] + found[2]) if found else None


def take_lines(rest: bytearray, piece: bytes) -> list[bytes]:
    """Returns the lines that this piece completes. `rest` keeps what comes after them."""
    *lines, unfinished = piece.split(b"\n")
    if lines:
        lines[0] = bytes(rest) + lines[0]
        rest.clear()
    rest.extend(unfinished)
    return lines


def unescape(field: bytes) -> bytes:
    parts = field.split(b"\\\\")
    return b"\\".join(each.replace(b"\\0", b"\0").replace(b"\\t", b"\t").replace(b"\\n", b"\n") for each in parts)


def literal(text: str) -> str:
    return f"X'{os.fsencode(text).hex()}'"
