"""Questions for PostgreSQL by psql, whose messages admins know. Each raises OSError where no answer comes."""

import os

from relais.postgresql.settings import SERVICE_FILE, server_setting
from relais.postgresql.steps import as_postgres
from relais.system.process import Options, TimedOut, attempt

HERE = "host=/run/postgresql user=postgres dbname=postgres"
# The node that accepts writes, also where sessions have to ask for that.
WRITER = "service=relais target_session_attrs=primary"
PSQL = ("psql", "-XAtq", "-v", "ON_ERROR_STOP=1")


def rows(text: str, server: str = HERE, limit_s: int = 5) -> list[str]:
    """Returns the answer, line by line."""
    return run_client(*PSQL, "-c", text, server, limit_s=limit_s).splitlines()


def run_client(*words: str, limit_s: int) -> str:
    """For psql, and programs that start it."""
    try:
        done = attempt(*words, limit_s=limit_s, options=Options(env=psql_environment()))
    except TimedOut as error:
        raise OSError(f"no answer for {limit_s} s") from error
    if done.code != 0:
        raise OSError(done.error)
    return done.text


def psql_environment() -> dict[str, str]:
    """Debian's /usr/bin/psql first looks for the version, which takes longer than most questions."""
    try:
        path = f"{server_setting('BIN_DIR')}:{os.environ['PATH']}"
    except (OSError, KeyError):
        path = os.environ.get("PATH", os.defpath)
    return {**os.environ, "PATH": path, "PGSERVICEFILE": SERVICE_FILE, "PGCONNECT_TIMEOUT": "3"}


def run_sql(database: str, text: str) -> str:
    """Runs a script here, whatever the admin's settings. As an argument, a name could be a connection string."""
    options = "-c search_path=pg_catalog -c statement_timeout=0 -c default_transaction_read_only=off"
    login = [f"PGDATABASE={database}", f"PGOPTIONS={options}", "PGCLIENTENCODING=UTF8"]
    done = attempt(*as_postgres("env", *login, *PSQL), stdin=text)
    if done.code != 0:
        raise OSError(done.error)
    return done.text
