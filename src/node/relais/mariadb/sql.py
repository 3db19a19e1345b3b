"""The verb `sql`."""

import os
import sys

from relais.clients.mariadb import run_sql
from relais.system.output import log


def print_reply(statements: str = "") -> None:
    is_done, output = run_sql(statements, 600)
    print(output, end="", file=sys.stdout if is_done else sys.stderr, flush=True)
    if not is_done and os.geteuid() != 0:
        log("Type this command as root.")
    sys.exit(0 if is_done else 1)
