"""Checks the next version of PostgreSQL, and changes to it on the node that accepts writes."""

import glob
import os
import re
import shlex
import sys
import time

from relais.postgresql.adopt import write_as_owner
from relais.postgresql.catch_up import file_bytes
from relais.postgresql.cluster import Cluster, wake_patroni
from relais.postgresql.move import WAIT
from relais.postgresql.queries import rows
from relais.postgresql.servers import Server, find_server, own_server, require_server
from relais.postgresql.set_aside import SET_ASIDE, folder_mb
from relais.postgresql.settings import PROGRAM, WATCH_UNIT, data_folder, read_object
from relais.postgresql.state import ROOM_MB, answers, free_mb
from relais.postgresql.steps import as_postgres, give_up, give_up_with_journal, read_output, run_or_exit, wait_until
from relais.postgresql.upgrade.phases import UPGRADE, end_old_version, give_up_new_version, note_upgrade, upgrade_locked
from relais.system.process import Options, attempt, start


# ---- Before: upgrade-room and upgrade-aside on the other nodes, upgrade-check here ----
def upgrade_room(version: str) -> None:
    needed = folder_mb(data_folder()) + ROOM_MB * 10
    if not os.path.isdir(f"/usr/lib/postgresql/{version}/bin"):
        give_up(f"PostgreSQL {version} is not installed: apt-get install postgresql-{version}")
    if free_mb() < needed:
        give_up(f"The new copy needs {needed} MB next to the old one, and {free_mb()} MB are free")
    if os.path.ismount(data_folder()):
        give_up(f"{data_folder()} is the top of a file system. Move the data into a folder on it")


def upgrade_aside(_version: str) -> None:
    cluster = Cluster()
    leader = cluster.stored("leader")
    if leader is None or leader == cluster.own:
        give_up("No other node accepts writes")
    run_or_exit("systemctl", "stop", "patroni.service")
    wake_patroni(cluster, leader)


def upgrade_check(version: str) -> None:
    """While the old server runs."""
    with upgrade_locked():
        old = own_server()
        if not os.path.isdir(f"/usr/lib/postgresql/{version}/bin"):
            give_up(f"PostgreSQL {version} is not installed: apt-get install postgresql-{version}")
        slots = rows("SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'logical'")
        if slots:
            give_up(f"Logical replication would end. Drop these slots first: {', '.join(slots)}")
        shared = ("shared_preload_libraries", "max_locks_per_transaction", "max_connections")
        options = " ".join(f"-c {name}={shlex.quote(rows(f'SHOW {name}')[0])}" for name in shared)
        log = f"{old.folder}/pg_wal"
        new = make_next_server(
            old, version, f"--wal-segsize={file_bytes() >> 20}",
            *(["--data-checksums"] if rows("SHOW data_checksums") == ["on"] else []),
            *([f"--waldir={next_path(os.path.realpath(log), old, version)}"] if os.path.islink(log) else []),
        )
        note_upgrade(phase="checked", name=old.name, old=old.version, new=version, options=options)
        complaints = pg_upgrade(old, new, "--check", "--socketdir=/run/postgresql", "--old-port=5432")
        if complaints:
            give_up_new_version()
            give_up(complaints)
        # Otherwise pg_upgrade would write these files to the disk while visitors wait.
        run_or_exit("sync", "--file-system", new.folder)


def next_path(path: str, old: Server, version: str) -> str:
    """On the same disk, because pg_upgrade makes hard links."""
    return path.replace(f"/{old.version}/", f"/{version}/") if f"/{old.version}/" in path else f"{path}-{version}"


def make_next_server(old: Server, version: str, *options: str) -> Server:
    """An empty server with the settings of the old one."""
    there = find_server(version, old.name)
    if there is not None and there.has_data():
        give_up(f"PostgreSQL {version} has other databases here ({there.folder}). Move them away")
    if there is not None:
        run_or_exit("pg_dropcluster", "--stop", version, old.name)
    folder = next_path(old.folder, old, version)
    if os.path.isdir(folder) and os.listdir(folder):
        run_or_exit(SET_ASIDE, folder)
    words = ("--start-conf=manual", "--locale=C.UTF-8", f"--datadir={folder}", version, old.name)
    run_or_exit("pg_createcluster", *words, "--", "--no-sync", *options)
    new = require_server(version, old.name)
    for name in set(os.listdir(old.configuration)) - {"postgresql.conf", "postgresql.base.conf"}:
        if not name.endswith(".backup"):
            run_or_exit("cp", "-a", f"{old.configuration}/{name}", new.configuration)
    text = run_or_exit(*as_postgres("cat", f"{old.configuration}/postgresql.base.conf"))
    for was, now in [(old.folder, folder), *((f"{old.version}{c}{old.name}", f"{version}{c}{old.name}") for c in "/-")]:
        text = text.replace(was, now)
    write_as_owner(f"{new.configuration}/postgresql.conf", text)
    run_or_exit(*as_postgres("cp", f"{old.folder}/postgresql.auto.conf", folder))
    return require_server(version, old.name)


