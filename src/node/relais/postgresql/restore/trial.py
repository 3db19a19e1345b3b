"""
The second server, which has the backup. It is there for this alone: what is not wanted from it is deleted in it, and
what is left is copied whole.
"""

import glob
import json
import os
import shutil
import time

from relais.postgresql.restore.sql import HERE, PSQL, THERE, TRIAL, Refused, literal, on, reason, sql
from relais.system.process import attempt, run

UNIT = "relais-backup-trial"

SPARE = 1 << 30

UNDER_WAY = f"Another restore is under way here. If it was cut off, end it there: systemctl stop {UNIT}"


def is_active() -> bool:
    return attempt("systemctl", "is-active", "--quiet", UNIT).code == 0


def start_trial(backup: str) -> None:
    with open(f"{backup}/about.json") as file:
        about = json.load(file)
    if (
        sum(os.path.getsize(path) for path in glob.glob(f"{backup}/*") if not path.endswith("/about.json"))
        != about["bytes"]
    ):
        raise Refused(f"{os.path.basename(backup)} is damaged: its data is shorter than when it was made.")
    end_trial()
    os.mkdir(TRIAL, 0o700)
    free = shutil.disk_usage(TRIAL).free
    if free < 1.1 * about["dataBytes"] + SPARE:
        raise Refused(
            f"The backup needs {about['dataBytes'] / 1e9:.1f} GB to be tried, "
            f"and {TRIAL} has {free / 1e9:.1f} GB free. 1 GB stays free for the database."
        )
    data = unpack(backup)
    with open(f"{data}/PG_VERSION") as file:
        version = file.read().strip()
    program = f"/usr/lib/postgresql/{version}/bin/postgres"
    if not os.path.exists(program):
        raise Refused(
            f"The backup is of PostgreSQL {version}, which is not installed here: apt-get install postgresql-{version}"
        )
    write_settings(data)
    run("chown", "-R", "postgres:postgres", TRIAL)
    start_server([program, "-D", data, f"--config-file={TRIAL}/postgresql.conf"])
    until = time.monotonic() + 600
    while attempt(*PSQL, "-c", "SELECT 1", on(THERE, "postgres")).code != 0:
        if time.monotonic() > until or not is_active():
            journal = attempt("journalctl", "--quiet", f"--unit={UNIT}", "--output=cat", "--lines=20").text
            raise Refused(
                "The backup does not start: "
                + next(
                    (line for line in reversed(journal.splitlines()) if "FATAL" in line or "PANIC" in line),
                    "it takes too long.",
                )
            )
        time.sleep(0.3)


def unpack(backup: str) -> str:
    """The files of tablespaces go beside the others: at their own place are those of the server that runs."""
    data = f"{TRIAL}/data"
    os.mkdir(data, 0o700)
    places = []
    for path in sorted(glob.glob(f"{backup}/*.tar.zst")):
        part = os.path.basename(path)[: -len(".tar.zst")]
        into = {"base": data, "pg_wal": f"{data}/pg_wal"}.get(part, f"{TRIAL}/{part}")
        os.makedirs(into, 0o700, exist_ok=True)
        if part.isdigit():
            places.append(f"{part} {into}\n")
        done = attempt("bash", "-o", "pipefail", "-c", 'zstd -q -dc "$1" | tar -x -C "$2"', "unpack", path, into)
        if done.code != 0:
            raise Refused(f"The backup can't be unpacked: {reason(done.error)}")
    # Without the map PostgreSQL would follow the links to the places in use.
    for link in glob.glob(f"{data}/pg_tblspc/*"):
        os.remove(link)
    if places or os.path.exists(f"{data}/tablespace_map"):
        with open(f"{data}/tablespace_map", "w") as file:
            file.writelines(places)
    return data


def write_settings(data: str) -> None:
    """It follows nobody, and only root and postgres can reach it."""
    for each in ("standby.signal", "recovery.signal", "postgresql.auto.conf"):
        if os.path.exists(f"{data}/{each}"):
            os.remove(f"{data}/{each}")
    try:
        libraries = sql(HERE, "postgres", "SHOW shared_preload_libraries;").strip()
    except Refused:
        libraries = ""
    with open(f"{TRIAL}/pg_hba.conf", "w") as file:
        file.write("local all all trust\n")
    with open(f"{TRIAL}/pg_ident.conf", "w"):
        pass
    wanted = {
        "listen_addresses": "",
        "unix_socket_directories": TRIAL,
        "hba_file": f"{TRIAL}/pg_hba.conf",
        "ident_file": f"{TRIAL}/pg_ident.conf",
        "shared_preload_libraries": libraries,
        "shared_buffers": "128MB",
        "max_connections": "50",
        "max_prepared_transactions": "200",
        # Its data are deleted at the end.
        "fsync": "off",
        "full_page_writes": "off",
        "autovacuum": "off",
    }
    with open(f"{TRIAL}/postgresql.conf", "w") as file:
        file.writelines(f"{key} = {literal(value)}\n" for key, value in wanted.items())


def start_server(words: list[str]) -> None:
    """It ends after 6 hours, whatever becomes of who started it."""
    # The log may have a new tablespace, which PostgreSQL makes again where the server in use has it:
    # nothing can be written there.
    jail = ["ProtectSystem=strict", f"ReadWritePaths={TRIAL}"]
    properties = [
        "RuntimeMaxSec=6h", "User=postgres", "Nice=10", "KillSignal=SIGINT",
        f"ExecStopPost=+/bin/rm -rf {TRIAL}",
        *jail,
    ]
    run("systemd-run", "--quiet", "--collect", f"--unit={UNIT}", *(f"--property={each}" for each in properties), *words)


def end_trial() -> None:
    attempt("systemctl", "stop", UNIT)
    shutil.rmtree(TRIAL, ignore_errors=True)
