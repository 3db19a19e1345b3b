"""The verb `state`, with the reasons why visitors wait for a server that runs.

It is asked for `relais status` only, and nothing moves because of it. cause-findings.ts and tables/findings.ts in
subjects/database/mariadb/ read it.
"""

import os

from relais.clients.mariadb_tables import describe_tables
from relais.mariadb.causes import find_causes
from relais.mariadb.cluster import has_visitors
from relais.mariadb.data_folder import list_unsafe_here
from relais.mariadb.machine import clock, find_all, first_line, read, to_number
from relais.mariadb.places import KILLED_FOR_MEMORY, UPGRADE_FAILURE
from relais.mariadb.server import Json, Server, format_json
from relais.mariadb.upgrade import read_upgrade_failure
from relais.system.output import report

SHOW_KILL_S = 600
# The last comparison of the nodes has left a line there for each table that differs.
COMPARISON = "/var/lib/relais/tables-compared"


def print_report() -> None:
    found = Server().recall()
    killed_at = to_number(first_line(KILLED_FOR_MEMORY))
    if abs(clock() - killed_at) < SHOW_KILL_S:
        found["killedForMemory"] = killed_at
    if os.path.exists(UPGRADE_FAILURE):
        found["upgradeFails"] = read_upgrade_failure()
    if found["state"] in ("ready", "refusing"):
        if os.geteuid() == 0:
            found |= report_tables()
        found |= find_causes()
    report(format_json({**found, "serving": has_visitors()}))


def report_tables() -> Json:
    unsafe = list_unsafe_here()
    found = {
        "unsafeTables": describe_tables([table for table in unsafe if table.has_lasting_rows]),
        "memoryTables": describe_tables([table for table in unsafe if not table.has_lasting_rows]),
        "differingTables": find_all("(.+)", read(COMPARISON)),
    }
    return {key: value for key, value in found.items() if value}
