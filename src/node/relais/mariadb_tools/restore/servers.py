"""Asks the MariaDB that is in use, HERE, and the second one that has the backup, THERE."""

import os
import re
from collections.abc import Sequence
from dataclasses import dataclass

from relais.clients.mariadb import AS_MYSQL
from relais.mariadb_tools.program import Refused, split_lines
from relais.system.process import Result, attempt

TRIAL = "/var/lib/relais-trial"
OPTIONS = ("--no-defaults", "--default-character-set=utf8mb4", "--max-allowed-packet=1G")
ESCAPES = {"n": "\n", "t": "\t", "0": "\0"}


@dataclass(frozen=True)
class Server:
    # The words before the name of a client, and after it.
    before: tuple[str, ...]
    options: tuple[str, ...]

    def using(self, database: str, *options: str) -> "Server":
        return Server(self.before, (*self.options, *options, f"--database={database}"))

    def client(self, *options: str) -> list[str]:
        return [*self.before, "mariadb", *self.options, *options]

    def dump(self, *options: str) -> list[str]:
        return [*self.before, "mariadb-dump", *self.options, *options]

    def rows(self, text: str) -> list[list[str]]:
        """Raises Refused with the first error."""
        lines, why = run_client(self.client("-NB"), text)
        if why is not None:
            raise Refused(why)
        return [[unescape(each) for each in line.split("\t")] for line in lines]

    def column(self, text: str) -> list[str]:
        return [row[0] for row in self.rows(text)]

    def value(self, text: str) -> str:
        return next(iter(self.column(text)), "")

    def count(self, text: str) -> int:
        return int(self.value(text))

    def execute(self, text: str) -> None:
        self.rows(text)

    def attempt(self, text: str) -> str | None:
        """Returns the first error."""
        return run_client(self.client(), text)[1]

    def load(self, dump: Sequence[str]) -> str | None:
        """From another server into this one, without a copy on the disk. Returns the first error."""
        script = 'n=$1; shift; "${@:1:n}" | "${@:n+1}" >/dev/null'
        words = (str(len(dump)), *dump, *self.client())
        return find_error(attempt("bash", "-o", "pipefail", "-c", script, "relais", *words))


# Root may have a password there; the account of the server's own user has none.
HERE = Server(AS_MYSQL, (*OPTIONS, "--user=mysql"))
THERE = Server((), (*OPTIONS, f"--socket={TRIAL}/socket"))


def run_client(words: Sequence[str], text: str = "") -> tuple[list[str], str | None]:
    """Returns the printed lines, and the first error."""
    done = attempt(*words, stdin=os.fsencode(text))
    return split_lines(os.fsdecode(done.stdout)), find_error(done)


def find_error(done: Result) -> str | None:
    if done.code == 0:
        return None
    lines = [line for line in split_lines(os.fsdecode(done.stderr)) if line.strip()]
    errors = [line for line in lines if re.search("error|couldn't", line, re.IGNORECASE)]
    why = (errors or lines[-1:] or ["The database does not answer."])[0]
    return re.sub(r"^(?:mariadb|mysql)\S*: |^ERROR \d+ \(\w+\)(?: at line \d+)?: ", "", why)


def unescape(field: str) -> str:
    return re.sub(r"\\(.)", lambda found: ESCAPES.get(found[1], found[1]), field)


def literal(*texts: str) -> str:
    """Several have commas between them."""
    return ", ".join("'" + re.sub(r"(['\\])", r"\\\1", text) + "'" for text in texts)
