"""relais sends this module with a verb and its words, and the site on standard input. It prints JSON.

find WHEN                     the snapshots around that time
fetch COPY SNAPSHOT           makes a copy from the store
compare COPY                  what a restore from that copy would change
changed COPY SNAPSHOT LATER   whether the site differs in a later snapshot
pause, resume, release        its application, and its jobs and workers
keep COPY                     makes a copy of the live site
put COPY                      gives its folders the files of that copy
"""

import json
import os
import sys
import time
from collections.abc import Callable

from relais.contracts.site_restore import Answer, Around, Change, Compared, NearSnapshot, SiteParts
from relais.offsite.folders import mirrored_folders
from relais.offsite.formats import Snapshot
from relais.offsite.programs import Refused
from relais.offsite.restic import ACCESS
from relais.offsite.site_restore.copies import describe, find_version, keep
from relais.offsite.site_restore.mirror import Mirror
from relais.offsite.site_restore.site import Site
from relais.offsite.site_restore.store import Store
from relais.offsite.site_restore.writers import pause, release_jobs, resume
from relais.offsite.times import read_time
from relais.system.process import run


def find(store: Store, when: str) -> Around:
    at = read_time(when)
    before, after = map(describe_snapshot, store.around(at))
    return {"at": at, "time": option_text(at), "before": before, "after": after}


def describe_snapshot(snapshot: Snapshot | None) -> NearSnapshot | None:
    return {"at": snapshot["at"], "time": option_text(snapshot["at"]), "id": snapshot["id"]} if snapshot else None


def option_text(at: int) -> str:
    """As --to accepts it."""
    text = time.strftime("%Y-%m-%d %H:%M:%S %z", time.localtime(at))
    return f"{text[:-2]}:{text[-2:]}".replace("+00:00", "UTC")


def compare(store: Store, copy: str) -> Compared:
    site = store.site
    past, code = describe(site, copy), find_version(site, copy)
    if not os.path.isdir(copy):
        raise Refused(f"{copy} is gone.", "Name a time instead, with --to.")
    if (site.code and not code) or (site.stack and not past["version"]):
        raise Refused(f"{site.name} had no complete version at that time.", "Take another moment.")
    found = follow(site, copy, Mirror(store.exceptions(), writes=False)).changes
    files = [Change(change=name, count=len(paths), first=sorted(paths)[:3]) for name, paths in found.items()]
    return {"past": past, "present": describe(site, ""), "code": code, "files": [one for one in files if one["count"]]}


def put(store: Store, copy: str) -> None:
    follow(store.site, copy, Mirror(store.exceptions(), writes=True))
    run("sync", "-f", *store.site.folders)


def follow(site: Site, copy: str, mirror: Mirror) -> Mirror:
    for folder in site.folders:
        if os.path.islink(copy + folder) or not os.path.isdir(copy + folder):
            raise Refused(f"The backup of that time does not have {folder}.", "Take a later moment.")
        mirrored = [each for each in mirrored_folders() if os.path.realpath(each["path"]) == folder]
        mirror.is_exact, mirror.is_of_stack = bool(mirrored), any("volume" not in each for each in mirrored)
        mirror.follow(copy + folder, folder)
    return mirror


def main() -> None:
    verb, *words = sys.argv[1:]
    parts: SiteParts = json.load(sys.stdin)
    site = Site(**parts)
    site.folders = [os.path.realpath(each) for each in site.folders]
    site.code = site.code and os.path.realpath(site.code)
    os.umask(0o022)
    os.makedirs(site.home, 0o700, exist_ok=True)
    ACCESS.export_s3_keys()
    store = Store(site)
    verbs: dict[str, Callable[..., object]] = {
        "find": lambda when: find(store, when),
        "fetch": lambda copy, snapshot: store.fetch(snapshot, copy),
        "compare": lambda copy: compare(store, copy),
        "changed": lambda copy, snapshot, later: store.has_changed(snapshot, copy, later),
        "pause": lambda: pause(site),
        "resume": lambda: resume(site),
        "release": lambda: release_jobs(site),
        "keep": lambda copy: keep(site, copy),
        "put": lambda copy: put(store, copy),
    }
    try:
        answer: Answer = {"result": verbs[verb](*words)}
    except Refused as why:
        answer = {"refused": list(why.args)}
    except OSError as why:
        answer = {"refused": [str(why)]}
    print(json.dumps(answer))
