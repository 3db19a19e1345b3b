"""Rows that only this node had: a look into the folder in which they are kept."""

import os
import tempfile

from relais.postgresql.queries import WRITER, rows
from relais.postgresql.steps import run_or_exit
from relais.system.process import Options

TABLES = """SELECT format('%I.%I', nspname, relname) FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
WHERE relkind = 'r' AND nspname !~ '^(pg_|information_schema$)' ORDER BY 1"""


def show_kept(folder: str, database: str = "", table: str = "") -> None:
    """Starts a second server there for the time of the look, which nobody else reaches."""
    folder = os.path.realpath(folder)
    with open(f"{folder}/PG_VERSION") as file:
        programs = f"/usr/lib/postgresql/{file.read().strip()}/bin"
    owner = os.stat(folder)
    as_owner = Options(user=owner.st_uid, group=owner.st_gid)
    with tempfile.TemporaryDirectory(prefix="relais-kept-", dir="/run") as own:
        os.chown(own, owner.st_uid, owner.st_gid)
        # Nothing of the settings that it had: they name files of the server that runs.
        script = 'cd "$1" && : >postgresql.conf && : >pg_ident.conf && echo "local all all trust" >pg_hba.conf'
        run_or_exit("sh", "-c", script, "sh", own, options=as_owner)
        settings = {
            "listen_addresses": "",
            "unix_socket_directories": own,
            "ssl": "off",
            "archive_mode": "off",
            "shared_preload_libraries": "",
        }
        files = {
            "config_file": f"{own}/postgresql.conf",
            "hba_file": f"{own}/pg_hba.conf",
            "ident_file": f"{own}/pg_ident.conf",
        }
        words = " ".join(f"-c {name}='{value}'" for name, value in {**settings, **files, "port": "5432"}.items())
        pg_ctl = (f"{programs}/pg_ctl", "-D", folder)
        run_or_exit(*pg_ctl, "-l", f"{own}/log", "-o", words, "-t", "600", "-w", "start", options=as_owner)
        try:
            server = f"host={own} user=postgres"
            if table:
                dump = (f"{programs}/pg_dump", "--data-only", "--inserts", "--on-conflict-do-nothing", "-t", table)
                print(run_or_exit(*dump, "-d", f"{server} dbname={database}"), end="")
            else:
                list_rows(server)
        finally:
            run_or_exit(*pg_ctl, "-m", "fast", "-w", "stop", options=as_owner)


def list_rows(server: str) -> None:
    """Tables with another number of rows than now come first."""
    found = []
    for name in rows(
        "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate ORDER BY 1",
        f"{server} dbname=postgres",
    ):
        quoted = name.replace("\\", "\\\\").replace("'", "\\'")
        for table in rows(TABLES, f"{server} dbname='{quoted}'"):
            there = rows(f"SELECT count(*) FROM {table}", f"{server} dbname='{quoted}'", limit_s=600)[0]
            try:
                now = rows(f"SELECT count(*) FROM {table}", f"{WRITER} dbname='{quoted}'", limit_s=600)[0]
            except OSError:
                now = "no table"
            found.append((there == now, name, table, there, now))
    for _, name, table, there, now in sorted(found):
        print(f"{name} {table}: {there} rows kept, {now} now")
    print("To see those of one table: the same command, with the database and the table after it.")
