"""Asks the PostgreSQL that is in use, and the second one that has the backup."""

import json
import re
from collections.abc import Sequence
from functools import cache
from typing import Any, NamedTuple

from relais.system.process import attempt

TRIAL = "/var/lib/relais-trial"
STAGE = "relais_restored"
# Schemas with tables that a restore set aside: they come back only by their own name.
KEPT = r"^before_\d{8}_\d{6}$"

HERE = "host=/run/postgresql user=postgres"
THERE = f"host={TRIAL} user=postgres"
PSQL = ("psql", "-XAtq", "-v", "ON_ERROR_STOP=1")

# By the names of its columns.
Row = dict[str, Any]


class Refused(Exception):
    """Its text is for the admin."""


class Table(NamedTuple):
    schema: str
    name: str
    # As SQL has it.
    path: str
    # As people write it.
    label: str


# ---- Running SQL ----
@cache
def writer() -> str:
    """One address for the whole run: the other node may not have a new database yet.
    Nodes know each other by certificates, see pg_service.conf there.
    """
    address = sql("service=relais", "postgres", "SELECT host(inet_server_addr());").strip()
    # A single server is reached by its socket, which has no address.
    return f"service=relais host={address}" if address else HERE


def sql(server: str, database: str, text: str) -> str:
    return run_client(*PSQL, "-f", "-", on(server, database), stdin=text)


def run_client(*words: str, stdin: str = "") -> str:
    done = attempt(*words, stdin=stdin)
    if done.code != 0:
        raise Refused(reason(done.error))
    # It is in the encoding of its database, to which it may go back.
    return done.stdout.decode(errors="surrogateescape")


def reason(output: str) -> str:
    lines = [re.sub(r"^(psql|pg_\w+):\S* (error: )?", "", line) for line in output.splitlines() if line.strip()]
    error = next(
        (line for line in lines if re.match(r"(ERROR|FATAL)", line)),
        lines[-1] if lines else "The database does not answer.",
    )
    return re.sub(r"^(ERROR|FATAL): +", "", error)


def rows(server: str, database: str, query: str) -> list[Row]:
    found = sql(server, database, f"SELECT coalesce(json_agg(found), '[]') FROM ({query}) AS found;")
    return list(json.loads(found))


def on(server: str, database: str) -> str:
    return f"{server} dbname='" + re.sub(r"(['\\])", r"\\\1", database) + "'"


def name(text: str) -> str:
    return '"' + text.replace('"', '""') + '"'


def literal(text: str) -> str:
    return "'" + text.replace("'", "''") + "'"


# ---- Databases and tables ----
def databases(server: str) -> list[str]:
    """All but the server's own templates, and what a restore left when it was cut off."""
    return [
        each["datname"]
        for each in rows(
            server,
            "postgres",
            f"SELECT datname FROM pg_database WHERE datname NOT IN ('template0', 'template1', '{STAGE}') ORDER BY 1",
        )
    ]


def tables(server: str, database: str, kinds: str = "r") -> list[Table]:
    """Those of somebody."""
    found = rows(
        server,
        database,
        f"""SELECT nspname AS schema, relname AS name, format('%I.%I', nspname, relname) AS path,
          CASE nspname WHEN 'public' THEN relname::text ELSE nspname || '.' || relname END AS label
        FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
        WHERE relkind = ANY ('{{{kinds}}}') AND relpersistence <> 't'
          AND nspname !~ '^(pg_|information_schema$)' AND nspname <> 'relais'
          AND NOT EXISTS
            (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = pg_class.oid AND deptype = 'e')
        ORDER BY 1, 2""",
    )
    return [Table(**each) for each in found]


def counted(server: str, database: str, paths: Sequence[str]) -> dict[str, int]:
    """Rows by path; without those that are not there."""
    if not paths:
        return {}
    all_paths = f"unnest(ARRAY[{', '.join(map(literal, paths))}]::text[])"
    found = rows(server, database, f"SELECT path FROM {all_paths} AS path WHERE to_regclass(path) IS NOT NULL")
    there = {each["path"] for each in found}
    counts = [f"SELECT {literal(path)} AS path, count(*) AS rows FROM {path}" for path in paths if path in there]
    return {each["path"]: each["rows"] for each in rows(server, database, " UNION ALL ".join(counts))} if counts else {}


def in_use(found: Sequence[Table]) -> list[Table]:
    return [each for each in found if not re.search(KEPT, each.schema)]
