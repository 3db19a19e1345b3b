"""Statements for the account and the database that the image of a database would have made."""

import glob


def psql_as_postgres() -> list[str]:
    """Visitors wait for it. Debian's /usr/bin/psql first chooses among the servers, which takes longer than a query."""
    programs, sockets = glob.glob("/usr/lib/postgresql/*/bin/psql"), glob.glob("/run/postgresql/.s.PGSQL.*[0-9]")
    psql = programs[0] if len(programs) == 1 and sockets == ["/run/postgresql/.s.PGSQL.5432"] else "psql"
    return ["runuser", "-u", "postgres", "--", psql, "-XAtq", "-v", "ON_ERROR_STOP=1"]


def for_postgresql(user: str, password: str, database: str) -> str:
    """For psql. A standby refuses the last statement. The password stays out of the server's log.

    Containers are about to use the database, so it loses the mark of postgresql.py, if it still has it.
    """
    return f"""SET log_min_error_statement = panic;
SET log_statement = none;
SELECT 'CREATE ROLE "{user}" LOGIN CREATEDB' WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = '{user}') \\gexec
SELECT 'CREATE DATABASE "{database}" OWNER "{user}"'
  WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = '{database}') \\gexec
SELECT 'COMMENT ON ROLE "{user}" IS NULL', CASE WHEN oid <> 10 THEN 'ALTER ROLE "{user}" NOSUPERUSER' END FROM pg_roles
  WHERE rolname = '{user}' AND shobj_description(oid, 'pg_authid') = 'relais: its database is not complete' \\gexec
{close_database(user, database)}
SELECT format('ALTER ROLE "{user}" PASSWORD %L', convert_from('\\x{password.encode().hex()}', 'UTF8'))
  WHERE {password != ""} \\gexec
"""


def close_database(user: str, database: str) -> str:
    """Keeps out the accounts of other databases, which would see the names of its tables. An admin's own grants stay.

    Each account that may use it today keeps that right. The statements of one cell of \\gexec are one transaction.
    The stack's own account may change later. All accounts need `postgres`, to create a database.
    """
    grant = "format('GRANT CONNECT, TEMPORARY ON DATABASE %I TO %I;', own.datname, rolname)"
    own = f"pg_database AS own WHERE datname = '{database}' AND datname <> 'postgres' AND NOT pg_is_in_recovery()"
    return f"""SELECT concat((SELECT string_agg({grant}, '') FROM pg_roles AS account WHERE rolcanlogin AND (
    NOT EXISTS (SELECT FROM pg_database WHERE datdba = account.oid AND oid <> own.oid) OR rolname = '{user}'
    OR EXISTS (SELECT FROM pg_shdepend WHERE dbid = own.oid AND refclassid = 'pg_authid'::regclass
      AND pg_has_role(account.oid, refobjid, 'MEMBER')))), format('REVOKE ALL ON DATABASE %I FROM PUBLIC', datname))
  FROM {own} AND datacl IS NULL \\gexec
SELECT {grant} FROM pg_roles, {own}
  AND rolname = '{user}' AND NOT has_database_privilege(rolname, datname, 'CONNECT') \\gexec"""


def for_mariadb(user: str, password: str, database: str, collation: str = "") -> str:
    quoted = password.replace("\\", "\\\\").replace("'", "''")
    # In a grant, _ stands for any character.
    pattern = database.replace("_", "\\_")
    collate = f" COLLATE `{collation}`" if collation else ""
    text = f"SET sql_mode = ''; CREATE DATABASE IF NOT EXISTS `{database}` CHARACTER SET utf8mb4{collate};\n"
    for account in (f"'{user}'@'localhost'", f"'{user}'@'127.0.0.1'"):
        text += f"CREATE USER IF NOT EXISTS {account} IDENTIFIED BY '{quoted}';\n"
        text += f"ALTER USER {account} IDENTIFIED BY '{quoted}'; GRANT ALL ON `{pattern}`.* TO {account};\n"
    return text
