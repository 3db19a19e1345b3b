"""The command test: restores everything from the store, and not from what this node has."""

import json
import os
import shutil
import sys
import time
from typing import NamedTuple

from relais.contracts.offsite import RestoreTest
from relais.contracts.restore import Passed
from relais.offsite.about import ABOUT, check_about, fetch_machine, file_in_force
from relais.offsite.chain import send_base, send_log
from relais.offsite.disk import read_record
from relais.offsite.engine import Engine
from relais.offsite.engines import ENGINES
from relais.offsite.files import list_sent, send_all_files
from relais.offsite.folders import mirrored_folders
from relais.offsite.formats import About, Snapshot
from relais.offsite.programs import FAILURES, Refused, pipe
from relais.offsite.recovery import end_second_server, open_stored, recover, second_server
from relais.offsite.restic import restic_words
from relais.offsite.snapshots import IDLE_S, first_usable, list_snapshots, newest_first, sent_files
from relais.offsite.state import ETC, HOME, SETTINGS, alone, note
from relais.offsite.times import has_passed, time_text
from relais.offsite.turns import era_by_hand
from relais.offsite.volumes import has_unused_volume, is_new
from relais.system.locks import is_worked_on
from relais.system.package import Inputs
from relais.system.waiting import wait_until


class Compared(NamedTuple):
    rows: int
    missing: int
    # Some of those in which rows are missing.
    tables: list[str]


def verify() -> None:
    """Its result stays in the state until the next one."""
    began, inputs, is_of_apply = time.monotonic(), Inputs(f"{ETC}/settings.json"), is_worked_on()
    result: RestoreTest = {"at": 0, "seconds": 0}
    try:
        databases = [verify_database_between_restarts(engine) for engine in ENGINES]
        result["files"] = verify_files_between_clean_ups()
        if databases:
            result["rows"] = sum(each.rows for each in databases)
            result["missing"] = sum(each.missing for each in databases)
            result["tables"] = [table for each in reversed(databases) for table in each.tables]
    except FAILURES as why:
        result["why"] = str(why)
        # An apply may have taken away a folder that this process still knows.
        wait_until(lambda: is_of_apply or not is_worked_on(), 900, 2)
        if inputs.has_changed() and os.path.exists(sys.argv[0]):
            os.execv(sys.executable, sys.orig_argv)
    result["at"], result["seconds"] = int(time.time()), round(time.monotonic() - began)
    note(test=result)
    print(json.dumps(result))


def verify_database_between_restarts(engine: Engine) -> Compared:
    """A restart of the database says nothing about the backups. New keys need three of them."""
    for _ in range(3):
        try:
            return verify_database(engine)
        except FAILURES:
            if not await_restart(engine):
                raise
    return verify_database(engine)


def await_restart(engine: Engine) -> bool:
    """Returns whether the database was starting, or an apply was under way, and that is over."""

    def is_restarting() -> bool:
        return is_worked_on() or engine.ask_role() in ("joining", "copying")

    until = time.monotonic() + 900
    if not is_restarting():
        return False
    while time.monotonic() < until:
        time.sleep(5)
        if not is_restarting():
            return True
    return False


def verify_database(engine: Engine) -> Compared:
    with second_server(engine):
        send_base(engine, lambda: era_by_hand("log"))
        with alone(engine.base):
            mark = engine.mark()
            snapshot = send_log(engine, era_by_hand("log"))
        recover(engine, open_stored(engine, snapshot), mark.stop)
        wanted, restored = mark.count_in_use(), mark.count_restored()
        end_second_server(engine)
    missing = {table: count - restored[table] for table, count in wanted.items() if count > restored[table]}
    return Compared(sum(restored.values()), sum(missing.values()), sorted(missing)[:5])


def verify_files_between_clean_ups() -> int:
    """It reads without a lock, so a clean-up may repack what its index names. A lost file is still missing then."""
    try:
        return verify_files()
    except FAILURES as why:
        if "does not exist" not in str(why):
            raise
    return verify_files()


def verify_files() -> int:
    """Returns their number. restic compares each piece with its digest. No room is needed for the folders."""
    # A restore passes over what a waiting node sends. The first files of the other one may still be on their way.
    began = time.monotonic()
    while era_by_hand("all") == 0 and not list_sent() and not has_passed(IDLE_S, began):
        time.sleep(2)
    # After a first apply, this node may not know yet that a volume has got its file system.
    while has_unused_volume() and not has_passed(30, began):
        time.sleep(2)
    send_all_files(era_by_hand("all"))
    old = f"{HOME}/tested"
    passed: list[Passed] = []

    def open_files(snapshot: Snapshot) -> Snapshot:
        fetch_machine(snapshot["id"], old)
        check_about(read_record(old + ABOUT))
        return snapshot

    try:
        chosen = first_usable(newest_first(sent_files(list_snapshots("all"))), open_files, passed)
        about: About = read_record(old + ABOUT)
        file = file_in_force(old)
    finally:
        shutil.rmtree(old, ignore_errors=True)
    if passed:
        raise Refused(f"A restore would pass over the files of {passed[0]['time']}. {passed[0]['why']}")
    if file is None and SETTINGS["addresses"]:
        raise Refused(f"The files of {time_text(chosen['at'])} have no relais.yaml, which a restore needs.")
    volumes = about.get("volumes", {})
    for path in (each["path"] for each in mirrored_folders() if each["path"] in volumes or not is_new(each)):
        if path not in volumes or volumes[path]["isStale"]:
            raise Refused(f"The files of {time_text(chosen['at'])} lack the newest data of {path}.")
    for snapshot in (chosen["id"], *{each["id"] for each in volumes.values()}):
        pipe(restic_words("all", "dump", snapshot, "/", reads=True), ["cat"])
    return about["count"]
