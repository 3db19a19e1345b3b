"""Copies the keys of one Redis or Valkey to another. Neither reads the files of all versions."""

import re
from collections.abc import Iterable, Iterator
from typing import Any

from relais.system.process import Failed

Command = Iterable[bytes | str | int]

# The replication of Valkey keeps its history in these. They belong to their server.
HISTORY_NUMBER, HISTORY_KEYS = 15, (b"relais", b"relais-history")


class Refusal(Failed):
    pass


class KeyServer:
    """Needs python3-redis, which only a stack with keys has. Answers are as the server sends them."""

    def __init__(self, host: str, port: int, password: str) -> None:
        import redis

        self.host = host
        # A pool would connect again after an error, and continue in another database.
        self.connection = redis.Connection(host=host, port=port, password=password or None, socket_timeout=60)
        self.ask("PING")

    def ask(self, *command: bytes | str | int) -> Any:
        (answer,) = self.ask_all([command])
        if isinstance(answer, Refusal):
            raise answer
        return answer

    def ask_all(self, commands: Iterable[Command]) -> list[Any]:
        """A refusal is one of the answers."""
        import redis

        listed = [tuple(each) for each in commands]
        try:
            self.connection.send_packed_command(self.connection.pack_commands(listed))
            return [self.read() for _ in listed]
        except redis.RedisError as error:
            raise Failed(str(error)) from error

    def read(self) -> Any:
        import redis

        try:
            return self.connection.read_response()
        except redis.ResponseError as error:
            return Refusal(str(error))

    def batches(self) -> Iterator[tuple[int, list[bytes]]]:
        """Yields the keys of programs, with the number of their database. The connection is in that one then."""
        for number in map(int, re.findall(rb"^db(\d+):", self.ask("INFO", "keyspace"), re.MULTILINE)):
            self.ask("SELECT", number)
            cursor = b""
            while cursor != b"0":
                cursor, keys = self.ask("SCAN", cursor or 0, "COUNT", 200)
                if keys := [each for each in keys if number != HISTORY_NUMBER or each not in HISTORY_KEYS]:
                    yield number, keys


def copy_keys(source: KeyServer, target: KeyServer) -> int:
    """Replaces all that `target` has. Returns the number of keys."""
    for _, keys in target.batches():
        target.ask("DEL", *keys)
    count = 0
    for number, keys in source.batches():
        target.ask("SELECT", number)
        answers = source.ask_all((verb, key) for key in keys for verb in ("PTTL", "DUMP"))
        for refusal in (each for each in answers if isinstance(each, Refusal)):
            raise refusal
        # 0 means for ever to RESTORE, and to PTTL that the key is about to expire.
        found = [each for each in zip(keys, answers[::2], answers[1::2], strict=True) if each[1] and each[2]]
        done = target.ask_all(("RESTORE", key, max(ms, 0), value, "REPLACE") for key, ms, value in found)
        for (key, ms, _), answer in zip(found, done, strict=True):
            if isinstance(answer, Refusal):
                copy_by_kind(source, target, key, ms)
        count += len(found)
    return count


def copy_by_kind(source: KeyServer, target: KeyServer, key: bytes, lives_ms: int) -> None:
    """For a server that is older than the other, or of the other family."""
    target.ask("DEL", key)
    for command in commands_for(source, key):
        target.ask(*command)
    if lives_ms > 0:
        target.ask("PEXPIRE", key, lives_ms)


def commands_for(source: KeyServer, key: bytes) -> Iterator[Command]:
    def in_parts(verb: str, words: list[bytes]) -> Iterator[Command]:
        return ((verb, key, *words[at : at + 1000]) for at in range(0, len(words), 1000))

    kind = source.ask("TYPE", key).decode()
    if kind == "string":
        yield from (("SET", key, value) for value in [source.ask("GET", key)] if value is not None)
    elif kind == "list":
        yield from in_parts("RPUSH", source.ask("LRANGE", key, 0, -1))
    elif kind == "set":
        yield from in_parts("SADD", source.ask("SMEMBERS", key))
    elif kind == "hash":
        yield from in_parts("HSET", source.ask("HGETALL", key))
    elif kind == "zset":
        yield from in_parts("ZADD", source.ask("ZRANGE", key, 0, -1, "WITHSCORES")[::-1])
    elif kind == "stream" and not source.ask("XINFO", "GROUPS", key):
        yield from (("XADD", key, entry, *fields) for entry, fields in source.ask("XRANGE", key, "-", "+"))
    elif kind != "none":
        raise Failed(f"The key {key[:80]!r} is a {kind} that this version of Redis or Valkey can't be given")
