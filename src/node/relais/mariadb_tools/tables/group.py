"""The programs of all nodes take the same steps, and tell each other their results in the table relais.exchange.

Galera keeps the order of commits: a node that sees a result also has all that was written before it.
During an apply, the nodes run different versions of this program. So the steps and their values have to stay.
"""

import hashlib
import os
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress

from relais.contracts.mariadb import Settings
from relais.mariadb_tools.program import Refused, describe
from relais.mariadb_tools.tables.connection import connect, literal
from relais.system.files import read_json
from relais.system.locks import locked
from relais.system.paths import TABLE_CONVERSION

SETTINGS = "/etc/relais/database/mariadb.json"

MAKE_TABLE = (
    "CREATE DATABASE IF NOT EXISTS relais; CREATE TABLE IF NOT EXISTS relais.exchange (slot VARBINARY(16), "
    "node VARBINARY(255), tag VARBINARY(64), value LONGBLOB, PRIMARY KEY (slot, node)) ENGINE=InnoDB"
)


def read_settings() -> Settings:
    """A server that is not replicated has none."""
    settings: Settings = read_json(SETTINGS, Settings(node="", nodes=[], addresses=[]))
    return settings


class Group:
    """This node alone. Meeting has the others, too."""

    def __init__(self) -> None:
        self.own = read_settings()["node"]
        self.nodes = [self.own]
        # For the work.
        self.connection = connect()
        # Set while a table is locked: a statement of another node may wait for it, and stop all commits.
        self.max_wait_s: float | None = None
        # Is called each second while a step waits.
        self.on_delay: Callable[[], None] | None = None

    def exchange(self, value: str = "") -> dict[str, str]:
        """Returns the value of each node for this step."""
        return {self.own: value}

    def beat(self) -> None:
        """Tells the others that this node is still at work."""

    def is_unanimous(self, value: str) -> bool:
        return set(self.exchange(value).values()) == {value}

    def share_reason(self, reason: str) -> str:
        """Returns the same on all nodes; nothing if none has a reason."""
        reasons = self.exchange(reason)
        return next((reasons[node] for node in self.nodes if reasons[node]), "")


class Meeting(Group):
    def __init__(self, nodes: list[str]) -> None:
        super().__init__()
        self.nodes = sorted(nodes)
        self.channel = connect()
        self.channel.on_wait = self.limit_wait
        self.name, self.step, self.beats, self.beat_at = "", 0, 0, float("-inf")

    def limit_wait(self, waited_s: float) -> None:
        if self.on_delay and waited_s > 0.9:
            self.on_delay()
        if self.max_wait_s and waited_s > self.max_wait_s:
            raise Refused("Another node waits for the locked table")

    def meet(self, verb: str, patience_s: float) -> None:
        """The name of a meeting is made of a random number of each node, so rows of earlier ones never count."""
        try:
            self.read_slot("hello", verb)
        except Refused:
            self.channel.query(MAKE_TABLE)
        self.publish("hello", verb, os.urandom(16).hex())
        until = time.monotonic() + patience_s
        while True:
            numbers = self.read_slot("hello", verb)
            name = hashlib.md5(" ".join(numbers.get(node, "") for node in self.nodes).encode()).hexdigest()
            if name != self.name:
                self.name = name
                self.publish("beat", name, "0")
            if not (absent := self.find_absent(self.read_slot("beat", name))):
                return
            if time.monotonic() > until:
                raise Refused(f"{' '.join(absent)} did not take part")
            time.sleep(0.2)

    def exchange(self, value: str = "") -> dict[str, str]:
        self.step += 1
        # No node is more than one step ahead, so two slots are enough.
        slot, tag = str(self.step % 2), f"{self.name} {self.step}"
        self.publish(slot, tag, value)
        began = checked_at = time.monotonic()
        heard: dict[tuple[str, str], int] = {}
        while True:
            values = self.read_slot(slot, tag, but=self.own) | {self.own: value}
            if not (absent := self.find_absent(values)):
                return values
            time.sleep(0.002 if time.monotonic() - began < 0.5 else 0.2)
            if time.monotonic() - checked_at >= 1:
                checked_at = time.monotonic()
                if self.on_delay:
                    self.on_delay()
                self.check_others(absent, heard)

    def find_absent(self, values: dict[str, str]) -> list[str]:
        return [node for node in self.nodes if node not in values]

    def check_others(self, absent: list[str], heard: dict[tuple[str, str], int]) -> None:
        """Time is counted in this node's own commits: an ALTER TABLE stops those of all nodes."""
        if failed := self.read_slot("failed", self.name):
            node = min(failed)
            raise Refused(f"{node}: {failed[node].rstrip()}")
        self.beat()
        latest = self.read_slot("beat", self.name)
        for node in absent:
            if self.beats - heard.setdefault((node, latest.get(node, "")), self.beats) > 6:
                raise Refused(f"{node} no longer takes part")

    def beat(self) -> None:
        if time.monotonic() - self.beat_at >= 5:
            self.beats += 1
            self.publish("beat", self.name, str(self.beats))
            self.beat_at = time.monotonic()

    def give_up(self, why: str) -> None:
        self.connection.client.kill()
        with suppress(Refused, OSError):
            self.channel = connect()
            self.publish("failed", self.name, f"{why}\n")

    def publish(self, slot: str, tag: str, value: str) -> None:
        values = ", ".join(map(literal, (slot, self.own, tag, value)))
        self.channel.query(f"SET wsrep_retry_autocommit = 20; REPLACE INTO relais.exchange VALUES ({values})")

    def read_slot(self, slot: str, tag: str, but: str = "") -> dict[str, str]:
        where = f"slot = {literal(slot)} AND tag = {literal(tag)} AND node <> {literal(but)}"
        return {row[0]: row[1] for row in self.channel.query(f"SELECT node, value FROM relais.exchange WHERE {where}")}


@contextmanager
def together(verb: str, patience_s: float) -> Iterator[Group]:
    """Waits until the other nodes run the same verb. If one node fails, all do."""
    if not (nodes := read_settings()["nodes"]):
        raise Refused("MariaDB is not replicated yet: relais apply")
    with take_lock(patience_s):
        meeting = Meeting(nodes)
        meeting.meet(verb, patience_s)
        meeting.connection.on_wait = lambda _: meeting.beat()
        try:
            yield meeting
        except Exception as error:
            meeting.give_up(describe(error))
            raise


def take_lock(patience_s: float) -> ExitStack:
    """The automatic conversion may be at work."""
    lock, until = ExitStack(), time.monotonic() + patience_s
    while True:
        with suppress(BlockingIOError):
            lock.enter_context(locked(f"{TABLE_CONVERSION}.lock", waits=False))
            return lock
        if time.monotonic() > until:
            raise Refused("Tables are being compared or converted already")
        time.sleep(0.2)
