"""Brings databases or a table back from the second server.

Everything is loaded beside the tables that are in use.
Then one statement exchanges them, so that visitors see the old or the new ones.
"""

import os
import re
import time
from collections.abc import Sequence
from contextlib import suppress

from relais.mariadb_tools.program import Refused, describe
from relais.mariadb_tools.restore import accounts, counters, objects
from relais.mariadb_tools.restore.contents import STAGE, STAGES, Database, list_tables, list_views
from relais.mariadb_tools.restore.load import load_tables, make_database
from relais.mariadb_tools.restore.result import RESULT, Reasons, compare_names, compare_parts, list_all_parts
from relais.mariadb_tools.restore.servers import HERE, THERE, literal, run_client
from relais.mariadb_tools.sql import quoted
from relais.system.files import write_file

# All that the backup does not have of a database is set aside, too.
KEEPS_NOTHING_NEWER = bool(os.environ.get("RELAIS_NOTHING_NEWER"))


def copy_database(source: Database, name: str) -> None:
    if HERE.count(f"SELECT COUNT(*) FROM information_schema.schemata WHERE schema_name = {literal(name)}"):
        raise Refused(f"The database {name} is there already. Give another name.")

    def find_parent(database: str, table: str) -> str:
        """A key to a table that is not in the copy points nowhere: it would keep the other database from changes."""
        return table if database == quoted(source.name) else f"{database}.{table}"

    tables = list_tables(THERE, source.name, source.table)
    make_database(source.name, name)
    objects.make_sequences(source.name, name)
    load_tables(source.name, tables, name, name, find_parent)
    objects.make_triggers(source.name, name, tables)
    reasons: Reasons = {}
    if source.table is None:
        objects.make_programs(source.name, name)
        reasons = objects.make_views({source.name: name})
    compare_names(source, name, reasons)


def replace_databases(databases: Sequence[Database], folder: str, *, with_accounts: bool) -> None:
    """`folder` gets the programs that give way."""
    take_stage()
    wanted = list_all_parts(THERE, databases)
    try:
        choose_tables(databases)
        refuse_references(databases)
        new_accounts = accounts.make_accounts() if with_accounts else []
        load_stages(databases)
    except Exception as error:
        with suppress(Refused, OSError):
            drop_stage()
        raise nothing_replaced(error) from error
    exchange_tables(databases, folder)
    for each in databases:
        counters.check_counters(each)
    for each in databases:
        objects.make_triggers(each.name, each.name, each.tables)
    detach_kept([each.kept for each in databases if each.kept])
    reasons = replace_objects([each.name for each in databases if each.table is None])
    for account in new_accounts:
        accounts.give_rights(account, accounts.list_grants(THERE, account))
    drop_stage()
    compare_parts(wanted, databases, reasons)
    if with_accounts:
        accounts.compare_rights()


def nothing_replaced(error: Exception) -> Refused:
    return Refused(f"{describe(error).removesuffix('.')}. Nothing was replaced.")


def replace_objects(names: Sequence[str]) -> Reasons:
    if not names:
        return {}
    if KEEPS_NOTHING_NEWER:
        for name in names:
            objects.drop_newer_objects(name)
    rights = {account: accounts.list_rights(HERE, account) for account in accounts.list_accounts(HERE)}
    for name in names:
        objects.make_programs(name, name)
    reasons = objects.make_views({name: name for name in names})
    # A procedure that is made again has lost the rights on it.
    for account, earlier in rights.items():
        accounts.give_rights(account, accounts.find_lacking(account, earlier))
    return reasons


# ---- Loading ----
def take_stage() -> None:
    """One restore at a time in the whole group: a database can be made only once."""
    node = os.uname().nodename
    try:
        owners = HERE.column(f"SELECT node FROM {STAGE}.restored_by")
    except Refused:
        owners = []
    if owners and owners[0] != node:
        raise Refused(
            f"Another restore is under way, on {owners[0]}. If it was cut off: mariadb -e 'DROP DATABASE {STAGE}'"
        )
    # Remains of one that was cut off here.
    drop_stage()
    HERE.execute(
        f"CREATE DATABASE {STAGE}; "
        f"CREATE TABLE {STAGE}.restored_by (node VARCHAR(255) PRIMARY KEY) SELECT {literal(node)} AS node"
    )


def drop_stage() -> None:
    query = f"SELECT schema_name FROM information_schema.schemata WHERE schema_name REGEXP {STAGES} ORDER BY 1 DESC"
    for name in HERE.column(query):
        HERE.execute(f"SET foreign_key_checks = 0; DROP DATABASE {quoted(name)}")


def choose_tables(databases: Sequence[Database]) -> None:
    for number, each in enumerate(databases, 1):
        each.stage = f"{STAGE}_{number}"
        each.tables = list_tables(THERE, each.name, each.table)
        present = list_tables(HERE, each.name, each.table)
        each.replaced = [table for table in present if KEEPS_NOTHING_NEWER or table in each.tables]


