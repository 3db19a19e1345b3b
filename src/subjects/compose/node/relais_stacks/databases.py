"""Made by relais: the containers of a stack start when its database and its Valkeys accept writes on this node."""

import time
from typing import Any

from relais_stacks import accounts
from relais_stacks.postgresql import Database, NotNow, Wrong
from relais_stacks.programs import Failed, run
from relais_stacks.running import Stack, has_modules, log
from relais_stacks.valkey import why_no_writes

REPORT_S = 10


def prepare_database(stack: Stack) -> None:
    """Waits until it accepts writes here. Makes the account that its image would have made."""
    account, reported_at = stack.facts.get("account"), time.monotonic()
    while account and not stack.ending.is_set():
        try:
            if "database" in stack.facts and has_modules():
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


def set_up_database(stack: Stack, account: dict[str, Any]) -> None:
    try:
        Database(account["database"], account["user"], account["password"], stack.facts["database"]).prepare()
    except NotNow as why:
        raise Failed(str(why)) from why
    except Wrong as why:
        if not stack.is_trial:
            log(f"the database {account['database']} can't be set up: {why}")
            stack.ending.wait(15)
        raise Failed(str(why)) from why


def make_account(account: dict[str, Any]) -> None:
    names = account["user"], account["password"], account["database"]
    if account["engine"] == "postgresql":
        run(*accounts.psql_as_postgres(), input=accounts.for_postgresql(*names))
        return
    text = accounts.for_mariadb(*names, account.get("collation", ""))
    try:
        run("runuser", "-u", "mysql", "--", "mariadb", "--no-defaults", "--user=mysql", input=text)
    except (Failed, OSError):
        run("mariadb", "--no-defaults", "--skip-print-query-on-error", input=text)


def await_valkey(stack: Stack) -> None:
    """A Valkey of the stack follows the address, too."""
    reported_at = time.monotonic()
    for server in (each for each in stack.facts["servers"] if "host" in each and has_modules()):
        while why := why_no_writes(server["host"], server["port"], server.get("password", "")):
            if time.monotonic() - reported_at > REPORT_S:
                reported_at = time.monotonic()
                if stack.is_trial:
                    raise Failed(f"Valkey accepts no writes: {why}")
                log(f"waits for Valkey: {why}")
            if stack.ending.wait(0.1):
                return
