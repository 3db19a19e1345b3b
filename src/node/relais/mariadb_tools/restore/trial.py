"""The second server, which has the backup."""

import json
import os
import shutil
import time
from contextlib import suppress

from relais.contracts.nightly import About
from relais.mariadb_tools.program import Refused, split_lines
from relais.mariadb_tools.restore.servers import HERE, THERE, TRIAL, literal
from relais.system.files import read_text, write_file
from relais.system.process import start, succeeds

UNIT = "relais-backup-trial"
SPARE_BYTES = 1 << 30

UNPACK = 'zstd -q -dc "$1" | mbstream -x -C "$2"'
PREPARE = 'mariadb-backup --prepare --target-dir="$1" >"$1/relais.log" 2>&1 || { tail -n3 "$1/relais.log" >&2; false; }'
# Root may have had a password when the backup was made.
ADMIT_ROOT = """CREATE OR REPLACE USER root@localhost IDENTIFIED VIA unix_socket;
GRANT ALL ON *.* TO root@localhost WITH GRANT OPTION;
"""


def is_active() -> bool:
    return succeeds("systemctl", "is-active", "--quiet", UNIT)


def start_trial(folder: str, name: str) -> None:
    unpack(folder, name)
    write_file(f"{TRIAL}/relais.sql", ADMIT_ROOT, is_durable=False)
    call("chown", "-R", "mysql:mysql", TRIAL)
    # It ends after 6 hours, whatever becomes of who started it.
    properties = ["RuntimeMaxSec=6h", "User=mysql", "Nice=10", f"ExecStopPost=+/bin/rm -rf {TRIAL}"]
    call(
        "systemd-run", "--quiet", "--collect", f"--unit={UNIT}", *(f"--property={each}" for each in properties),
        "mariadbd", f"--defaults-file={TRIAL}/backup-my.cnf", f"--datadir={TRIAL}", f"--socket={TRIAL}/socket",
        f"--pid-file={TRIAL}/pid", f"--log-error={TRIAL}/relais.log", f"--init-file={TRIAL}/relais.sql",
        "--skip-networking", "--wsrep-on=OFF", "--skip-log-bin", "--skip-slave-start", "--event-scheduler=OFF",
        "--innodb-buffer-pool-size=128M", "--max-allowed-packet=1G",
    )
    until = time.monotonic() + 600
    while not os.path.exists(f"{TRIAL}/socket") or THERE.attempt("SELECT 1") is not None:
        if time.monotonic() > until or not is_active():
            errors = [line for line in split_lines(read_text(f"{TRIAL}/relais.log")) if "ERROR" in line]
            raise Refused("\n".join(["The backup does not start:", *errors]))
        time.sleep(0.3)


def unpack(folder: str, name: str) -> None:
    with open(f"{folder}/{name}/about.json", "rb") as file:
        about: About = json.load(file)
    data, length = f"{folder}/{name}/data.xb.zst", 0
    with suppress(OSError):
        length = os.path.getsize(data)
    if length != about["bytes"]:
        raise Refused(f"{name} is damaged: its data is shorter than when it was made.")
    end_trial()
    os.mkdir(TRIAL)
    free = shutil.disk_usage(TRIAL).free
    if free < 1.1 * about["dataBytes"] + SPARE_BYTES:
        raise Refused(
            f"The backup needs {about['dataBytes'] / 1e9:.1f} GB to be tried, "
            f"and {TRIAL} has {free / 1e9:.1f} GB free. 1 GB stays free for the database."
        )
    for script, *values in (UNPACK, data, TRIAL), (PREPARE, TRIAL):
        call("bash", "-o", "pipefail", "-c", script, "relais", *values, why="The backup can't be unpacked.")


def copy_settings() -> None:
    """Those that change what a statement does."""
    for name in "sql_mode", "collation_server", "time_zone":
        THERE.execute(f"SET GLOBAL {name} = {literal(HERE.value(f'SELECT @@GLOBAL.{name}'))}")


def end_trial() -> None:
    succeeds("systemctl", "stop", UNIT)
    succeeds("rm", "-rf", TRIAL)


def call(*words: str, why: str = "") -> None:
    """The admin gets its own errors, too."""
    if start(*words).wait() != 0:
        raise Refused(why or f"{words[0]} failed.")
