"""Brings back accounts and rights. Accounts that are there keep their passwords and rights."""

import re
from collections.abc import Iterable

from relais.mariadb_tools.restore.result import RESULT, note_missing
from relais.mariadb_tools.restore.servers import HERE, THERE, Server, literal


def list_accounts(server: Server) -> list[str]:
    """As SQL has them: 'shop'@'%', and 'reader' for a role."""
    return server.column(
        """SELECT IF(is_role = 'Y', QUOTE(user), CONCAT(QUOTE(user), '@', QUOTE(host))) FROM mysql.user
        WHERE NOT (user = 'mariadb.sys' OR user = 'root' AND host = 'localhost') ORDER BY is_role DESC, 1"""
    )


def account_of(definer: str) -> str | None:
    user, at, host = definer.rpartition("@")
    return f"{literal(user)}@{literal(host)}" if at else None


def make_accounts() -> list[str]:
    """Without rights, since a right on a table needs the table. Returns those that it has made."""
    present, made = set(list_accounts(HERE)), []
    for account in list_accounts(THERE):
        if account in present:
            continue
        is_role = not re.search(r"@'[^']*'$", account)
        text = f"CREATE ROLE {account}" if is_role else THERE.value(f"SHOW CREATE USER {account}")
        # The rights of everybody have no account.
        why = None if account == "'PUBLIC'" else HERE.attempt(text)
        if why is None:
            made.append(account)
        else:
            note_missing(f"the account {account}", why)
        # Only who may give a role to others can do it, whatever his other rights are.
        if is_role:
            HERE.attempt(f"GRANT {account} TO root@localhost WITH ADMIN OPTION")
    return made


def give_rights(account: str, rights: Iterable[str]) -> None:
    for right in rights:
        if (why := HERE.attempt(right)) is not None:
            note_missing(f"a right of {account}", f"{right}: {why}")


def list_grants(server: Server, account: str) -> list[str]:
    return server.column(f"SHOW GRANTS FOR {account}")


def list_rights(server: Server, account: str) -> list[str]:
    """Without passwords."""
    password = r" IDENTIFIED (?:BY|VIA) .*?(?= REQUIRE | WITH |$)"
    rights = (re.sub(password, "", each, count=1) for each in list_grants(server, account))
    return [each for each in rights if not each.startswith("GRANT USAGE ON *.*")]


def find_lacking(account: str, rights: Iterable[str]) -> list[str]:
    present = set(list_rights(HERE, account))
    return [each for each in rights if each not in present]


def compare_rights() -> None:
    """Names those that an account has only in the backup."""
    present = set(list_accounts(HERE))
    for account in list_accounts(THERE):
        if account in present:
            RESULT["rights"] += find_lacking(account, list_rights(THERE, account))
