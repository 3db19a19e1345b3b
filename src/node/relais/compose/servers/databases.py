"""The containers of a stack start when its database and its Valkeys accept writes on this node."""

from __future__ import annotations

import time
from typing import TYPE_CHECKING

from relais.compose.places import is_cluster_node
from relais.compose.servers import accounts
from relais.compose.servers.postgresql import Database, NotNow, Wrong
from relais.compose.servers.valkey import why_no_writes
from relais.contracts.stack_definition import Account
from relais.system.output import log
from relais.system.process import Failed, run

if TYPE_CHECKING:
    from relais.compose.stack import Stack

REPORT_S = 10


def prepare_database(stack: Stack) -> None:
    """Waits until it accepts writes here. Makes the account that its image would have made."""
    account, reported_at = stack.facts.get("account"), time.monotonic()
    while account and not stack.ending.is_set():
        try:
            if "database" in stack.facts and is_cluster_node():
                set_up_database(stack, account)
            make_account(account)
        except Failed as why:
            if stack.is_trial:
                raise
            if time.monotonic() - reported_at > REPORT_S:
                reported_at = time.monotonic()
                log(f"waits for the database: {why}")
            stack.ending.wait(0.3)
        else:
            return


def set_up_database(stack: Stack, account: Account) -> None:
    try:
        Database(account["database"], account["user"], account["password"], stack.facts["database"]).prepare()
    except NotNow as why:
        raise Failed(str(why)) from why
    except Wrong as why:
        if not stack.is_trial:
            log(f"the database {account['database']} can't be set up: {why}")
            stack.ending.wait(15)
        raise Failed(str(why)) from why


def make_account(account: Account) -> None:
    names = account["user"], account["password"], account["database"]
    if account["engine"] == "postgresql":
        run(*accounts.psql_as_postgres(), stdin=accounts.for_postgresql(*names))
        return
    text = accounts.for_mariadb(*names, account.get("collation", ""))
    try:
        run("runuser", "-u", "mysql", "--", "mariadb", "--no-defaults", "--user=mysql", stdin=text)
    except OSError:
        run("mariadb", "--no-defaults", "--skip-print-query-on-error", stdin=text)


def await_valkey(stack: Stack) -> None:
    """A Valkey of the stack follows the address, too."""
    reported_at = time.monotonic()
    for server in (each for each in stack.facts["servers"] if "host" in each and is_cluster_node()):
        while why := why_no_writes(server["host"], server["port"], server.get("password", "")):
            if time.monotonic() - reported_at > REPORT_S:
                reported_at = time.monotonic()
                if stack.is_trial:
                    raise Failed(f"Valkey accepts no writes: {why}")
                log(f"waits for Valkey: {why}")
            if stack.ending.wait(0.1):
                return
