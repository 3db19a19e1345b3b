"""Sends a snapshot of the files."""

import json
import os
import re
import time
from contextlib import suppress

from relais.offsite.about import ABOUT, QUIET, describe_machine
from relais.offsite.disk import read_existing, write_record
from relais.offsite.folders import FilesState, excepted, look_at_files, present_folders
from relais.offsite.formats import Places, Snapshot
from relais.offsite.programs import Refused
from relais.offsite.restic import restic
from relais.offsite.snapshots import back_up_changes, list_snapshots, of_kind
from relais.offsite.sqlite_copies import SQLITE, copy_databases
from relais.offsite.state import ETC, PROGRAMS, ROOT, SETTINGS, alone, note, note_trouble, recall
from relais.offsite.volumes import send_volumes
from relais.system.patterns import escape

NEVER = (f"{ETC}/password", f"{ETC}/key", f"{ETC}/s3.json", f"{ROOT}/var/lib/relais/history/*/snapshot", PROGRAMS)
# The records of each minute are about this machine, and change all the time.
RECORDS = (f"{ROOT}/var/lib/relais/look-back", f"{ROOT}/var/lib/relais/visitors/look-back")
# As restic 0.18 and 0.14 report it.
DELETED_MEANWHILE = r'no such file|"Err":2\b'


def send_all_files(era: int) -> None:
    """For a command, which must not succeed without a volume."""
    if failures := send_files(era):
        raise Refused(" ".join(failures))


def send_files(era: int, files: FilesState | None = None) -> list[str]:
    """Returns why volumes were not sent. With `files`, those that have not changed are not read."""
    with alone("all"):
        at, is_by_hand = int(time.time()), files is None
        files = files or look_at_files()
        copies, failures = copy_databases(files.databases)
        last_id, last = last_sent(era)
        places = filled_and_emptied(files.with_files, last_id, last)
        before = last.get("volumes", {})
        for volume in before.values() if is_by_hand else ():
            volume["mark"] = ""
        places["volumes"], unsent = send_volumes(at, before)
        note_trouble("volume", " ".join(unsent) or None)
        emptied = places["emptied"]
        for place in emptied.keys() - last.get("emptied", {}).keys():
            emptied[place] = fullest_snapshot(place) or emptied[place]
        about = describe_machine(files, copies, places)
        write_record(ABOUT, about)
        folders = present_folders()
        # Where there is no copy, the file itself is better than nothing.
        live = [escape(path) + ending for path in copies for ending in ("", "-wal", "-shm", "-journal")]
        live += map(escape, files.live)
        left_out = [*NEVER, *RECORDS, *live, *(pattern for folder in folders for pattern in excepted(folder))]
        paths = [*(each["path"] for each in folders), *(ROOT + each for each in QUIET), SQLITE, os.path.dirname(ABOUT)]
        # With the numbers of inodes, a node would read every file again that another node has sent.
        words = ["--ignore-inode", *(f"--exclude={each}" for each in left_out), "--", *filter(os.path.exists, paths)]
        tags: dict[str, str | int] = {"kind": "files", "at": at, "era": era}
        if keeps := "+".join(sorted({*emptied.values(), *(each["id"][:8] for each in places["volumes"].values())})):
            tags["keeps"] = keeps
        made = back_up_changes("all", tags, *words, forgives=DELETED_MEANWHILE)
        # Without a digest, the next look tries again.
        digest = "" if unsent else files.digest
        note(files={"at": at, "digest": digest, "count": about["count"], "bytes": about["bytes"]})
        note(places={"era": era, "id": made, **places})
        note_trouble("emptied", f"{', '.join(emptied)} had files, and is empty now." if emptied else None)
        note_trouble("sqlite", failures[0] if failures else None)
        return unsent


def last_sent(era: int) -> tuple[str, Places]:
    """The id of the newest snapshot of the files, and what it says of its places. Another node may have sent it."""
    known = recall("places", {})
    if era > 0 and known.get("era") == era:
        return known["id"], known
    for last in list_sent()[-1:]:
        # A damaged snapshot must not prevent the next one.
        with suppress(Refused, ValueError):
            return last["id"], json.loads(restic("all", "dump", last["id"], ABOUT, reads=True))
    return "", {}


def list_sent() -> list[Snapshot]:
    return [each for each in of_kind("files", list_snapshots("all")) if each["era"] > 0]


def filled_and_emptied(with_files: set[str], last_id: str, last: Places) -> Places:
    """The admin's folders and the disks in them. One that has lost its files names the last snapshot that has them."""
    own = [each["path"] for each in SETTINGS["folders"] if each["kind"] == "also" or not SETTINGS["addresses"]]
    tops = [os.path.realpath(path) for path in own if path != "/var/lib/php/sessions"]
    before = {**dict.fromkeys(last.get("filled", []), last_id[:8]), **last.get("emptied", {})}
    disks = re.findall(r"^\S+ (/\S+)", read_existing("/proc/mounts"), re.M)
    places = sorted(place for place in {*tops, *disks, *before} if any(is_in(place, top) for top in tops))
    filled = [place for place in places if os.path.isfile(place) or any(is_in(each, place) for each in with_files)]
    emptied = {place: before[place] for place in places if place in before and place not in filled}
    return {"filled": filled, "emptied": emptied}


def is_in(path: str, top: str) -> bool:
    return f"{path}/".startswith(f"{top}/")


def fullest_snapshot(place: str) -> str:
    """Among the last ones: the folder may have been emptied while restic read it. Empty if none has a file there."""
    best, most = "", 0
    for each in reversed(list_sent()[-3:]):
        # A damaged snapshot must not prevent the next one.
        with suppress(Refused):
            count = restic("all", "ls", "--json", "--recursive", each["id"], place, reads=True).count('"type":"file"')
            best, most = (each["id"][:8], count) if count > most else (best, most)
    return best
