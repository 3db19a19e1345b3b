"""MariaDB keeps its accounts in tables of Aria, whose log a power cut may leave unusable.

Then it does not start, although InnoDB has every row. A node gets a copy from the other one for that;
the last node has to be repaired.
"""

import os
import re

from relais.clients.mariadb import AS_MYSQL
from relais.mariadb.data_folder import KEPT_INSIDE
from relais.mariadb.machine import call, delete, find, note
from relais.mariadb.own_data import links_of, set_aside
from relais.mariadb.unit import read_journal
from relais.system.process import Options


def has_aria_failed(since: int) -> bool:
    journal = read_journal(f"@{since}")
    has_failed = find("(Aria recovery failed|Aria engine: log initialization failed)", journal)
    return bool(has_failed) and not find("(?i)(Can't lock|Permission denied|No space left)", journal)


def repair_aria(data: str) -> bool:
    """As MariaDB's own message says, after a copy of all files that it changes. The server has to be stopped."""
    try:
        names = os.listdir(data)
        files = [
            f"{database}/{file}"
            for database in names
            if database != KEPT_INSIDE and os.path.isdir(f"{data}/{database}")
            for file in os.listdir(f"{data}/{database}")
            if file.endswith((".MAI", ".MAD"))
        ]
    except OSError:
        return False
    logs = [name for name in names if re.fullmatch(r"aria_log\.[0-9]+", name)]
    copy, in_data = links_of(data).removesuffix("relais-before") + "relais-aria", Options(cwd=data)
    is_copied = (
        call("mkdir", "-p", "-m", "700", copy)
        and call("cp", "-a", "--parents", "-t", copy, "--", "aria_log_control", *logs, *files, options=in_data)
        and call("sync", "-f", copy)
    )
    if not is_copied or (kept := set_aside(copy)) is None:
        return False
    note(f"The log of Aria is damaged, so its tables are repaired. Their files are kept as {kept}")
    indexes = [file for file in files if file.endswith(".MAI")]
    return (
        call(*AS_MYSQL, "aria_chk", "--silent", "--recover", "--", *indexes, options=in_data)
        and delete(*(f"{data}/{name}" for name in logs))
        and call("sync", "-f", data)
    )
