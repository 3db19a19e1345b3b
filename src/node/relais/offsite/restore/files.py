"""The commands files and pack."""

import functools
import glob
import json
import os
import shutil
import sqlite3
import stat
import sys
import time
from contextlib import closing, suppress

from relais.contracts.restore import FilesOrder, PackOrder
from relais.offsite.about import ABOUT
from relais.offsite.folders import is_database
from relais.offsite.formats import About, SqliteCopy
from relais.offsite.programs import Refused, call, pipe, succeeds_soon
from relais.offsite.restic import restic, restic_words
from relais.offsite.restore.accounts import give_to_owners
from relais.offsite.restore.database import live_folders
from relais.offsite.restore.engine import numbers_to_skip
from relais.offsite.restore.moves import (
    is_folder,
    make_folder,
    make_room,
    make_room_for,
    move_into,
    paths_in,
    set_aside,
)
from relais.offsite.restore.old_machine import old_text, read_about
from relais.offsite.restore.progress import is_done, note_done, read_progress
from relais.offsite.state import ROOT
from relais.system.output import report
from relais.system.patterns import escape

VALKEY = {"/var/lib/valkey": "valkey-server.service", "/var/lib/redis": "redis-server.service"}


def restore_files(order: FilesOrder) -> None:
    folders, places = read_about()["settings"]["folders"], read_about().get("places", {})
    real = {each["path"]: places.get(each["path"], each["path"]) for each in folders}

    def is_inside(path: str, top: str) -> bool:
        return path.startswith(f"{top}/") and real[path] == real[top] + path[len(top) :]

    copied = [each["path"] for each in folders if each["kind"] == "copied"]
    for path in (each["path"] for each in folders):
        # The other nodes get Valkey's data and copied SQLite databases from the first one, as in any first apply.
        is_left_out = path in VALKEY and not order["isFirst"]
        if any(is_inside(path, top) for top in real) or is_left_out or is_done(f"files {path}"):
            continue
        if path in VALKEY:
            succeeds_soon("systemctl", "stop", VALKEY[path])
        inner = [each for each in real if is_inside(each, path)]
        put_folder(path, real[path], inner, [] if order["isFirst"] else copied)


def put_folder(path: str, real: str, inner: list[str], without_databases: list[str]) -> None:
    """It is fetched into its place, which may be a disk of its own, under a hidden name.

    `real` is the path in the snapshot, and `inner` are the folders of the list that it contains.
    """
    stage = f"{path}/.relais-restore"
    if not is_done(f"room {path}"):
        report(f"fetches {path}")
        was_there = os.path.isdir(path)
        live = fill_stage(path, real, stage)
        if os.path.isfile(stage + real):
            give_to_owners(stage + real)
            call("mv", "-T", "--", stage + real, waiting_file(path))
            shutil.rmtree(stage)
            os.rmdir(path)
            note_done(f"room {path}", os.path.dirname(path))
        elif os.path.isdir(stage + real):
            prepare_folder(path, real, stage, without_databases)
            if path == "/usr/local":
                make_room_for(stage + real, path)
            else:
                make_room(path, live)
            for each in (*inner, path):
                note_done(f"room {each}", path)
        else:
            shutil.rmtree(stage)
            if not was_there:
                os.rmdir(path)
            note_done(f"files {path}")
            return
    if os.path.isfile(waiting_file(path)) or os.path.isfile(path):
        put_file(path)
        return
    move_into(stage + real, path)
    # The marks of a site's versions have to be younger than their files, or these count as changed by hand.
    marks = glob.glob("/srv/relais/*/versions/*.complete") if path == "/srv/relais" else []
    for mark in sorted(marks, key=os.path.getmtime):
        time.sleep(0.02)
        os.utime(mark)
    note_done(f"files {path}", path)
    shutil.rmtree(stage)


def fill_stage(path: str, real: str, stage: str) -> list[str]:
    """Returns the folders of the database server, which it leaves out."""
    about, snapshot = read_about(), read_progress()["files"]["id"]
    make_folder(path)
    shutil.rmtree(stage, ignore_errors=True)
    os.mkdir(stage, 0o700)
    volume = about.get("volumes", {}).get(path)
    fetch_folder(volume["id"] if volume else snapshot, real, stage)
    for place, last_full in about.get("emptied", {}).items():
        if f"{place}/".startswith(f"{real}/"):
            fetch_last_full(place, last_full, stage)
    # Snapshots of earlier versions have the live files of the database.
    live = live_folders()
    for place in live:
        shutil.rmtree(stage + place, ignore_errors=True)
    if real in about["sqlite"]:
        put_sqlite(snapshot, about["sqlite"][real], stage + real, path)
    return live


