"""Runs statements in the MariaDB of this machine, by its own client: that can log in as another account than root.

Text is decoded as the names of files are, so that all bytes pass unchanged.
"""

import os
import re
from typing import NamedTuple

from relais.system.process import PIPE, STDOUT, start

AS_MYSQL = ("setpriv", "--reuid=mysql", "--regid=mysql", "--clear-groups")

# Debian's own account mysql@localhost first, which full copies need as well: no password for root@localhost ends it.
# Newer clients would use TLS even on the Unix socket, which costs more than the question.
OWN_OPTIONS = ("--no-defaults", "--user=mysql", "--skip-ssl")
OWN_CLIENT = (*AS_MYSQL, "mariadb", *OWN_OPTIONS)
# Then root, on a server that lacks that account.
CLIENTS = (OWN_CLIENT, ("mariadb", "--no-defaults", "--user=root"))

PLAIN_ROWS = ("--batch", "--skip-column-names")

# 1045 and 1698: a wrong account; 1524: its way to log in is switched off; 4151: it is locked; 1862 and 1820:
# its password has expired.
LOCKED_OUT = ("1045 ", "1698 ", "1524 ", "4151 ", "1862 ", "1820 ")


class Reply(NamedTuple):
    # All statements were carried out.
    is_done: bool
    # The rows, or the error.
    output: str


def run_sql(statements: str, limit_s: float = 10) -> Reply:
    """Uses the first account that gets in. The limit also holds if this process ends meanwhile."""
    for client in CLIENTS:
        words = ("timeout", "-s", "KILL", str(limit_s), *client, *PLAIN_ROWS, "--default-character-set=utf8mb4")
        with start(*words, stdin=PIPE, stdout=PIPE, stderr=STDOUT) as process:
            output = os.fsdecode(process.communicate(os.fsencode(statements))[0])
        if not is_locked_out(find_refusal(output)):
            break
    return Reply(process.returncode == 0, output)


def query_rows(statements: str, columns: int) -> list[list[str]]:
    """Returns the rows of at least two values that came in time, filled up to this many columns.

    The client writes a tab or a newline in a value with a backslash.
    """
    output = run_sql(f"SET lock_wait_timeout = 0, wsrep_sync_wait = 0; {statements}", 1.5).output
    return [(line.split("\t") + [""] * columns)[:columns] for line in output.split("\n") if "\t" in line]


def find_refusal(output: str) -> str | None:
    """Returns the server's own error, with its number; none for an error of the client, as 2002: nobody listens."""
    found = re.search(r"(?am)^ERROR ((?!2\d{3} )\d{4,} \(\w+\).*)", output)
    return found[1] if found else None


def is_locked_out(refusal: str | None) -> bool:
    return refusal is not None and refusal.startswith(LOCKED_OUT)
