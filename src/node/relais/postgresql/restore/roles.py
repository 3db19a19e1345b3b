"""Makes the accounts of a backup that the server in use lacks."""

import re

from relais.postgresql.restore.compare import first_error, missing
from relais.postgresql.restore.sql import THERE, literal, on, rows, sql, writer
from relais.system.process import run


def make_roles(database: str | None) -> None:
    """Accounts that are there stay as they are.
    With one database come those that own something in it, or have rights there.
    """
    present = {each["rolname"] for each in rows(writer(), "postgres", "SELECT rolname FROM pg_roles")}
    of = (
        ""
        if database is None
        else f"""WHERE oid IN (SELECT refobjid FROM pg_shdepend, pg_database
      WHERE datname = {literal(database)} AND refclassid = 'pg_authid'::regclass
      AND (dbid = pg_database.oid OR classid = 'pg_database'::regclass AND objid = pg_database.oid))"""
    )
    made = {
        each["name"]: each["rolname"]
        for each in rows(THERE, "postgres", f"SELECT rolname, quote_ident(rolname) AS name FROM pg_roles {of}")
        if each["rolname"] not in present
    }
    if not made:
        return
    dump = run("pg_dumpall", "--roles-only", "--no-comments", f"--dbname={on(THERE, 'postgres')}")
    identifier = r'("(?:[^"]|"")+"|[^\s;]+)'
    for line in dump.splitlines():
        found = re.match(rf"(?:CREATE ROLE|ALTER ROLE) {identifier}|GRANT {identifier} TO {identifier}", line)
        if found and made.keys() & set(found.groups()):
            error = first_error("postgres", line)
            if error:
                missing(line.rstrip(";"), error)
    for each in rows(
        THERE,
        "postgres",
        "SELECT quote_ident(rolname) AS name, shobj_description(oid, 'pg_authid') AS text "
        "FROM pg_roles WHERE shobj_description(oid, 'pg_authid') <> ''",
    ):
        if each["name"] in made:
            sql(writer(), "postgres", f"COMMENT ON ROLE {each['name']} IS {literal(each['text'])};")
