"""The verbs `hand-over` and `convert`: planned work waits until another node has all rows."""

import os
import sys
import time

from relais.clients.mariadb import run_sql
from relais.clients.mariadb_tables import describe_tables, list_unconverted
from relais.mariadb.cluster import has_visitors, own_name, read_settings, ready_elsewhere
from relais.mariadb.data_folder import find_data_folder, list_unsafe_here
from relais.mariadb.machine import first_line, now, to_number
from relais.mariadb.server import IN_GROUP, Server
from relais.system.output import log, report
from relais.system.paths import TABLE_CONVERSION


def hand_over(to: str | None = None, server: Server | None = None) -> None:
    server, since, is_reported = server or Server(), now(), False
    if not set(read_settings()["nodes"]) - {own_name()}:
        return
    refuse_unsafe_tables(server)
    whom = "another node" if to is None else to
    while not any(to in (None, node) for node in ready_elsewhere()):
        # This node does not have all data either, so nothing is lost when it leaves.
        if server.recall()["state"] not in (*IN_GROUP, "closed"):
            return
        if not is_reported:
            report(f"waits until {whom} has all data of the database")
            is_reported = True
        # While it gets a copy it is not ready, and this node says that it gives one.
        if "Donor" in run_sql("SHOW STATUS LIKE 'wsrep_local_state_comment'", 3).output:
            since = now()
        if now() - since > 120:
            log(f"{whom} does not have all data of the database, and gets none")
            sys.exit(1)
        time.sleep(0.5)


def refuse_unsafe_tables(server: Server) -> None:
    """Equal checksums would not help: visitors write until the address has moved."""
    if not has_visitors() or server.recall()["state"] != "ready":
        return
    if ready_elsewhere():
        await_conversion()
    if tables := [table for table in list_unsafe_here() if table.has_lasting_rows]:
        log(f"rows of {describe_tables(tables)} may be on {own_name()} only. First run: relais tables convert")
        sys.exit(1)


def await_conversion() -> None:
    """The watchers do it: see watch/conversion.py.

    It waits as long as one is at work, and half a minute for the next attempt.
    """
    data = find_data_folder()
    if data is None:
        return
    until, is_reported = now() + 30, False
    while now() < until and (tables := list_unconverted(data)):
        if not is_reported:
            report(f"waits until these tables are InnoDB: {describe_tables(tables)}")
            is_reported = True
        if os.path.isdir(f"/proc/{to_number(first_line(f'{TABLE_CONVERSION}.converts'))}"):
            until = now() + 30
        time.sleep(0.5)
