"""Whether entries arrive, here and from the other nodes: a row every 10 s, by a new connection, as programs write.

A server may say that it is healthy, and refuse every entry: a lock, a session setting, no place for a connection.
Each node has its own row. A negative number asks the others to take part in a conversion.
"""

import os
import re
from math import inf

from relais.clients.mariadb import OWN_CLIENT, PLAIN_ROWS, find_refusal, is_locked_out, run_sql
from relais.mariadb.cluster import own_name, read_attribute, ready_elsewhere, set_attribute
from relais.mariadb.machine import clock, is_busy, now
from relais.mariadb.upgrade import Upgrade
from relais.mariadb.watch.conversion import Conversion
from relais.system.process import PIPE, STDOUT, Process, start

WRITE = (
    "SET lock_wait_timeout=10, innodb_lock_wait_timeout=10, wsrep_sync_wait=0; "
    "REPLACE INTO relais.arriving (node, turn) VALUES ('{}', {}); SELECT node, turn FROM relais.arriving"
)
MAKE_TABLE = (
    "CREATE DATABASE IF NOT EXISTS relais; "
    "CREATE TABLE IF NOT EXISTS relais.arriving (node VARCHAR(64) PRIMARY KEY, turn BIGINT NOT NULL) ENGINE=InnoDB"
)


class Entries:
    def __init__(self, conversion: Conversion, upgrade: Upgrade) -> None:
        self.conversion, self.upgrade = conversion, upgrade
        self.writer: Process | None = None
        self.began = -inf
        self.turn, self.failures = clock(), 0
        self.refusal: str | None = None
        # What the other nodes know: 1 while a row waits here.
        self.told_slow = ""
        # For each other node: its last number, and when it came.
        self.arrived: dict[str, tuple[int, float]] = {}

    def find_refusal(self) -> str | None:
        """Returns why rows are refused; none where they arrive."""
        if writer := self.writer:
            if writer.poll() is None:
                # It waits for a lock, or for the other nodes. A second one would wait beside it.
                self.refusal = self.judge_wait(now() - self.began) or self.refusal
                return self.refusal
            self.writer = None
            self.tell_slow("0")
            output = os.fsdecode(writer.communicate()[0])
            if writer.returncode == 0:
                self.note_arrivals(output)
            else:
                self.judge_failure(find_refusal(output))
        if now() - self.began >= 10:
            self.began, self.turn = now(), self.turn + 1
            statements = WRITE.format(own_name(), -self.turn if self.conversion.needs_others() else self.turn)
            self.writer = start(*OWN_CLIENT, *PLAIN_ROWS, "-e", statements, stdout=PIPE, stderr=STDOUT)
        return self.refusal

    def judge_wait(self, seconds: float) -> str | None:
        """A long ALTER TABLE stops the rows of all nodes: then visitors gain nothing by another one.

        So each tells the others that its row waits.
        """
        if seconds > 5:
            self.tell_slow("1")
            self.upgrade.end_deadlock()
        if seconds < (60 if is_busy() else 20):
            return None
        slow = read_attribute("database-slow")
        if any(slow.get(node) != "1" for node in ready_elsewhere()):
            return "no answer"
        return "stalled" if seconds > 60 else None

    def tell_slow(self, value: str) -> None:
        if self.told_slow != value and set_attribute("database-slow", value):
            self.told_slow = value

    def note_arrivals(self, rows: str) -> None:
        self.failures, self.refusal = 0, None
        own = own_name()
        for node, text in re.findall(r"(?am)^(\S+)\t(-?\d+)$", rows):
            number = int(text)
            if node == own or self.arrived.get(node, (0, 0))[0] == number:
                continue
            self.arrived[node] = number, now()
            if number < 0 and not self.conversion.job.is_started:
                self.conversion.is_asked = True

    def judge_failure(self, refusal: str | None) -> None:
        # The account of relais is another matter: see clients/mariadb.py.
        if refusal is None or is_locked_out(refusal):
            return
        # The database or the table is missing.
        if refusal.startswith(("1049 ", "1146 ")):
            run_sql(MAKE_TABLE)
            return
        self.failures += 1
        # One alone may have met a deadlock, or the end of the server.
        if self.failures > 1:
            self.refusal = refusal

    def list_arrivals(self) -> dict[str, int]:
        """Returns the seconds since something new came from each other node."""
        return {node: int(now() - at) for node, (_, at) in self.arrived.items()}
