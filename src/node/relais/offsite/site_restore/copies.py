"""A copy of a site is a folder with its parts under their whole paths. The live site is at ""."""

import hashlib
import json
import os
import shutil
import sqlite3
from contextlib import closing, suppress

from relais.contracts.site_restore import Described
from relais.offsite.disk import SPARE_BYTES
from relais.offsite.programs import Refused
from relais.offsite.site_restore.mirror import JOURNALS, is_sqlite
from relais.offsite.site_restore.site import Site
from relais.system.files import read_json
from relais.system.process import find, run

USERS = "/etc/relais/site-users.json"


def record_of(site: Site) -> str:
    return f"/var/lib/relais-migrations/{site.migration}.json"


def definition_of(site: Site) -> str:
    return f"/etc/relais/stacks/{site.stack}.json"


def notes_of(site: Site) -> list[str]:
    """The small files that `describe` reads."""
    of_code = [f"{site.code}/current", f"{site.code}/live.from"] if site.code else []
    return [USERS, record_of(site), definition_of(site), *of_code]


def describe(site: Site, copy: str) -> Described:
    users = {each["name"]: each["user"] for each in read_json(copy + USERS, {}).get("sites", [])}
    record = read_json(copy + record_of(site)) or None
    return {"version": version_of(site, copy), "user": users.get(site.name, "www-data"), "migrations": record}


def version_of(site: Site, copy: str) -> str:
    """Empty if it has none, or was getting another one."""
    if stack := read_json(copy + definition_of(site)):
        code = [{each["name"]: each["pin"] for each in stack["containers"]}, stack["files"]]
        return hashlib.sha256(json.dumps(code, sort_keys=True).encode()).hexdigest()
    if not site.code or not os.path.islink(f"{copy}{site.code}/current"):
        return ""
    name = os.path.basename(os.readlink(f"{copy}{site.code}/current"))
    with suppress(FileNotFoundError), open(f"{copy}{site.code}/live.from") as file:
        return name if file.read().split() == [name] else ""
    return name


def version_folders(site: Site, copy: str) -> list[str]:
    """One of them has the files that the apply brought: see site_content/site.py."""
    name = version_of(site, copy) if site.code else ""
    return [f"{site.code}/{each}/{name}" for each in ("brought", "versions") if name]


def find_version(site: Site, copy: str) -> str:
    paths = (copy + each for each in version_folders(site, copy))
    return next((path for path in paths if os.path.isdir(path) and not os.path.islink(path)), "")


def size_of(folders: list[str]) -> int:
    printed = find(*folders, "-printf", "%k\n").decode() if folders else ""
    return 1024 * sum(map(int, printed.split()))


def need_room(folder: str, size: int) -> None:
    if (free := shutil.disk_usage(folder).free) < size + SPARE_BYTES:
        needed = f"{(size + SPARE_BYTES) / 1e9:.1f} GB"
        raise Refused(f"{folder} needs {needed} free, and has {free / 1e9:.1f} GB.", "Make room there.")


def keep(site: Site, copy: str) -> None:
    """Nothing may write. The copy gets its name when it is complete."""
    draft = f"{site.home}/keeping"
    shutil.rmtree(draft, ignore_errors=True)
    os.mkdir(draft, 0o700)
    need_room(draft, size_of(site.folders))
    for path in (*site.folders, *filter(os.path.lexists, (*notes_of(site), find_version(site, "")))):
        os.makedirs(os.path.dirname(draft + path), exist_ok=True)
        run("cp", "-aT", "--reflink=auto", "--", path, draft + path)
    for folder, _, names in (each for top in site.folders for each in os.walk(draft + top)):
        for path in {f"{folder}/{name.rpartition('-')[0]}" for name in names if name.endswith(JOURNALS)}:
            if is_sqlite(path):
                # Closing it moves the journal into the file. A damaged one stays as it is.
                with suppress(sqlite3.DatabaseError), closing(sqlite3.connect(os.fsencode(path))) as database:
                    database.execute("PRAGMA schema_version")
    run("sync", "-f", draft)
    os.rename(draft, copy)
    run("sync", site.home)
