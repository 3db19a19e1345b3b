"""What relais is told at the end of a restore. To know what is missing, it compares all parts with the backup."""

import re
from collections.abc import Sequence

from relais.contracts.database_restore import Restored
from relais.mariadb_tools.restore.contents import Database, list_tables
from relais.mariadb_tools.restore.servers import HERE, THERE, Server, literal
from relais.mariadb_tools.sql import quoted

RESULT: Restored = {"databases": [], "programFiles": [], "numbers": [], "missing": [], "rights": []}

# Why a part was refused, by its name.
Reasons = dict[str, str]


def note_missing(what: str, why: str | None) -> None:
    RESULT["missing"].append({"what": what, "why": why} if why else {"what": what})


def list_parts(server: Server, database: str, table: str | None = None) -> dict[str, str]:
    """Returns them by names such as "view shop.sums", each with a text that differs if the part does."""
    tables = list_tables(server, database, table)
    show = ";\n".join(f"SHOW CREATE TABLE {quoted(each)}" for each in tables)
    # A table with more rows or other numbers is the same one.
    parts = {
        f"table {database}.{row[0]}": re.sub(" AUTO_INCREMENT=[0-9]+", "", row[1], count=1)
        for row in (server.using(database).rows(show) if tables else [])
    }
    of, path = literal(database), literal(f" {database}.")
    queries = [
        f"""SELECT CONCAT('trigger', {path}, trigger_name), MD5(CONCAT_WS('|',
            event_object_table, action_timing, event_manipulation, action_statement, definer, sql_mode))
        FROM information_schema.triggers
        WHERE trigger_schema = {of} AND event_object_table IN ({literal(*tables or [""])})"""
    ]
    if table is None:
        queries += [
            f"""SELECT CONCAT(LOWER(type), {path}, name), MD5(CONCAT_WS('|',
                param_list, returns, body, definer, security_type, sql_mode, comment))
            FROM mysql.proc WHERE db = {of}""",
            f"""SELECT CONCAT('event', {path}, event_name), MD5(CONCAT_WS('|',
                event_definition, interval_value, interval_field, execute_at, definer, sql_mode, status = 'DISABLED'))
            FROM information_schema.events WHERE event_schema = {of}""",
            f"""SELECT CONCAT('view', {path}, table_name), MD5(CONCAT_WS('|',
                view_definition, definer, security_type, check_option))
            FROM information_schema.views WHERE table_schema = {of}""",
            f"""SELECT CONCAT('sequence', {path}, table_name), ''
            FROM information_schema.tables WHERE table_type = 'SEQUENCE' AND table_schema = {of}""",
        ]
    return parts | {name: text for query in queries for name, text in server.rows(query)}


def list_all_parts(server: Server, databases: Sequence[Database]) -> dict[str, str]:
    return {name: text for each in databases for name, text in list_parts(server, each.name, each.table).items()}


def compare_parts(wanted: dict[str, str], databases: Sequence[Database], reasons: Reasons) -> None:
    found = list_all_parts(HERE, databases)
    for part in sorted(wanted):
        if part not in found:
            note_missing(f"the {part}", reasons.get(part))
        elif found[part] != wanted[part]:
            note_missing(f"the {part}", "it is there, but not as in the backup")


def compare_names(source: Database, copy: str, reasons: Reasons) -> None:
    """For a copy by another name, whose parts name that one."""
    wanted = list_parts(THERE, source.name, source.table)
    found = {rename_part(part, copy, source.name) for part in list_parts(HERE, copy)}
    for part in sorted(wanted.keys() - found):
        note_missing(f"the {part}", reasons.get(rename_part(part, source.name, copy)))


def rename_part(part: str, old: str, new: str) -> str:
    return re.sub(rf"^(\w+ ){re.escape(old)}\.", lambda found: f"{found[1]}{new}.", part)
