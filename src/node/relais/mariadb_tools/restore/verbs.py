"""Tries a backup in a second MariaDB on its node, and brings back from there what is wanted.

  FOLDER try NAME WHAT      starts that server with the backup;
                            prints as JSON its tables with their rows, there and in the database that runs
  FOLDER start NAME         only starts it, for the trial of a stack
  FOLDER show NAME WHAT     prints the same for a second server that the program "offsite" has started
  FOLDER restore WHAT [AS]  replaces by SQL; with AS, into a new database of that name;
                            prints as JSON what was kept, and what is missing
  FOLDER end                ends that server, and deletes its data

FOLDER has the backups. WHAT: all, a database, or DATABASE.TABLE.
With RELAIS_NOTHING_NEWER, WHAT is a database, and all that the backup does not have of it is set aside, too.
"""

import re
import sys
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial

from relais.contracts.database_restore import TriedTable
from relais.mariadb_tools.program import Refused, print_json, run_verb
from relais.mariadb_tools.restore.contents import Database, count_rows, find_wanted, list_tables
from relais.mariadb_tools.restore.databases import (
    KEEPS_NOTHING_NEWER,
    copy_database,
    refuse_references,
    replace_databases,
)
from relais.mariadb_tools.restore.load import use_innodb
from relais.mariadb_tools.restore.result import RESULT
from relais.mariadb_tools.restore.servers import HERE, THERE
from relais.mariadb_tools.restore.trial import UNIT, copy_settings, end_trial, is_active, start_trial
from relais.mariadb_tools.sql import quoted
from relais.system.locks import locked
from relais.system.paths import TRIAL_LOCK

UNDER_WAY = f"Another restore is under way here. If it was cut off, end it there: systemctl stop {UNIT}"


def main() -> None:
    folder, verb, *words = sys.argv[1:]
    verbs: dict[str, Callable[..., None]] = {
        "try": partial(try_backup, folder),
        "start": partial(try_backup, folder),
        "show": print_tables,
        "restore": partial(restore, folder),
        "end": end_trial,
    }
    run_verb(verbs[verb], words)


def try_backup(folder: str, backup: str, what: str | None = None) -> None:
    with ExitStack() as locks:
        try:
            locks.enter_context(locked(TRIAL_LOCK, waits=False))
        except BlockingIOError:
            raise Refused(UNDER_WAY) from None
        if is_active():
            raise Refused(UNDER_WAY)
        try:
            start_trial(folder, backup)
            if what is None:
                copy_settings()
            else:
                print_tables(backup, what)
        except BaseException:
            end_trial()
            raise


def print_tables(backup: str, what: str) -> None:
    if KEEPS_NOTHING_NEWER:
        refuse_references([Database(what, replaced=list_tables(HERE, what))])
    tables = [
        check_table(each.name, table)
        for each in find_wanted(what, backup)
        for table in list_tables(THERE, each.name, each.table)
    ]
    print_json({"tables": tables})


def check_table(database: str, table: str) -> TriedTable:
    """CHECK TABLE reads every row and every index."""
    tried: TriedTable = {"database": database, "table": table, "rows": None, "rowsNow": None}
    for _, _, kind, message in THERE.rows(f"CHECK TABLE {quoted(database, table)}"):
        if kind.lower() == "error" and not re.search("upgrade|rebuild", message, re.IGNORECASE):
            tried.setdefault("fault", message)
    try:
        tried["rows"] = count_rows(THERE, database, [table])[table]
    except Refused as why:
        tried.setdefault("fault", str(why))
    if list_tables(HERE, database, table):
        tried["rowsNow"] = count_rows(HERE, database, [table])[table]
    return tried


def restore(folder: str, what: str, into: str | None = None) -> None:
    databases = find_wanted(what)
    if into is not None and len(databases) != 1:
        raise Refused("Only one database or table can get another name.")
    if HERE.count("SELECT @@GLOBAL.wsrep_on"):
        for each in databases:
            use_innodb(each)
    packet_bytes = HERE.count("SELECT @@GLOBAL.max_allowed_packet")
    # A row has to fit into one packet, and is twice as long there.
    HERE.execute("SET GLOBAL max_allowed_packet = 1073741824")
    try:
        if into is None:
            replace_databases(databases, folder, with_accounts=what == "all")
        else:
            copy_database(databases[0], into)
    finally:
        HERE.execute(f"SET GLOBAL max_allowed_packet = {packet_bytes}")
    print_json(RESULT)
