"""Prints as JSON what people have set up on this machine, to compare it with another one.

setup summary   for relais status: one mark for each folder. That of a large one is from the last refresh
setup refresh   for relais-setup.timer: the same, and it reads large folders again
setup details   a mark for each file. The settings come on standard input, with the text of origin.pl
"""

import functools
import itertools
import json
import os
import stat
import sys
import time
from contextlib import suppress
from typing import NotRequired, TypedDict

from relais.contracts.setup import Etc, FolderDetails, FolderSummary
from relais.setup.etc import (
    ORIGIN,
    about_machine,
    packaged_files,
    packages_and_settings,
    programs_of_image,
    settings_entries,
)
from relais.setup.machine import ROOT, matching, read, read_json, text_of
from relais.setup.marks import acls_of_folders, files_in, folder_mark, marks_of_programs, version_of
from relais.setup.walk import Walk
from relais.system.files import write_file
from relais.system.paths import SETUP_CACHE

# The backups have this file, so a restore knows what belonged to the old machine.
ORIGIN_RECORD = "/var/lib/relais/origin"
PACKAGE_LISTS = ("/var/lib/dpkg/status", "/var/lib/apt/extended_states", "/var/lib/ucf/hashfile")
# A summary looks at this many names in folders itself. Each takes some microseconds.
QUICK_NAMES = 3000
# Folders past this many names in all are not read: each name takes a kilobyte of memory.
MOST_NAMES = 200_000
# Such a folder is counted again after this time.
RECOUNT_S = 6 * 3600


class CachedFolder(TypedDict):
    names: int
    mark: str | None
    version: NotRequired[str]
    programs: NotRequired[dict[str, str]]
    # Of a large one, in seconds since 1970.
    readAt: NotRequired[int]


def summary(walk: Walk, most_names: int) -> dict[str, object]:
    """Leaves out folders without files. The mark of a folder is None if it is not known yet."""
    before = read_json(SETUP_CACHE)
    cached: dict[str, CachedFolder] = before.get("folders", {})
    is_refresh = most_names == MOST_NAMES
    entries = settings_entries(walk)
    lists = matching(*PACKAGE_LISTS, ORIGIN, "/etc/relais/setup.json", "/usr/local/*bin")
    programs = (each for top in programs_of_image(before.get("etc")) for each in walk.entries(top))
    version = version_of([*entries, *programs, *((path, os.lstat(ROOT + path)) for path in lists)])
    is_same_setup = before.get("version") == version
    etc: Etc = before["etc"] if is_same_setup else packages_and_settings(walk, entries)
    if is_refresh and text_of(ORIGIN_RECORD) != etc["record"]:
        replace(ORIGIN_RECORD, etc["record"])
    of_packages = functools.cache(packaged_files)
    folders: dict[str, CachedFolder] = {}
    for folder in walk.folders():
        known = folders[folder] = cached.get(folder, {"names": 0, "mark": None})
        if known["names"] > most_names and not is_refresh:
            continue
        began = int(time.time()) - 1
        if known["mark"] == "too large" and is_same_setup and 0 <= began - known.get("readAt", 0) < RECOUNT_S:
            continue
        is_known = is_same_setup and known["names"] <= most_names and "readAt" in known
        if is_known and known["mark"] != "too large" and not walk.has_changed(folder, known["readAt"]):
            most_names -= known["names"]
            continue
        entries = list(itertools.islice(walk.entries(folder), most_names + 1))
        if len(entries) > most_names:
            folders[folder] = {"names": len(entries), "mark": None}
            if is_refresh:
                folders[folder] = {"names": len(entries), "mark": "too large", "readAt": began}
            continue
        most_names -= len(entries)
        if known.get("version") != version_of(entries) or "programs" not in known:
            own = [each for each in entries if stat.S_ISDIR(each[1].st_mode) or each[0] not in of_packages()]
            folders[folder] = {
                "names": len(entries),
                "version": version_of(entries),
                "mark": folder_mark(own),
                "programs": marks_of_programs(own),
            }
        if len(entries) > QUICK_NAMES:
            folders[folder] = folders[folder].copy()
            folders[folder]["readAt"] = began
    if (cache := {"version": version, "etc": etc, "folders": folders}) != before:
        replace(SETUP_CACHE, json.dumps(cache))
    by_program = {path: known["programs"] for path, known in folders.items() if known.get("programs")}
    marks_by_folder = {path: known["mark"] for path, known in folders.items() if known["mark"] != ""}
    in_folders: FolderSummary = {"folders": marks_by_folder, "programs": by_program}
    return {**about_machine(), **etc, "record": "", **in_folders}


def replace(path: str, text: str) -> None:
    """Without room, the next run tries again."""
    with suppress(OSError):
        write_file(ROOT + path, os.fsencode(text), mode=0o600)


def details(walk: Walk) -> dict[str, object]:
    """`files` has the marks in each folder by their paths. That of a folder is `folder`."""
    etc, of_packages, files = packages_and_settings(walk, settings_entries(walk)), packaged_files(), {}
    most_names, acls = MOST_NAMES, {}
    too_large: dict[str, str | None] = {}
    for folder in walk.folders():
        entries = list(itertools.islice(walk.entries(folder), most_names + 1))
        if len(entries) > most_names:
            too_large[folder] = "too large"
            walk.skipped.add(folder)
            continue
        most_names -= len(entries)
        acls.update(acls_of_folders(entries))
        entries = [each for each in entries if each[0] not in of_packages]
        marks = {path: "folder" for path, found in entries if stat.S_ISDIR(found.st_mode)}
        files[folder] = {**marks, **{path: mark for path, mark, _ in files_in(entries)}}
    in_folders: FolderDetails = {"folders": too_large, "files": files, "acls": acls, "skipped": sorted(walk.skipped)}
    return {**about_machine(), **etc, **in_folders}


def main() -> None:
    command = " ".join(sys.argv[1:])
    if command == "details":
        json.dump(details(Walk(json.load(sys.stdin))), sys.stdout)
    elif command == "summary":
        json.dump(summary(Walk(json.loads(read("/etc/relais/setup.json"))), QUICK_NAMES), sys.stdout)
    elif command == "refresh":
        summary(Walk(json.loads(read("/etc/relais/setup.json"))), MOST_NAMES)
    else:
        sys.exit(__doc__)
