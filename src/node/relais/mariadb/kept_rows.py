"""The verb `kept`: what only data that were kept have.

They are started as a second server, which nobody else reaches, and each row that the database lacks is printed as SQL.
"""

import os
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from relais.clients.mariadb import AS_MYSQL, OWN_OPTIONS, run_sql
from relais.mariadb.data_folder import find_data_folder
from relais.mariadb.machine import call, delete, find_all, now, read
from relais.system.output import log
from relais.system.paths import PROGRAMS
from relais.system.process import DEVNULL, PIPE, Failed, attempt, start

UNIT = "relais-kept-data"
POSTGRESQL = f"{PROGRAMS}/database-postgresql"

TABLES = """SELECT table_schema, table_name FROM information_schema.tables WHERE table_type = 'BASE TABLE'
AND table_schema NOT IN ('mysql', 'sys', 'performance_schema', 'information_schema', 'relais') ORDER BY 1, 2"""

# One line for each row, the same on both sides where the row is the same.
DUMP = rf"""export LC_ALL=C
socket=$1 database=$2 table=$3 way=$4
rows() {{
  "$@" --default-character-set=utf8mb4 --single-transaction --skip-add-locks --skip-extended-insert \
    --complete-insert --hex-blob --compact "$database" "$table"
}}
there() {{ rows mariadb-dump --no-defaults --socket="$socket" "$@"; }}
here() {{ rows {" ".join((*AS_MYSQL, "mariadb-dump", *OWN_OPTIONS))} "$@"; }}
[ "$way" = compare ] || {{ there; exit; }}
there --no-create-info | sort | comm -23 - <(here --no-create-info | sort)
"""

HEADING = b"""\
-- These rows are not in the database, or differ there. A row that was changed or deleted since
-- is listed in its old state: look it up before you enter it again. If another row has taken
-- its ID since, it gives error 1062, and is still missing: enter it with a new ID.
"""


def print_missing(folder: str = "", *words: str) -> None:
    if folder and os.path.exists(f"{folder}/PG_VERSION") and os.access(POSTGRESQL, os.X_OK):
        os.execv(POSTGRESQL, [POSTGRESQL, "kept", folder, *words])
    if not folder.startswith("/") or not os.path.exists(f"{folder}/ibdata1"):
        log("Name the folder with the data, as relais status has it: database kept /var/lib/mysql.kept-…")
        sys.exit(64)
    if os.path.exists(f"{folder}/aria_log_control") and folder == find_data_folder():
        log(f"{folder} has the data in use.")
        sys.exit(64)
    if is_active():
        log(f"Another comparison is under way here. If it was cut off: systemctl stop {UNIT}")
        sys.exit(1)
    try:
        try:
            with open(sys.stdout.fileno(), "wb", closefd=False) as output:
                output.writelines(list_missing(start_kept(folder)))
        finally:
            call("systemctl", "stop", f"{UNIT}.service", output=DEVNULL)
    except OSError as error:
        log(str(error))
        sys.exit(1)


def start_kept(folder: str) -> str:
    """Returns its socket. Nobody but root and mysql gets at that, so it asks for no passwords."""
    socket, errors = f"{folder}/relais.sock", f"{folder}/relais.log"
    delete(errors)
    call("chown", "mysql:", folder)
    if not call(
        *("systemd-run", "--quiet", "--collect", f"--unit={UNIT}"),
        *("--property=RuntimeMaxSec=6h", "--property=User=mysql", "--property=Nice=10"),
        *("mariadbd", "--no-defaults", f"--datadir={folder}", f"--socket={socket}"),
        *(f"--pid-file={folder}/relais.pid", f"--log-error={errors}"),
        *("--skip-networking", "--skip-grant-tables", "--skip-log-bin", "--innodb-buffer-pool-size=128M"),
    ):
        raise Failed("systemd-run failed")
    until = now() + 600
    while not (Path(socket).is_socket() and call(*client_of(socket), "-e", "DO 1", output=DEVNULL)):
        if now() >= until or not is_active():
            lines = find_all("(.*ERROR.*)", read(errors))
            raise Failed("\n".join([f"The data in {folder} do not start:", *lines, f"Its log: {errors}"]))
        time.sleep(0.3)
    return socket


def is_active() -> bool:
    return call("systemctl", "is-active", "--quiet", UNIT)


def client_of(socket: str) -> tuple[str, ...]:
    return "mariadb", "--no-defaults", f"--socket={socket}"


def list_missing(socket: str) -> Iterator[bytes]:
    is_read, output = run_sql(TABLES, 60)
    if not is_read:
        raise Failed(f"The database does not answer: {output.rstrip()}")
    present = set(output.split("\n"))
    listing = attempt(*client_of(socket), "--default-character-set=utf8mb4", "-NBe", TABLES)
    if listing.code != 0:
        raise Failed(f"The kept tables can't be listed: {listing.error.rstrip()}")
    kept = os.fsdecode(listing.stdout)
    used = None
    for line in filter(None, kept.split("\n")):
        database, _, table = line.partition("\t")
        for row in dump_rows(socket, database, table, "compare" if line in present else "all"):
            if used is None:
                yield HEADING
            if used != database:
                yield os.fsencode(f"USE `{database}`;\n")
            used = database
            yield row
    if used is None:
        yield b"-- Nothing is missing.\n"


def dump_rows(socket: str, database: str, table: str, way: str) -> Iterator[bytes]:
    with start("bash", "-o", "pipefail", "-c", DUMP, "relais", socket, database, table, way, stdout=PIPE) as dump:
        yield from dump.stdout or ()
    if dump.returncode != 0:
        raise Failed(f"{database}.{table} can't be read")
