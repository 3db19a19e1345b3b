"""The program `restore`. Each command reads its order from standard input, and prints its answer in the last line.

    restore find       chooses the snapshots, and says what they have
    restore inspect    says what is in the way here, and which old addresses answer
    restore newest     names the newest snapshots: an old machine that still runs sends more
    restore begin      notes the snapshots, so that a run that is cut off continues with the same ones
    restore settings   accounts, keys, and the settings of the database server
    restore files      the folders
    restore database   the database, in a plain server of Debian
    restore unlock     removes the locks of the old machines from the store
    restore pack       prints the files that relais had copied to a site, for the admin's folder
    restore sources    the sources of packages
    restore server     the accounts of people, and the files in /etc
    restore jobs       cron jobs, when their data are back
    restore start      for a single server: its units
"""

import json
import os
import signal
import sys
from collections.abc import Callable
from typing import Any

from relais.offsite.programs import FAILURES
from relais.offsite.restic import ACCESS
from relais.offsite.restore.database import restore_databases
from relais.offsite.restore.files import pack, restore_files
from relais.offsite.restore.find import begin, find, list_newest, unlock
from relais.offsite.restore.obstacles import inspect
from relais.offsite.restore.progress import HERE, HOME
from relais.offsite.restore.server import restore_server, restore_settings, restore_sources
from relais.offsite.restore.units import restore_jobs, start_units
from relais.system.locks import locked

COMMANDS: dict[str, Callable[[Any], object]] = {
    "find": find,
    "inspect": inspect,
    "newest": lambda _: list_newest(),
    "begin": begin,
    "settings": restore_settings,
    "files": restore_files,
    "database": lambda _: restore_databases(),
    "unlock": lambda _: unlock(),
    "pack": pack,
    "sources": lambda _: restore_sources(),
    "server": restore_server,
    "jobs": restore_jobs,
    "start": start_units,
}


def main() -> None:
    (command,) = sys.argv[1:]
    os.umask(0o077)
    os.makedirs(HOME, 0o700, exist_ok=True)
    ACCESS.use(HERE, f"{HERE}/known_hosts")
    ACCESS.export_s3_keys()
    for each in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(each, lambda *_: sys.exit(143))
    try:
        with locked(f"{HERE}/{command}.lock"):
            print(json.dumps(COMMANDS[command](json.load(sys.stdin)) or {}))
    except FAILURES as why:
        sys.exit(str(why))
