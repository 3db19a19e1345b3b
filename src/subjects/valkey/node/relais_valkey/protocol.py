"""A connection to Valkey or Redis, in their protocol RESP 2."""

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
        self.at, self.limit_s, self.password = at, limit_s, ""
        self.connection = socket.create_connection(at, limit_s)
        self.answers = self.connection.makefile("rb")

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self.answers.close()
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
        self.connection.settimeout(limit_s or self.limit_s)
        parts = [str(word).encode(errors="surrogateescape") for word in words]
        self.connection.sendall(
            b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts)
        )
        return self.read()

    def read(self) -> Any:
        line = self.answers.readline()
        if not line.endswith(b"\r\n"):
            raise OSError("the connection ended")
        kind, text = line[:1], line[1:-2].decode(errors="replace")
        if kind == b"-":
            raise Refused(text)
        if kind == b"$":
            return None if text == "-1" else self.answers.read(int(text) + 2)[:-2].decode(errors="surrogateescape")
        if kind == b"*":
            return [self.read() for _ in range(int(text))]
        return int(text) if kind == b":" else text

    def info(self) -> dict[str, str]:
        text = self.ask("INFO", "server", "replication", "persistence", "keyspace")
        return dict(line.split(":", 1) for line in text.split("\r\n") if ":" in line)

    def setting(self, name: str) -> str:
        return str(self.ask("CONFIG", "GET", name)[1])

    def end_clients(self) -> None:
        """Programs then connect again, to the server that accepts writes."""
        for client in self.ask("CLIENT", "LIST", "TYPE", "normal").splitlines():
            number = re.match(r"id=(\d+) ", client)
            if number and " name=relais " not in client:
                self.ask("CLIENT", "KILL", "ID", number[1])
