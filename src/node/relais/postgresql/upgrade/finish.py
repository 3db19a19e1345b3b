"""After the change: upgrade-follow on the other nodes, upgrade-finish on the one that accepts writes."""

import json
import os
import re

from relais.postgresql.cluster import Cluster
from relais.postgresql.queries import PSQL, rows
from relais.postgresql.servers import servers
from relais.postgresql.set_aside import set_aside
from relais.postgresql.set_up import join
from relais.postgresql.settings import data_folder, own_version
from relais.postgresql.steps import as_postgres, run_or_exit, wait_until
from relais.postgresql.upgrade.change import accepts_writes, make_next_server
from relais.postgresql.upgrade.phases import UPGRADE, end_old_version, forget_log
from relais.system.process import Options

# Indexes whose order comes from a library that the new release has replaced, and the name for REINDEX.
SORTED_BY_LIBRARY = """
SELECT CASE WHEN indisexclusion THEN '' ELSE 'CONCURRENTLY ' END || indexrelid::regclass
FROM pg_index JOIN pg_class ON pg_class.oid = indexrelid, pg_database
WHERE datname = current_database() AND indexrelid >= 16384 AND relkind = 'i' AND relpersistence <> 't' AND indisvalid
  AND EXISTS (SELECT FROM pg_collation WHERE oid = ANY (indcollation::oid[]) AND CASE collprovider
    WHEN 'd' THEN datlocprovider = 'i' OR datcollate !~ '^(C|POSIX)([.]|$)'
    ELSE collprovider = 'i' OR collcollate !~ '^(C|POSIX)([.]|$)' END)"""

# Left by a REINDEX CONCURRENTLY that was cut off.
HALF_BUILT = """
SELECT format('DROP INDEX CONCURRENTLY %s', indexrelid::regclass) FROM pg_index JOIN pg_class ON oid = indexrelid
WHERE NOT indisvalid AND relname ~ '_cc(new|old)[0-9]*$' AND relnamespace <> 'pg_toast'::regnamespace"""

REFRESH = """
SELECT format('ALTER DATABASE %I REFRESH COLLATION VERSION', datname) FROM pg_database
WHERE datname = current_database() AND datcollversion <> pg_database_collation_actual_version(oid)
UNION ALL SELECT format('ALTER COLLATION %s REFRESH VERSION', oid::regcollation) FROM pg_collation
WHERE oid >= 16384 AND collversion <> pg_collation_actual_version(oid)"""


def upgrade_follow(version: str) -> None:
    """The data of the old version are set aside. They are the way back, without the entries since."""
    cluster = Cluster()

    def is_led() -> bool:
        others = [cluster.ask("/patroni", node=node) for node in cluster.nodes if node != cluster.own]
        return any(each.get("server_version", 0) // 10000 == int(version) for each in others)

    wait_until(lambda: is_led() or cluster.leads(), 120, f"PostgreSQL {version} runs on no other node")
    old = next((each for each in servers() if each.folder == data_folder() and each.version != version), None)
    if old is not None:
        run_or_exit("systemctl", "stop", "patroni.service")
        forget_log()
        make_next_server(old, version)
        if os.listdir(old.folder):
            run_or_exit("cp", "-aT", old.configuration, f"{old.folder}/configuration")
            kept = set_aside(old.folder)
            # This name tells relais status that no entry is only there.
            if re.fullmatch("/var/lib/postgresql/[^/]+/[^/]+", kept):
                os.rename(kept, f"{kept}-former")
        run_or_exit("pg_dropcluster", old.version, old.name)
    if own_version() != version:
        run_or_exit("systemctl", "stop", "patroni.service")
    join()


def upgrade_finish(_version: str) -> None:
    wait_until(accepts_writes, 120, "PostgreSQL accepts no writes here")
    end_old_version()
    reindex = f"SELECT 'REINDEX INDEX ' || name FROM ({SORTED_BY_LIBRARY}) AS found(name)"
    script = "".join(f"{query} \\gexec\n" for query in (HALF_BUILT, reindex, REFRESH))
    # A change that was cut off has no statistics yet.
    script += "SELECT 'ANALYZE' WHERE NOT EXISTS (SELECT FROM pg_statistic WHERE starelid >= 16384) \\gexec\n"
    for name in json.loads(rows("SELECT json_agg(datname) FROM pg_database WHERE datallowconn")[0]):
        print(name, flush=True)
        environment = {**os.environ, "PGDATABASE": name, "PGOPTIONS": "-c statement_timeout=0 -c lock_timeout=0"}
        run_or_exit(*as_postgres(*PSQL), stdin=script, options=Options(env=environment))
    os.remove(UPGRADE)
