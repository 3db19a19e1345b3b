"""A connection to Valkey or Redis. hiredis reads the replies; docs/decisions/valkey.md compares the libraries."""

import re
import socket
from collections.abc import Iterable
from typing import Any, Self

Address = tuple[str, int]


class Refused(OSError):
    """An error that the server itself has answered."""


class WrongPassword(Refused):
    """The server accepts none of the passwords that this node knows."""


class Server:
    def __init__(self, at: Address, limit_s: float) -> None:
        import hiredis

        self.at, self.limit_s, self.password = at, limit_s, ""
        self.connection = socket.create_connection(at, limit_s)
        self.replies = hiredis.Reader(
            protocolError=OSError, replyError=Refused, encoding="utf-8", errors="surrogateescape"
        )
        # A late reply must not count as that to the next command.
        self.has_timed_out = False

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self.connection.close()

    def log_in(self, passwords: Iterable[str]) -> None:
        """The passwords are only read if the server wants one."""
        try:
            self.ask("CLIENT", "SETNAME", "relais")
            return
        except Refused as error:
            if not str(error).startswith("NOAUTH"):
                raise
        for password in passwords:
            try:
                self.ask("AUTH", password)
            except Refused:
                continue
            self.password = password
            self.ask("CLIENT", "SETNAME", "relais")
            return
        raise WrongPassword("it wants another password than requirepass of this node")

    def ask(self, *words: str | int, limit_s: float | None = None) -> Any:
        """Raises OSError. The hiredis of Debian 12 can't pack a command."""
        self.connection.settimeout(limit_s or self.limit_s)
        parts = [str(word).encode(errors="surrogateescape") for word in words]
        self.connection.sendall(
            b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts)
        )
        return self.read()

    def read(self) -> Any:
        if self.has_timed_out:
            raise OSError("an earlier command got no answer")
        while (reply := self.replies.gets()) is False:
            try:
                received = self.connection.recv(1 << 16)
            except TimeoutError:
                self.has_timed_out = True
                raise
            if not received:
                raise OSError("the connection ended")
            self.replies.feed(received)
        if isinstance(reply, Refused):
            raise reply
        return reply

    def info(self, sections: Iterable[str] = ("server", "replication", "persistence", "keyspace")) -> dict[str, str]:
        text = self.ask("INFO", *sections)
        return dict(line.split(":", 1) for line in text.split("\r\n") if ":" in line)

    def setting(self, name: str) -> str:
        return str(self.ask("CONFIG", "GET", name)[1])

    def end_clients(self) -> None:
        """Programs then connect again, to the server that accepts writes."""
        for client in self.ask("CLIENT", "LIST", "TYPE", "normal").splitlines():
            number = re.match(r"id=(\d+) ", client)
            if number and " name=relais " not in client:
                self.ask("CLIENT", "KILL", "ID", number[1])
