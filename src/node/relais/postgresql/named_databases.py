"""The databases under `names:` in relais.yaml."""

import os

from relais.postgresql.cluster import Cluster
from relais.postgresql.queries import run_sql
from relais.postgresql.servers import own_server
from relais.postgresql.state import look
from relais.postgresql.steps import give_up, run_or_exit, wait_until
from relais.system.files import read_text

# Databases that an apply made here.
MADE = "/var/lib/relais/databases"

# Without rights of its own, a database lets every role connect.
OPEN = "SELECT datname FROM pg_database WHERE datacl IS NULL"

# A role that owns another database, and has nothing in this one, is a neighbour. Any other one may be using it.
RESTRICT = """
BEGIN;
SELECT format('GRANT CONNECT, TEMPORARY ON DATABASE %I TO %I', datname, rolname) FROM pg_database AS own, pg_roles
WHERE datname = :'name' AND rolcanlogin AND (
  NOT EXISTS (SELECT FROM pg_database WHERE datdba = pg_roles.oid AND oid <> own.oid)
  OR EXISTS (SELECT FROM pg_shdepend WHERE dbid = own.oid AND refclassid = 'pg_authid'::regclass
    AND refobjid = pg_roles.oid)
) \\gexec
REVOKE ALL ON DATABASE :"name" FROM PUBLIC;
COMMIT;
"""


def make(user: str, *names: str) -> None:
    """The node that accepts writes makes them; the others get them as they get all else."""
    server = own_server()
    quoted = user.replace('"', '""')

    def is_there(name: str) -> bool:
        return server.sql(f"SELECT 1 FROM pg_database WHERE datname = '{name}'").strip() != ""

    if look(Cluster())["state"] == "ready":
        if not server.sql(f"SELECT 1 FROM pg_roles WHERE rolname = '{user}'").strip():
            server.sql(f'CREATE ROLE "{quoted}" LOGIN')
        for name in names:
            if not is_there(name):
                server.sql(f'CREATE DATABASE "{name}" OWNER "{quoted}"; REVOKE ALL ON DATABASE "{name}" FROM PUBLIC')
    wait_until(lambda: all(map(is_there, names)), 30, "No node made the databases")
    os.makedirs(os.path.dirname(MADE), exist_ok=True)
    with open(MADE, "a") as file:
        file.writelines(f"{name}\n" for name in names)
    run_or_exit("sync", MADE, os.path.dirname(MADE))


def keep_neighbours_out() -> None:
    """On the primary. An earlier relais made its databases without the REVOKE above."""
    made = read_text(MADE).splitlines()
    try:
        for name in run_sql("postgres", OPEN).splitlines():
            if name in made:
                quoted = name.replace("\\", "\\\\").replace("'", "''")
                run_sql("postgres", f"\\set name '{quoted}'{RESTRICT}")
    except OSError as error:
        give_up(f"A database under `names:` still lets every role connect.\n{error}")
