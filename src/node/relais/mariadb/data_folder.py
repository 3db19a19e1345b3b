"""Where MariaDB keeps its data on this machine, and whose data they are.

Plans and checks ask the same of bare machines: subjects/database/mariadb/node/data-folder.pl. Both have to agree.
"""

import os
import re
from typing import NamedTuple

from relais.clients.mariadb_tables import SYSTEM_DATABASES, Table, list_names, list_unsafe
from relais.mariadb.machine import find, find_all, modified_at, output_of, read, stat
from relais.mariadb.unit import PRINT_OPTIONS, UNIT, is_started_as_member, read_property, this_start
from relais.system.files import read_link
from relais.system.process import Failed, attempt

USUAL_FOLDER = "/var/lib/mysql"
# A UUID that names a group. Galera writes zeros for none.
GROUP = r"(?!0{8})[\da-f-]{36}"
# For the data that are kept on a disk that the data folder has of its own: see own_data.py.
KEPT_INSIDE = "relais-kept.sst"


class Database(NamedTuple):
    name: str
    # 0 for one without tables.
    size_bytes: int
    # When a file was last written.
    changed_at: int


def find_data_folder() -> str | None:
    """Returns the folder itself, where links lead.

    None where the settings can't be read: then nobody may say that there are no data.
    """
    try:
        code, output, _ = attempt(*PRINT_OPTIONS)
    except Failed as error:
        code, output = 126 if isinstance(error.__cause__, PermissionError) else 127, b""
    if code not in (0, 127):
        return None
    # The server's own program to read them is gone with the server, its settings and its data may be there.
    options = os.fsdecode(output) if code == 0 else read_folder_options()
    folder = [USUAL_FOLDER, *find_all(r"^--(?:loose[-_])?datadir=(.+?)/*$", options)][-1]
    return (resolve(folder) or folder) if folder.startswith("/") else None


def read_folder_options() -> str:
    from glob import glob

    patterns = ("my.cnf", "conf.d/*.cnf", "mariadb.conf.d/*.cnf")
    files = [file for pattern in patterns for file in sorted(glob(f"/etc/mysql/{pattern}"), key=str.lower)]
    folders = find_all(r"""^\s*datadir\s*=\s*["']?([^"'\s]+)""", "\n".join(map(read, files)))
    return "".join(f"--datadir={folder}\n" for folder in folders)


def resolve(path: str) -> str | None:
    """Follows links. Only the last name may be missing."""
    try:
        return os.path.realpath(path, strict=True)
    except FileNotFoundError:
        real = os.path.realpath(path)
        return real if os.path.isdir(os.path.dirname(real)) else None
    except OSError:
        return None


folder_by_start: dict[str, str] = {}


def folder_of_this_start() -> str | None:
    """For what is asked every second: the folder can change only with a start of the server."""
    start = this_start()
    if start in folder_by_start:
        return folder_by_start[start]
    folder = find_data_folder()
    if start and folder:
        folder_by_start.clear()
        folder_by_start[start] = folder
    return folder


def folder_in_use() -> str | None:
    """Returns the folder in which the server that runs has its data. It works there."""
    pid = find(r"^([1-9]\d*)$", read_property("MainPID"))
    if not pid or not find(r"/(mariadbd|mysqld)\b", read_link(f"/proc/{pid}/exe")):
        return None
    folder = read_link(f"/proc/{pid}/cwd")
    return None if folder in ("", "/") else folder


def find_saved(folder: str, pattern: str) -> str | None:
    """Searches the lines of Galera's saved state."""
    return next(iter(find_all(pattern, read(f"{folder}/grastate.dat"))), None)


def history_of(folder: str) -> str:
    """Returns the group that the data belong to (a UUID); nothing for data that never were in one.

    Galera forgets it when a copy fails or the node drops out: its cache still has it, and so has the note that came
    with a full copy.
    """
    history = find_saved(folder, r"^uuid:\s*([\da-f-]{36})") or ""
    if not history.startswith("00000000-"):
        return history
    return (
        find(rf"^GID: ({GROUP})$", read(f"{folder}/galera.cache", 200))
        or find(rf"^({GROUP}):\d", read(f"{folder}/mariadb_backup_galera_info"))
        or find(rf"^({GROUP}):\d", read(f"{folder}/xtrabackup_galera_info"))
        or ""
    )


def list_unsafe_here() -> list[Table]:
    folder = find_data_folder()
    return list_unsafe(folder) if folder else []


def list_databases(folder: str) -> list[Database]:
    """Returns somebody's databases. The server's own and those of relais are none."""
    found = []
    for entry in list_names(folder):
        path = f"{folder}/{entry}"
        if not os.path.isdir(path) or entry[0] in ".#" or entry in (*SYSTEM_DATABASES, KEPT_INSIDE, "lost+found"):
            continue
        files = [about for name in list_names(path) if name != "db.opt" and (about := stat(f"{path}/{name}"))]
        changed_at = max([0, *(int(each.st_mtime) for each in files)])
        found.append(Database(decode_name(entry), sum(each.st_size for each in files), changed_at))
    return found


def decode_name(entry: str) -> str:
    """MariaDB writes www.shop.test as www@002eshop@002etest."""
    return re.sub("@([0-9a-f]{4})", lambda code: os.fsdecode(chr(int(code[1], 16)).encode(errors="replace")), entry)


def is_half_copied(folder: str) -> bool:
    """A full copy of another node's data was cut off here, or is under way: half of what is there is nobody's.

    Galera's script makes .sst before it deletes anything.
    """
    return os.path.isdir(f"{folder}/.sst") or os.path.exists(f"{folder}/sst_in_progress")


def has_run_alone(folder: str, databases: list[Database]) -> bool:
    """Whether a server without the group has had these data since they left it in order.

    Nobody knows what was written then.
    """
    if not history_of(folder):
        return False
    if output_of("systemctl", "is-active", UNIT).startswith(("activ", "reload", "refresh")):
        return not is_started_as_member()
    if find_saved(folder, r"^seqno:\s*(\d)") is None:
        return False
    left_at = modified_at(f"{folder}/grastate.dat")
    # At each stop in order InnoDB notes what it had in memory. Its last pages of the group's time come within minutes.
    if modified_at(f"{folder}/ib_buffer_pool") > left_at + 300:
        return True
    return any(each.changed_at > left_at + 900 for each in databases)