def prepare_folder(path: str, real: str, stage: str, without_databases: list[str]) -> None:
    """Adds the databases of SQLite, and gives all files their owners."""
    for place, entry in read_about()["sqlite"].items():
        is_left_out = any((path + place[len(real) :]).startswith(f"{each}/") for each in without_databases)
        if place.startswith(f"{real}/") and not is_left_out:
            put_sqlite(read_progress()["files"]["id"], entry, stage + place, place)
    if any(each["path"] == path and "volume" in each for each in read_about()["settings"]["folders"]):
        skip_numbers_in(stage + real)
    give_to_owners(stage + real, lambda each: not is_volume(path + each[len(stage + real) :]), path)


def fetch_folder(snapshot: str, real: str, stage: str) -> None:
    restic("all", "restore", snapshot, "--target", stage, f"--include={escape(real)}", reads=True)


def fetch_last_full(place: str, snapshot: str, stage: str) -> None:
    report(f"fetches {place} from the last backup in which it had files")
    fetch_folder(snapshot, place, stage)
    about: About = json.loads(restic("all", "dump", snapshot, ABOUT, reads=True))
    for path, entry in about["sqlite"].items():
        if path.startswith(f"{place}/") and not os.path.exists(stage + path):
            put_sqlite(snapshot, entry, stage + path, path)


def is_volume(path: str) -> bool:
    """Containers know their files by number."""
    return f"{path}/".startswith(folders_of_docker()) or path.startswith(f"{ROOT}/srv/volumes/")


@functools.cache
def folders_of_docker() -> tuple[str, ...]:
    noted = json.loads(old_text("/var/lib/relais/docker.json") or "{}")
    return tuple(f"{ROOT}{each}/" for each in noted.get("byNumber", []))


def waiting_file(path: str) -> str:
    """`also:` may name a single file. It waits next to its place, because it was fetched into a folder there."""
    return f"{os.path.dirname(path)}/.relais-restore-{os.path.basename(path)}"


def put_file(path: str) -> None:
    if os.path.isfile(waiting_file(path)):
        if os.path.lexists(path):
            set_aside(path)
        os.rename(waiting_file(path), path)
    note_done(f"files {path}", path)


# ---- SQLite ----
def put_sqlite(snapshot: str, entry: SqliteCopy, path: str, place: str) -> None:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    pipe(restic_words("all", "dump", snapshot, entry["copy"], reads=True), ["dd", f"of={path}", "bs=1M", "conv=excl"])
    try:
        skip_numbers(path)
    except sqlite3.Error as why:
        report(f"{place} is back as it was, but SQLite can't use it: {why}")
    os.chown(path, entry["uid"], entry["gid"])
    os.chmod(path, entry["mode"])


def skip_numbers_in(top: str) -> None:
    """For a folder from a mirrored volume. Each database keeps its time, so that it is the same on all nodes."""
    for path in list(paths_in(top)):
        with suppress(FileNotFoundError, sqlite3.Error):
            if stat.S_ISREG((found := os.lstat(path)).st_mode) and is_database(path, found):
                skip_numbers(path)
                os.utime(path, ns=(found.st_atime_ns, found.st_mtime_ns))


def skip_numbers(path: str) -> None:
    """Only tables with AUTOINCREMENT promise that no number is given twice."""
    with closing(sqlite3.connect(path)) as database, database:
        if not database.execute("SELECT 1 FROM sqlite_master WHERE name = 'sqlite_sequence'").fetchall():
            return
        counters = database.execute("SELECT rowid, seq FROM sqlite_sequence WHERE typeof(seq) = 'integer'").fetchall()
        for row, last in counters:
            skipped = last + numbers_to_skip(last, 1 << 62)
            database.execute("UPDATE sqlite_sequence SET seq = ? WHERE rowid = ?", (skipped, row))


# ---- The command pack ----
def pack(order: PackOrder) -> None:
    """For each file a line of JSON, and its bytes. No answer follows. site_content/site.py explains the folder."""
    if not os.path.islink(order["link"]):
        sys.exit(0)
    site, name = os.path.dirname(order["link"]), os.path.basename(os.readlink(order["link"]))
    top = next((each for each in (f"{site}/versions/{name}", f"{site}/brought/{name}") if is_folder(each)), None)
    if top is None:
        raise Refused(f"{site} does not have the files that relais had copied there.")
    for path in paths_in(top):
        found = os.lstat(path)
        if stat.S_ISREG(found.st_mode) and path != f"{top}/.htversion":
            head = {"path": path[len(top) + 1 :], "bytes": found.st_size, "mode": found.st_mode, "at": found.st_mtime}
            sys.stdout.buffer.write(f"{json.dumps(head)}\n".encode())
            with open(path, "rb") as file:
                shutil.copyfileobj(file, sys.stdout.buffer)
    sys.stdout.buffer.flush()
    sys.exit(0)
