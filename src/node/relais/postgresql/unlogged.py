"""
PostgreSQL does not replicate unlogged tables. So each becomes logged, unless its comment has "relais: local".

An event trigger does that in the transaction that creates the table. As a part of the built-in extension plpgsql, it
is in no dump: only a superuser could load one that has it.
"""

import contextlib

from relais.postgresql.queries import run_sql

# single.py removes it, and needs.sh looks for it.
GUARD = """
SET lock_timeout = '3s';
SELECT NOT EXISTS (SELECT FROM pg_event_trigger WHERE evtname = 'relais_logged') AS is_new \\gset
\\if :is_new
BEGIN;
CREATE OR REPLACE FUNCTION pg_catalog.relais_logged() RETURNS event_trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $body$
DECLARE
  statement text;
BEGIN
  FOR statement IN {statements} AND oid IN (
    SELECT objid FROM pg_event_trigger_ddl_commands() WHERE classid = 'pg_class'::regclass
  ) LOOP
    EXECUTE statement;
  END LOOP;
END $body$;
CREATE EVENT TRIGGER relais_logged ON ddl_command_end EXECUTE FUNCTION pg_catalog.relais_logged();
ALTER EVENT TRIGGER relais_logged ENABLE ALWAYS;
ALTER EXTENSION plpgsql ADD FUNCTION pg_catalog.relais_logged();
ALTER EXTENSION plpgsql ADD EVENT TRIGGER relais_logged;
COMMIT;
\\endif
"""

# The sequence of a column goes with its table.
STATEMENTS = """
SELECT format('ALTER %s %s SET LOGGED', CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END, oid::regclass)
FROM pg_class WHERE relpersistence = 'u' AND coalesce(obj_description(oid, 'pg_class'), '') NOT LIKE '%relais: local%'
  AND (relkind = 'r' OR relkind = 'S' AND NOT EXISTS (
    SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = pg_class.oid AND deptype IN ('a', 'i')
  ))"""

DATABASES = """
SELECT encode(convert_to(datname, 'UTF8'), 'hex') FROM pg_database WHERE datallowconn AND datconnlimit > -2"""


def make_logged() -> None:
    """On the primary. Raises OSError with the reasons for which tables stay unlogged."""
    guard = GUARD.format(statements=STATEMENTS)
    # `createdb -T template0` copies the trigger from there.
    run_sql("postgres", "ALTER DATABASE template0 ALLOW_CONNECTIONS true")
    errors = []
    try:
        run_sql("template0", guard)
    finally:
        run_sql("postgres", "ALTER DATABASE template0 ALLOW_CONNECTIONS false")
    for name in (bytes.fromhex(line).decode() for line in run_sql("postgres", DATABASES).split()):
        try:
            run_sql(name, guard)
            convert_tables(name)
        except OSError as error:
            errors.append(f"{name}: {error}")
    if errors:
        raise OSError("\n".join(errors))


def convert_tables(database: str) -> None:
    """A table can be logged only after those that it references. So this goes on as long as any succeeds."""
    convert = f"SET lock_timeout = '3s';\n{STATEMENTS} \\gexec"
    count = f"SELECT count(*) FROM ({STATEMENTS}) AS each"
    before, left = 0, int(run_sql(database, count))
    while left not in (0, before):
        with contextlib.suppress(OSError):
            run_sql(database, f"\\unset ON_ERROR_STOP\n{convert}")
        before, left = left, int(run_sql(database, count))
    if left:
        run_sql(database, convert)
