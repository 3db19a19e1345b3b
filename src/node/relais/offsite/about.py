"""The description of the machine in each snapshot of the files, and how a restore reads it."""

import glob
import os
import re
import shutil

from relais.offsite.disk import read_existing, read_record, stats
from relais.offsite.folders import FilesState, list_folders
from relais.offsite.formats import About, Places, SqliteCopy
from relais.offsite.programs import Refused, call
from relais.offsite.restic import ACCESS, restic
from relais.offsite.state import HOME, ROOT, SETTINGS

ABOUT = f"{HOME}/about/about.json"
# They are sent with the others, but their changes are no reason to send.
QUIET = ("/etc", "/var/lib/relais", "/var/spool/cron")


def describe_machine(files: FilesState, copies: dict[str, SqliteCopy], places: Places) -> About:
    before: About = read_record(ABOUT, {})
    installed_at = [each.st_mtime_ns for each in stats("/var/lib/dpkg/status")]
    is_same = before.get("installedAt") == installed_at
    volumes = places["volumes"]
    settings = SETTINGS.copy()
    settings["folders"] = list_folders()
    real = {each["path"]: os.path.realpath(each["path"]) for each in settings["folders"]}
    release = dict(re.findall(r'^(\w+)="?([^"\n]*)', read_existing("/etc/os-release"), re.M))
    return {
        "format": 1,
        "settings": settings,
        "store": ACCESS.store,
        "debian": release.get("VERSION_ID", ""),
        "architecture": os.uname().machine,
        "ownAddresses": own_addresses(),
        "installedAt": installed_at,
        "packages": before["packages"] if is_same else call("apt-mark", "showmanual").split(),
        "packagedJobs": before["packagedJobs"] if is_same and "packagedJobs" in before else packaged_jobs(),
        "places": real | {path: each["real"] for path, each in volumes.items()},
        "volumes": volumes,
        "owners": sorted(files.owners),
        "sqlite": copies,
        "count": files.file_count + sum(each["count"] for each in volumes.values()),
        "bytes": files.size + sum(each["bytes"] for each in volumes.values()),
        "filled": places["filled"],
        "emptied": places["emptied"],
    }


def own_addresses() -> list[str]:
    """Those of the first interface that has any: a restore asks there whether a single server still runs."""
    found = [line.split() for line in call("ip", "-o", "address", "show", "scope", "global").splitlines()]
    return [each[3].split("/")[0] for each in found if each[1] == found[0][1]]


def packaged_jobs() -> list[str]:
    """Files for cron that belong to a package. A restore may not install one that came only as a recommendation."""
    lists = "".join(map(read_existing, glob.glob(f"{ROOT}/var/lib/dpkg/info/*.conffiles")))
    return sorted(re.findall(r"^/etc/cron\.\w+/.+", lists, re.M))


# ---- For a restore ----
def fetch_machine(snapshot: str, old: str) -> None:
    """Fetches the settings of the machine that has sent it, and its description."""
    shutil.rmtree(old, ignore_errors=True)
    wanted = (f"--include={each}" for each in (*(ROOT + path for path in QUIET), ABOUT))
    restic("all", "restore", snapshot, "--target", old, *wanted, reads=True)


def check_about(about: About | None) -> None:
    if about is None:
        raise Refused("It does not describe its machine.")
    if about["format"] != 1:
        raise Refused("It was made by a newer relais.")


def file_in_force(old: str) -> str | None:
    """That of the last apply that succeeded. An apply sends a snapshot before it notes its own success."""
    applies = sorted(glob.glob(f"{old}{ROOT}/var/lib/relais/history/[0-9]*/relais.yaml"), reverse=True)
    record = f"{old}{ROOT}/var/lib/relais/applied.json"
    is_whole = os.path.exists(record) and "apply" not in read_record(record, {})
    for path in applies:
        outcome = read_record(f"{os.path.dirname(path)}/outcome.json", {}).get("outcome")
        if outcome == "done" or (outcome is None and is_whole and os.path.getmtime(record) >= os.path.getmtime(path)):
            return read_existing(path)
    return read_existing(applies[0]) if applies else None
