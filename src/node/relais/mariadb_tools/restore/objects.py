"""Brings back all that databases have beside their tables: sequences, views, procedures, events, triggers."""

import re
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from relais.mariadb_tools.program import Refused
from relais.mariadb_tools.restore.accounts import account_of, list_accounts
from relais.mariadb_tools.restore.contents import list_sequences, list_views
from relais.mariadb_tools.restore.result import Reasons, note_missing
from relais.mariadb_tools.restore.servers import HERE, THERE, Server, literal
from relais.mariadb_tools.sql import quoted

NO_DEFINER = r"The user specified as a definer \((.*)\) does not exist"


def make_sequences(source: str, into: str) -> None:
    """They are never replaced: they only go on counting, above every number that was ever given."""
    present = list_sequences(HERE, into)
    for name in list_sequences(THERE, source):
        old, new = quoted(source, name), quoted(into, name)
        number = THERE.value(f"SELECT next_not_cached_value FROM {old}")
        if name not in present:
            text = THERE.rows(f"SHOW CREATE SEQUENCE {old}")[0][1]
            if head := re.match(r"CREATE SEQUENCE \S.*? start with ", text, re.DOTALL):
                text = f"CREATE SEQUENCE {new} start with {text[head.end() :]}"
            # Galera accepts a cache only with the increment 0.
            HERE.execute(re.sub(" cache [0-9]+ ", " nocache ", text, count=1))
        HERE.execute(f"DO SETVAL({new}, {number}, 0)")


# ---- Views ----
class View(NamedTuple):
    source: str
    into: str
    name: str


def make_views(targets: Mapping[str, str]) -> Reasons:
    """`targets` has a database in use for each one of the backup. A view may need another one, in any of them.

    mariadb-dump ends at the first one that does not work, such as one of an account that was deleted.
    """
    for source in targets:
        revive_definers(source)
    left = [View(source, into, name) for source, into in targets.items() for name in list_views(THERE, source)]
    failed: dict[View, str] = {}
    made: set[str] = set()
    while left:
        failed = {view: why for view in left if (why := make_view(view)) is not None}
        # A view can stay after its account is deleted, but one over it is refused:
        # the account is there for that moment.
        gone = {found[1] for why in failed.values() if (found := re.match(NO_DEFINER, why))} - made
        for account in sorted(gone):
            HERE.execute(f"CREATE USER {account} ACCOUNT LOCK; GRANT SELECT, EXECUTE, SHOW VIEW ON *.* TO {account}")
        made |= gone
        if len(failed) == len(left) and not gone:
            break
        left = list(failed)
    for account in sorted(made):
        HERE.execute(f"DROP USER {account}")
    return {f"view {view.into}.{view.name}": why for view, why in failed.items()}


def revive_definers(database: str) -> None:
    """The second server shows another text for a view whose account was deleted."""
    present = {*list_accounts(THERE), "'root'@'localhost'"}
    query = f"SELECT DISTINCT definer FROM information_schema.views WHERE table_schema = {literal(database)}"
    for account in map(account_of, THERE.column(query)):
        if account is not None and account not in present:
            THERE.execute(f"CREATE USER {account}; GRANT ALL ON *.* TO {account}")


def make_view(view: View) -> str | None:
    """Returns why it was refused."""
    try:
        _, text, _, collation = THERE.using(view.source).rows(f"SHOW CREATE VIEW {quoted(view.name)}")[0]
    except Refused as why:
        return str(why)
    text = re.sub("^CREATE ", "CREATE OR REPLACE ", text)
    return HERE.using(view.into).attempt(
        f"SET collation_connection = {collation};\nDELIMITER $relais$\n{text}\n$relais$\n"
    )


# ---- Procedures, functions, events, triggers. The comparison at the end names those that are refused. ----
def make_programs(source: str, into: str) -> None:
    HERE.using(into, "--force").load(dump_programs(THERE, source, ["--skip-triggers", "--routines", "--events"]))
    enable_events(source, into)


def make_triggers(source: str, into: str, tables: Sequence[str]) -> None:
    if tables:
        HERE.using(into, "--force").load(dump_programs(THERE, source, ["--triggers"], tables))


def dump_programs(server: Server, database: str, kinds: Sequence[str], tables: Sequence[str] = ()) -> list[str]:
    """Returns the command. It leaves out views: see make_views."""
    views = (f"--ignore-table={database}.{view}" for view in list_views(server, database))
    options = ("--force", "--no-data", "--no-create-info", "--skip-dump-date", *kinds, *views)
    return server.dump(*options, "--", database, *tables)


def drop_newer_objects(database: str) -> None:
    """A migration that runs again would find them in its way. set_programs_aside has saved them."""
    of = literal(database)
    query = f"""SELECT 'VIEW', table_name FROM information_schema.views WHERE table_schema = {of};
        SELECT routine_type, routine_name FROM information_schema.routines WHERE routine_schema = {of};
        SELECT 'EVENT', event_name FROM information_schema.events WHERE event_schema = {of}"""
    wanted = THERE.rows(query)
    for kind, name in HERE.rows(query):
        if [kind, name] not in wanted:
            HERE.execute(f"DROP {kind} IF EXISTS {quoted(database, name)}")


def enable_events(source: str, into: str) -> None:
    """An event is off on all nodes but the one where it was made. relais.events in the backup has those that are on."""
    replicated = THERE.rows(
        "SELECT event_name, definer FROM information_schema.events "
        f"WHERE status = 'SLAVESIDE_DISABLED' AND event_schema = {literal(source)}"
    )
    if not replicated:
        return
    try:
        enabled = THERE.column(f"SELECT name FROM relais.events WHERE of_database = {literal(source)}")
    except Refused:
        enabled = None
    for event, definer in replicated:
        enable = f"ALTER DEFINER={account_of(definer) or 'CURRENT_USER'} EVENT {quoted(into, event)} ENABLE"
        if enabled is None:
            why = f"the backup does not say whether it was on; to turn it on: {enable}"
            note_missing(f"the event {into}.{event} is off", why)
        elif event in enabled:
            HERE.attempt(enable)
