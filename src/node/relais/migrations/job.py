"""Runs a migration in the unit relais-migrate-ID, so that a lost connection does not end it.

migrate stage ID             unpacks the next version of /srv/relais/ID, a tar on stdin
migrate start ID OPTION...   starts the unit with these options of systemd-run, for the Job on stdin
migrate run ID               for that unit: runs the job, and writes its end into the record
migrate enter ID             for run: becomes the command
migrate follow ID            prints its output until it has ended
migrate back-up ID FOLDER... copies the SQLite databases in these folders
migrate passed ID BACKUP     its migration has succeeded, so older backups may go
migrate restore ID BACKUP DATABASE
"""

import grp
import json
import os
import pwd
import signal
import sys
import time
from collections.abc import Callable
from typing import Literal

from relais.contracts.migration import Job, MigrationRecord
from relais.migrations import sqlite_backups
from relais.migrations.next_version import NextVersion
from relais.migrations.volumes import with_volumes
from relais.system import process
from relais.system.addresses import find_held
from relais.system.files import sync_path, touch, write_file

RECORDS = "/var/lib/relais-migrations"
WORK = "/var/cache/relais-migrate"
SITES = "/srv/relais"
MOST_SHOWN_BYTES = 1 << 20


def main() -> None:
    verb, name, *options = sys.argv[1:]
    verbs: dict[str, Callable[..., None]] = {"stage": stage, "start": start, "follow": follow}
    verbs.update(run=run, enter=enter, restore=restore)
    verbs.update({"back-up": back_up, "passed": sqlite_backups.mark_passed})
    try:
        os.makedirs(f"{WORK}/{name}", mode=0o700, exist_ok=True)
        verbs[verb](name, *options)
    except (OSError, KeyError) as error:
        sys.exit(f"relais: {error}")


def next_version(name: str) -> NextVersion:
    return NextVersion(f"{SITES}/{name}", f"{WORK}/{name}/next")


def read_job(name: str) -> Job:
    with open(f"{WORK}/{name}/job.json", encoding="utf-8") as file:
        job: Job = json.load(file)
    return job


def is_running(name: str) -> bool:
    words = ("systemctl", "show", "--property=ActiveState", "--value", f"relais-migrate-{name}.service")
    return process.run(*words).strip() not in ("inactive", "failed")


# ---- For the apply ----
def stage(name: str) -> None:
    if is_running(name):
        raise OSError("another migration still runs")
    next_version(name).unpack()


def back_up(name: str, *folders: str) -> None:
    with with_volumes(folders):
        sqlite_backups.back_up(name, *folders)


def start(name: str, *options: str) -> None:
    if is_running(name):
        raise OSError("another migration still runs")
    output = f"{WORK}/{name}/output"
    touch(output)
    write_file(f"{WORK}/{name}/job.json", sys.stdin.buffer.read())
    unit = (f"--unit=relais-migrate-{name}.service", "--collect", "--service-type=exec", "--quiet")
    log = f"--property=StandardOutput=append:{output}"
    process.run("systemd-run", *unit, log, *options, sys.argv[0], "run", name)


def follow(name: str) -> None:
    with open(f"{WORK}/{name}/output", "a+b") as output:
        output.seek(0)
        is_over = False
        while not is_over:
            time.sleep(0.5)
            is_over = not is_running(name)
            sys.stdout.buffer.write(output.read(MOST_SHOWN_BYTES - output.tell()))
            sys.stdout.buffer.flush()
        if output.read(1):
            print(f"\nThe rest is in {output.name}")


# ---- For the admin ----
def restore(name: str, backup: str, database: str = "") -> None:
    if is_running(name):
        raise OSError("a migration still runs")
    job = read_job(name)
    if "address" not in job or not find_held([job["address"]]):
        raise OSError("this node is not the active one. First bring the service here, with relais move")
    sqlite_backups.restore(name, backup, database)


# ---- In the unit ----
def run(name: str) -> None:
    """A stop of the unit ends this process, too. So the record stays `begun`, whatever the command's exit code is."""
    job = read_job(name)
    # A volume ends the processes that are in its folders when it mounts them.
    os.chdir("/")
    held = find_held([job["address"]] if "address" in job else [])
    with with_volumes(job.get("data_folders", [])) as volumes:
        code = run_on(volumes, sys.argv[0], "enter", name)
    if code is None:
        print("The command was ended, because its mirrored volume has left this node.")
    elif code != 0:
        print(f"The command ended with {f'exit code {code}' if code > 0 else f'signal {-code}'}.")
        note_end(name, "failed")
    elif held and not find_held(held):
        address = job["address"]
        print(f"The command succeeded, but {address} has left this node. Changes to files and SQLite may be lost.")
    else:
        note_end(name, "done")
    if job.get("is_staged"):
        next_version(name).remove()


def run_on(volumes: list[str], *words: str) -> int | None:
    """Returns None if a volume is unmounted meanwhile. A container's own mount would keep it from the other node."""
    with process.start(*words) as command:
        while True:
            code = process.wait_for(command, 0.2)
            if not all(map(os.path.ismount, volumes)):
                command.terminate()
                return None
            if code is not None:
                break
    # Its last writes are on both nodes before the record calls it done.
    for each in volumes:
        sync_path(each)
    return code


def note_end(name: str, state: Literal["done", "failed"]) -> None:
    path = f"{RECORDS}/{name}.json"
    with open(path) as file:
        record: MigrationRecord = json.load(file)
    record["serial"] += 1
    record["last"]["state"] = state
    if state == "done":
        record["done"] = [*record["done"][-99:], record["last"]["version"]]
    write_file(path, json.dumps(record), mode=0o600)


def enter(name: str) -> None:
    job = read_job(name)
    account, start_folder = job.get("user", "root"), job.get("folder", "/")
    user = pwd.getpwuid(int(account)) if account.isdigit() else pwd.getpwnam(account)
    names = (job.get("group") or str(user.pw_gid), *job.get("groups", []))
    group, *others = (int(each) if each.isdigit() else grp.getgrnam(each).gr_gid for each in names)
    variables = {"HOME": user.pw_dir, **os.environ, "USER": user.pw_name, "LOGNAME": user.pw_name}
    if folders := [f"/var/lib/{each.partition(':')[0]}" for each in job.get("state_folders", [])]:
        variables["STATE_DIRECTORY"] = ":".join(folders)
    for folder in folders:
        if not os.path.lexists(folder):
            os.makedirs(folder)
            os.lchown(folder, user.pw_uid, group)
    if job.get("is_staged"):
        next_version(name).mount()
    os.setgroups([*os.getgrouplist(user.pw_name, group), *others])
    os.setgid(group)
    os.setuid(user.pw_uid)
    os.chdir(user.pw_dir if start_folder == "~" else start_folder)
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    os.execve(job["words"][0], job["words"], variables)
