"""The databases under `names:` in relais.yaml."""

import os

from relais.postgresql.cluster import Cluster
from relais.postgresql.servers import own_server
from relais.postgresql.state import look
from relais.postgresql.steps import run_or_exit, wait_until

# Databases that an apply made here.
MADE = "/var/lib/relais/databases"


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