def refuse_references(databases: Sequence[Database]) -> None:
    """Tables that are not replaced would lose their parent: their foreign key follows the table that is set aside."""
    replaced = {(each.name, table) for each in databases for table in each.replaced}
    keys = HERE.rows(
        "SELECT DISTINCT table_schema, table_name, referenced_table_schema, referenced_table_name "
        "FROM information_schema.key_column_usage WHERE referenced_table_name IS NOT NULL ORDER BY 1, 2"
    )
    others = [
        f"{database}.{table} refers to {parent}"
        for database, table, parent_database, parent in keys
        if (parent_database, parent) in replaced and (database, table) not in replaced
    ]
    if others:
        raise Refused(
            f"{', '.join(others)}, so it can't be replaced alone. "
            "Restore all, or restore into a new database: --as NAME"
        )


def load_stages(databases: Sequence[Database]) -> None:
    places = {quoted(each.name, table): quoted(each.stage, table) for each in databases for table in each.tables}

    def find_parent(database: str, table: str) -> str:
        """A foreign key has to lead to the table that is loaded with it, and otherwise to the one in use."""
        return places.get(f"{database}.{table}", f"{database}.{table}")

    before_load = counters.read_counters(databases)
    for each in databases:
        make_database(each.name, each.name)
    for each in databases:
        objects.make_sequences(each.name, each.name)
    for each in databases:
        make_database(each.name, each.stage)
        load_tables(each.name, each.tables, each.stage, each.name, find_parent)
    counters.raise_counters(databases, before_load)


# ---- The exchange ----
def exchange_tables(databases: Sequence[Database], folder: str) -> None:
    ending = time.strftime("_before_%Y%m%d_%H%M%S")
    renames = []
    for number, each in enumerate(databases, 1):
        if each.replaced:
            # A name has 64 letters at most.
            each.kept = (each.name if len(os.fsencode(each.name)) <= 41 else f"relais_{number}") + ending
            make_database(each.name, each.kept)
        renames += [f"{quoted(each.name, table)} TO {quoted(each.kept, table)}" for table in each.replaced]
        renames += [f"{quoted(each.stage, table)} TO {quoted(each.name, table)}" for table in each.tables]
    programs: dict[str, str] = {}
    try:
        for each in databases:
            programs[each.name] = set_programs_aside(each, folder, each.kept or each.name + ending)
        if renames:
            HERE.execute(f"SET foreign_key_checks = 0; RENAME TABLE {', '.join(renames)}")
    except (Refused, OSError) as error:
        for name, text in programs.items():
            if text:
                HERE.using(name, "--force").attempt(text)
        drop_stage()
        raise nothing_replaced(error) from error
    RESULT["databases"] += [each.kept for each in databases if each.kept]


def detach_kept(kept: Sequence[str]) -> None:
    """A foreign key to a table in use would stop visitors' deletes there, or pass them on to the kept rows."""
    if not kept:
        return
    for database, table, key in HERE.rows(
        "SELECT constraint_schema, table_name, constraint_name FROM information_schema.referential_constraints "
        f"WHERE constraint_schema IN ({literal(*kept)}) AND unique_constraint_schema NOT IN ({literal(*kept)})"
    ):
        HERE.attempt(f"ALTER TABLE {quoted(database, table)} DROP FOREIGN KEY {quoted(key)}")


def set_programs_aside(database: Database, folder: str, title: str) -> str:
    """Procedures, views and events give way to those of the backup. Returns the SQL that it has saved.

    A table with triggers can't go to another database.
    """
    name, of, is_whole = database.name, literal(database.name), database.table is None
    triggers = []
    if database.replaced:
        triggers = HERE.column(
            "SELECT trigger_name FROM information_schema.triggers "
            f"WHERE event_object_schema = {of} AND event_object_table IN ({literal(*database.replaced)})"
        )
    others = HERE.count(
        f"""SELECT (SELECT COUNT(*) FROM information_schema.routines WHERE routine_schema = {of})
        + (SELECT COUNT(*) FROM information_schema.events WHERE event_schema = {of})
        + (SELECT COUNT(*) FROM information_schema.views WHERE table_schema = {of})"""
    )
    if not triggers and not (is_whole and others):
        return ""
    if is_whole:
        lines, why = run_client(objects.dump_programs(HERE, name, ["--triggers", "--routines", "--events"]))
        for view in list_views(HERE, name):
            definition = HERE.using(name).rows(f"SHOW CREATE VIEW {quoted(view)}")[0][1]
            lines.append(f"CREATE OR REPLACE {definition.removeprefix('CREATE ')};")
    else:
        lines, why = run_client(objects.dump_programs(HERE, name, ["--triggers"], database.replaced))
    if why is not None and (unsaved := [each for each in triggers if not any(each in line for line in lines)]):
        drop = f"DROP TRIGGER {quoted(name, unsaved[0])}"
        raise Refused(f"The trigger {unsaved[0]} can't be saved: {why}. To go on without it, run in MariaDB: {drop}")
    file = re.sub(rb"[^\w.-]", b"_", os.fsencode(title)).decode()
    path, text = f"{folder}/{file}.programs.sql", "\n".join([*lines, ""])
    write_file(path, os.fsencode(text))
    for trigger in triggers:
        HERE.execute(f"DROP TRIGGER {quoted(name, trigger)}")
    RESULT["programFiles"].append(path)
    return text
