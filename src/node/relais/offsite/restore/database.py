"""The command database.

The backup is recovered in a second server next to the place of the data, and then moved there.
The result is a plain server of Debian with its data, which the apply copies to the other nodes.
"""

import glob
import os
import re
import shutil
from typing import Literal

from relais.contracts.restore import ChosenLog
from relais.offsite.disk import read_record, write_record
from relais.offsite.engine import TRIAL_UNIT, make_engines
from relais.offsite.programs import Refused, call, succeeds_soon
from relais.offsite.recovery import Opened, end_second_server, open_stored
from relais.offsite.restore.engine import RestoredEngine
from relais.offsite.restore.mariadb import RestoredMariaDB
from relais.offsite.restore.moves import make_folder, names_in, set_aside
from relais.offsite.restore.old_machine import read_about
from relais.offsite.restore.postgresql import RestoredPostgreSQL
from relais.offsite.restore.progress import HOME, is_done, note_done, read_progress, save_to_disk
from relais.system.output import report
from relais.system.process import succeeds


def restore_databases() -> None:
    for engine in old_engines():
        if chosen := read_progress().get(key_of(engine)):
            put_database(engine, chosen)


def old_engines() -> list[RestoredEngine]:
    settings = read_about()["settings"]
    return engines_named(settings.get("engine"), settings.get("secondEngine"))


def engines_named(first: str | None, second: str | None) -> list[RestoredEngine]:
    return make_engines(first, second, {"mariadb": RestoredMariaDB, "postgresql": RestoredPostgreSQL})


def key_of(engine: RestoredEngine) -> Literal["database", "secondDatabase"]:
    """That of its snapshot in the answer of find, and in the progress."""
    return "secondDatabase" if engine.suffix else "database"


def put_database(engine: RestoredEngine, chosen: ChosenLog) -> None:
    name = f"database{engine.suffix}"
    if is_done(f"{name} started"):
        return
    place = engine.place()
    make_folder(place)
    engine.trial = f"{place}/.relais-restore" if os.path.ismount(place) else f"{place}.relais-restore"
    if not is_done(name):
        recover_chosen(engine, chosen)
        note_done(name, engine.trial)
    if not is_done(f"room for the {name}"):
        call("systemctl", "stop", *engine.units())
        if filled := engine.places_with_data():
            raise Refused(f"{filled[0]} has databases, and nothing was replaced.")
        for each in names_in(place):
            # This file shows Debian's package that the data are of its release.
            if not re.fullmatch(r"debian-.*\.flag", each):
                set_aside(f"{place}/{each}")
        note_done(f"room for the {name}", place)
    if not is_done(f"{name} moved"):
        engine.move_to(place)
        note_done(f"{name} moved", place)
    for folder in (engine.trial, engine.fetched):
        shutil.rmtree(folder, ignore_errors=True)
    report("starts the server")
    if not succeeds("systemctl", "start", engine.units()[0]):
        journal = call("journalctl", "--quiet", f"--unit={engine.units()[0]}", "--output=cat", "--lines=5")
        raise Refused(f"{journal}The database is back, but does not start with the settings of the old machine.")
    note_done(f"{name} started")


def recover_chosen(engine: RestoredEngine, chosen: ChosenLog) -> None:
    opened = open_log(engine, chosen["id"])
    stop = engine.stop_at_time(opened.chain["position"], opened.files, chosen["to"]) if chosen["to"] else None
    report(f"fetches {chosen['bytes'] / 1e9:.1f} GB, and applies the log")
    try:
        engine.recover_all(opened, stop)
        engine.skip_numbers()
        call("systemctl", "stop", TRIAL_UNIT)
    except BaseException:
        succeeds_soon("systemctl", "kill", "--signal=KILL", TRIAL_UNIT)
        end_second_server(engine)
        raise


def open_log(engine: RestoredEngine, snapshot: str) -> Opened:
    """Fetches it, unless an earlier command has."""
    record = f"{HOME}/opened{engine.suffix}.json"
    known = read_record(record, {})
    if known.get("id") != snapshot or not all(map(os.path.exists, Opened(*known["opened"]).files)):
        write_record(record, {})
        opened = open_stored(engine, snapshot)
        save_to_disk(engine.fetched)
        write_record(record, {"id": snapshot, "opened": opened})
    return Opened(*read_record(record)["opened"])


def live_folders() -> list[str]:
    """Where the database server has its data here, once it has its settings."""
    places = [engine.place() for engine in old_engines()] if is_done("settings") else []
    spaces = [each for place in places for each in glob.glob(f"{glob.escape(place)}/pg_tblspc/*/PG_*")]
    return [*places, *(f"{place}.relais-restore" for place in places), *(os.path.realpath(each) for each in spaces)]
