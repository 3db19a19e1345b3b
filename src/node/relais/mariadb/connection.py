"""Asks MariaDB how it is. One client asks again and again: a new connection costs more, and may find no place."""

import os
import re
import select
from contextlib import suppress
from typing import NamedTuple

from relais.clients.mariadb import CLIENTS, PLAIN_ROWS, find_refusal, is_locked_out
from relais.mariadb.machine import find, first_line, now, to_number
from relais.system.process import PIPE, STDOUT, Failed, Process, start

# SHOW is answered without a majority, too. The last line ends the answer.
QUESTION = b"""SHOW GLOBAL STATUS WHERE Variable_name IN ('Threads_connected','wsrep_ready','wsrep_connected',\
'wsrep_cluster_status','wsrep_cluster_size','wsrep_cluster_state_uuid','wsrep_last_committed',\
'wsrep_local_state_comment','wsrep_local_recv_queue','Threads_running');
SHOW GLOBAL VARIABLES WHERE Variable_name IN ('read_only','max_connections','wsrep_on','event_scheduler');
SHOW GLOBAL STATUS LIKE 'Uptime';
"""
LAST_LINE = re.compile(rb"(?m)^Uptime\t\d+\n")
VARIABLE = re.compile(r"(?am)^(?:wsrep_)?(\w+)\t(.*)$")


class Answer(NamedTuple):
    # Without `wsrep_` before their names.
    variables: dict[str, str]
    # The server's own error, where it lets nobody in.
    refusal: str | None = None
    # No answer came in time.
    is_silent: bool = False


NOBODY_LISTENS = Answer({})


class Connection:
    def __init__(self) -> None:
        self.client: Process | None = None

    def ask(self) -> Answer:
        answer = self.ask_client(self.client) if self.client else NOBODY_LISTENS
        # A connection that somebody ended says nothing of the server.
        if answer.variables or answer.is_silent:
            return answer
        for words in CLIENTS:
            try:
                self.client = start(
                    *words, "--no-auto-rehash", *PLAIN_ROWS, "--unbuffered", stdin=PIPE, stdout=PIPE, stderr=STDOUT
                )
            except Failed as error:
                return Answer({}, str(error))
            answer = self.ask_client(self.client)
            if not is_locked_out(answer.refusal):
                break
        return answer

    def ask_client(self, client: Process) -> Answer:
        output = exchange(client)
        if output is not None and LAST_LINE.search(output):
            return Answer(dict(VARIABLE.findall(os.fsdecode(output))))
        with client:
            client.kill()
        self.client = None
        if output is None:
            return Answer({}, is_silent=True)
        text = os.fsdecode(output)
        # 2002 and the like: nobody listens.
        # All else is an answer, or a client that can't ask: neither says that there is no server.
        if not output.strip() or find(r"^ERROR (2\d{3}) ", text):
            return NOBODY_LISTENS
        return Answer({}, find_refusal(text) or text.removesuffix("\n"))


def exchange(client: Process) -> bytes | None:
    """Returns what the client prints up to the last line or its end; none if that takes too long.

    A server that gets no work done at all hangs; where it does, and the machine is busy, it gets longer.
    """
    assert client.stdin
    assert client.stdout
    began, worked = now(), read_work()
    with suppress(OSError):
        os.write(client.stdin.fileno(), QUESTION)
    output, latest = b"", began + 60
    while not LAST_LINE.search(output):
        if select.select([client.stdout], [], [], 0.5)[0]:
            if not (more := os.read(client.stdout.fileno(), 65536)):
                break
            output += more
            continue
        # A client that still starts, or waits for processor or disk, has not asked yet.
        if find(r"\) ([RD]) ", first_line(f"/proc/{client.pid}/stat") or "") and now() < latest:
            began, worked = now(), read_work()
        waited_s = now() - began
        if not (waited_s < 2.5 or (waited_s < 10 and read_work() - worked > 2 * waited_s)):
            return None
    return output


def read_work() -> int:
    """Returns the hundredths of a second for which the server's threads had a processor: proc_pid_stat(5)."""
    pid = to_number(first_line("/run/mysqld/mysqld.pid"))
    fields = (first_line(f"/proc/{pid}/stat") or "").rpartition(")")[2].split()
    return sum(map(to_number, fields[11:13]))