def pg_upgrade(old: Server, new: Server, *options: str) -> str:
    """Returns its complaints; nothing where it succeeds."""
    words = as_postgres(
        f"/usr/lib/postgresql/{new.version}/bin/pg_upgrade", "--link", f"--jobs={os.cpu_count() or 1}",
        "-b", f"/usr/lib/postgresql/{old.version}/bin", "-d", old.folder, "-D", new.folder,
        "-o", f"-c config_file={old.configuration}/postgresql.conf",
        "-O", f"-c config_file={new.configuration}/postgresql.conf {read_object(UPGRADE)['options']}", *options,
    )
    done = attempt(*words, options=Options(cwd=new.folder))
    if done.code == 0:
        return ""
    output = (done.stdout + done.stderr).decode(errors="replace")
    complaints = [line for line in output.splitlines() if line.strip() and not line.endswith(" ok")]
    for path in sorted(glob.glob(f"{new.folder}/pg_upgrade_output.d/*/**/*.*", recursive=True)):
        lines = read_output(*as_postgres("cat", path)).splitlines()
        errors = [line for line in lines if re.search("FATAL|ERROR|LOG: +unr", line)]
        complaints += lines[:6] if path.endswith(".txt") else errors
    return "\n".join(complaints[-14:]) or "pg_upgrade failed"


# ---- The change ----
def upgrade(version: str) -> None:
    cluster = Cluster()
    wait_until(lambda: not cluster.others_complete(), 60, "Another node could still take over the old version")
    # The stop then has little to write.
    rows("CHECKPOINT", limit_s=3600)
    words = [PROGRAM, "upgrade-now", version]
    if start(WAIT, ",".join(cluster.settings["addresses"]), f"{PROGRAM} uses", *words).wait() != 0:
        sys.exit(1)
    end_old_version()
    print("collects statistics for the queries", flush=True)
    run_or_exit(*as_postgres("vacuumdb", "--all", "--analyze-in-stages", "--quiet"))


def upgrade_now(version: str) -> None:
    """Visitors wait. Without the watcher, the node stays the one to which the cluster sends them."""
    cluster, complaints = Cluster(), ""
    run_or_exit("systemctl", "stop", WATCH_UNIT)
    try:
        with upgrade_locked():
            old = own_server()
            if read_object(UPGRADE).get("phase") != "checked" or not cluster.leads() or cluster.others_complete():
                give_up("The nodes have changed their roles since the check")
            new, began = require_server(version, old.name), time.monotonic()
            note_upgrade(phase="linking")
            run_or_exit("systemctl", "stop", "patroni.service")
            complaints = pg_upgrade(old, new)
            if not complaints:
                # After its sync, pg_upgrade starts the server once more without fsync, to undo wal_level=minimal.
                # If a power cut loses that, Patroni can never start it: issue_warnings_and_set_wal_level in check.c.
                run_or_exit("sync", "--file-system", new.folder, f"{new.folder}/pg_wal", new.configuration)
                note_upgrade(phase="switched")
    finally:
        # It goes forward or back by settle_upgrade, as after a power cut.
        read_output("systemctl", "--no-block", "start", "patroni.service")
        until = time.monotonic() + 140
        while not accepts_writes() and time.monotonic() < until:
            time.sleep(0.1)
        read_output("systemctl", "--no-block", "start", WATCH_UNIT)
    if complaints:
        give_up(f"{complaints}\nPostgreSQL {old.version} was started again")
    if not accepts_writes():
        give_up_with_journal(f"PostgreSQL {version} accepts no writes")
    print(f"no writes for {time.monotonic() - began:.1f} s", flush=True)


def accepts_writes() -> bool:
    try:
        return answers(1) and rows("SELECT pg_is_in_recovery()") == ["f"]
    except OSError:
        return False


def upgrade_undo(_version: str) -> None:
    with upgrade_locked():
        phase = read_object(UPGRADE).get("phase")
        if phase in ("switched", "started"):
            give_up("The new version has the data now")
        if phase is not None:
            give_up_new_version()
    run_or_exit("systemctl", "start", "patroni.service", WATCH_UNIT)
