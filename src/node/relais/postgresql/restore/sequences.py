"""No number of a lost row is given to another one, since rows elsewhere may refer to it."""

import os

from relais.postgresql.restore.compare import REPORT
from relais.postgresql.restore.sql import STAGE, THERE, TRIAL, Row, literal, rows, sql, writer

# Sequences by their paths.
Counters = dict[str, Row]


def go_on_counting(
    database: str, loaded: str, began: Counters, now: Counters, schema: str | None = None, home: str | None = None
) -> None:
    """The loaded sequences are in `schema`, and go to `home`."""
    given = given_numbers(database)
    for path, each in sorted(counters(writer(), loaded, schema, home).items()):
        at_home = each["at_home"]
        present = now.get(at_home)
        if present:
            # Visitors go on writing until the exchange.
            last = present["last"] + 10 * (present["last"] - began.get(at_home, present)["last"])
        else:
            # Nobody knows how many rows a deleted table got after the backup: as many as ever before,
            # but not all that are left.
            last = max(each["last"], given.get(at_home, 0))
            # Unless the log was applied up to the statement that deleted the table.
            if not os.path.exists(f"{TRIAL}/complete"):
                last += max(0, min(10_000_000, max(10_000, last), (each["max"] - last) // 4))
        last = min(last, each["max"])
        if last > each["last"]:
            sql(writer(), loaded, f"SELECT setval({literal(path)}, {last});")
            note_given(database, at_home, last)
            table = (present or each)["of"].replace(f"{STAGE}.", "" if home == "public" else f"{home}.")
            REPORT["numbers"].append(
                {"table": f"{database}.{table}", "from": each["last"] + 1, "to": last, "isKnown": present is not None}
            )


def counters(server: str, database: str, schema: str | None = None, home: str | None = None) -> Counters:
    """Sequences that count upwards, by path. at_home is the path that each has once its table is in the schema home."""
    found = rows(
        server,
        database,
        f"""SELECT format('%I.%I', nspname, c.relname) AS path,
          format('%I.%I', {'nspname' if home is None else literal(home)}, c.relname) AS at_home,
          coalesce((SELECT refobjid::regclass::text FROM pg_depend WHERE classid = 'pg_class'::regclass
          AND objid = c.oid AND refclassid = 'pg_class'::regclass AND deptype IN ('a', 'i') LIMIT 1),
          c.oid::regclass::text) AS of,
          coalesce(pg_sequence_last_value(c.oid), seqstart - seqincrement) AS last, seqmax AS max
        FROM pg_sequence JOIN pg_class AS c ON c.oid = seqrelid JOIN pg_namespace ON pg_namespace.oid = relnamespace
        WHERE seqincrement > 0 AND NOT seqcycle {'' if schema is None else f'AND nspname = {literal(schema)}'}""",
    )
    return {each["path"]: each for each in found}


def given_numbers(database: str) -> dict[str, int]:
    """A later restore of a deleted table has to know how far an earlier one went. Backups hold this list, too."""
    given: dict[str, int] = {}
    for server in (THERE, writer()):
        if not rows(server, "postgres", "SELECT WHERE to_regclass('relais.given_numbers') IS NOT NULL"):
            continue
        for each in rows(
            server, "postgres", f"SELECT sequence, last FROM relais.given_numbers WHERE database = {literal(database)}"
        ):
            given[each["sequence"]] = max(each["last"], given.get(each["sequence"], 0))
    return given


def note_given(database: str, sequence: str, last: int) -> None:
    values = f"{literal(database)}, {literal(sequence)}, {last}"
    sql(
        writer(),
        "postgres",
        f"""CREATE SCHEMA IF NOT EXISTS relais;
CREATE TABLE IF NOT EXISTS relais.given_numbers
  (database text, sequence text, last bigint NOT NULL, PRIMARY KEY (database, sequence));
INSERT INTO relais.given_numbers VALUES ({values}) ON CONFLICT (database, sequence) DO UPDATE SET last = {last};""",
    )
