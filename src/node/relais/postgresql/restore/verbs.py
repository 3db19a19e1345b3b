"""
Tries a backup in a second PostgreSQL on its node, and brings back from there what is wanted.

  FOLDER try NAME WHAT      starts that server with the backup;
                            prints as JSON its tables with their rows, there and in the database that runs
  FOLDER start NAME         only starts it, for the trial of a stack
  FOLDER show NAME WHAT     prints the same for a second server that the program "offsite" has started
  FOLDER restore WHAT [AS]  replaces databases or a table on the node that accepts writes;
                            with AS, into a new database of that name
  FOLDER end                ends that server, and deletes its data

FOLDER has the backups. WHAT: all, a database, or DATABASE.TABLE, or DATABASE.SCHEMA.TABLE.
"""

import json
import os
import sys
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial

from relais.postgresql.restore.compare import REPORT, missing
from relais.postgresql.restore.contents import print_tables, wanted_of
from relais.postgresql.restore.databases import (
    add_to_postgres,
    check_extensions,
    drop_kept,
    keep_only,
    load_database,
    replace_database,
    restored_with_all,
)
from relais.postgresql.restore.roles import make_roles
from relais.postgresql.restore.sql import PSQL, Refused, databases, on, writer
from relais.postgresql.restore.table import replace_table
from relais.postgresql.restore.trial import UNDER_WAY, end_trial, is_active, start_trial
from relais.postgresql.settings import SERVICE_FILE
from relais.system.locks import locked
from relais.system.output import log
from relais.system.paths import TRIAL_LOCK
from relais.system.process import PIPE, Process, start


def main() -> None:
    os.umask(0o077)
    os.environ["PGSERVICEFILE"] = SERVICE_FILE
    os.environ["PGOPTIONS"] = "-c client_min_messages=error"
    folder, verb, *words = sys.argv[1:]
    verbs: dict[str, Callable[..., None]] = {
        "try": partial(try_backup, folder),
        "start": partial(try_backup, folder),
        "show": print_tables,
        "restore": restore,
        "end": end_trial,
    }
    try:
        if verb != "end":
            writer()
        verbs[verb](*words)
    except (Refused, OSError) as error:
        log(str(error))
        sys.exit(1)


def try_backup(folder: str, backup: str, what: str | None = None) -> None:
    with ExitStack() as locks:
        try:
            locks.enter_context(locked(TRIAL_LOCK, waits=False))
        except BlockingIOError:
            raise Refused(UNDER_WAY) from None
        if is_active():
            raise Refused(UNDER_WAY)
        try:
            start_trial(f"{folder}/{backup}")
            if what:
                print_tables(backup, what)
        except BaseException:
            end_trial()
            raise


def restore(what: str, into: str | None = None) -> None:
    turn = take_turn()
    try:
        if what == "all":
            bring_back_all()
        else:
            bring_back(what, into)
    finally:
        turn.terminate()
    print(json.dumps(REPORT))


def take_turn() -> Process:
    """One restore at a time for all nodes: the lock ends with its connection."""
    turn = start(*PSQL, "-f", "-", on(writer(), "postgres"), stdin=PIPE, stdout=PIPE)
    assert turn.stdin and turn.stdout
    turn.stdin.write(b"SELECT pg_try_advisory_lock(hashtext('relais backup restore'));\n")
    turn.stdin.flush()
    if turn.stdout.readline().strip() != b"t":
        turn.terminate()
        raise Refused("Another restore is under way, from the backup of another node. Wait until it ends.")
    return turn


def bring_back(what: str, into: str | None) -> None:
    database, table = wanted_of(what)
    check_extensions([database])
    present = databases(writer())
    if into is None and table is not None and database in present:
        replace_table(database, table)
        return
    if into is None and table is None:
        if database == "postgres":
            raise Refused(
                "PostgreSQL needs the database postgres for itself. "
                "Restore its tables one by one, or all into a new database: --as NAME"
            )
        replace_database(database)
        return
    new = into or database
    if new in present:
        raise Refused(f"The database {new} is there already. Give another name.")
    if table is None:
        drop_kept(database)
    else:
        keep_only(database, table)
    load_database(database, new)


def bring_back_all() -> None:
    check_extensions(restored_with_all())
    make_roles(None)
    for database in restored_with_all():
        try:
            if database == "postgres":
                add_to_postgres()
            else:
                replace_database(database)
        except Refused as why:
            missing(f"the database {database}", str(why))
