"""MariaDB's data folder, and the files of this program."""

import glob
import os
import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import BinaryIO

from relais.mariadb_tools.program import Refused, split_lines
from relais.system.files import read_text, sync_path
from relais.system.process import Failed, attempt

# The last comparison of the nodes has left a line there for each table that differs.
COMPARISON = "/var/lib/relais/tables-compared"


def find_data_folder() -> str:
    """Returns the folder itself, where links lead."""
    try:
        done = attempt("my_print_defaults", "--mysqld", "galera")
        named: list[str] = re.findall(r"^--(?:loose[-_])?datadir=(.+?)/*$", os.fsdecode(done.stdout), re.MULTILINE)
        folder = ["/var/lib/mysql", *named][-1] if done.code == 0 else ""
    except Failed:
        # That program is gone with the server, whose settings and data may be there.
        folder = ["/var/lib/mysql", *read_named_folders()][-1]
    if not folder.startswith("/"):
        raise Refused("The settings of MariaDB can't be read: my_print_defaults --mysqld")
    return os.path.realpath(folder)


def read_named_folders() -> Iterator[str]:
    for pattern in "my.cnf", "conf.d/*.cnf", "mariadb.conf.d/*.cnf":
        for path in sorted(glob.glob(f"/etc/mysql/{pattern}")):
            for line in read_lines(path):
                if found := re.match(r"""\s*datadir\s*=\s*["']?([^"'\s]+)""", line, re.ASCII):
                    yield found[1]


def list_names(folder: str) -> list[str]:
    """None for a folder that is not there. One that can't be read may be full."""
    try:
        return sorted(os.listdir(folder))
    except FileNotFoundError:
        return []
    except OSError as error:
        raise Refused(f"{folder} can't be read: {error.strerror}") from error


def read_lines(path: str) -> list[str]:
    """Without empty ones. None if it can't be read."""
    try:
        return [line for line in split_lines(read_text(path)) if line]
    except OSError:
        return []


def measure_free_mb(folder: str) -> int:
    try:
        disk = os.statvfs(folder)
    except OSError:
        return 0
    return disk.f_bavail * disk.f_frsize >> 20


@contextmanager
def saving(path: str) -> Iterator[BinaryIO]:
    """For content that may not fit into memory. The file has its name only when all of it is on the disk."""
    try:
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(f"{path}.new", "wb") as file:
            yield file
            file.flush()
            os.fsync(file.fileno())
        os.rename(f"{path}.new", path)
        sync_path(os.path.dirname(path))
    except OSError as error:
        raise Refused(f"{path} can't be written: {error.strerror or error}") from error


def save_lines(path: str, lines: list[str]) -> None:
    with saving(path) as file:
        file.writelines(os.fsencode(f"{line}\n") for line in lines)


def list_merged(folder: str) -> set[str]:
    """The file of a MERGE table has a line for each part: its name, or its path if it is in another database."""
    return {
        "/".join(f"{database}/{part}".split("/")[-2:])
        for database in list_names(folder)
        if "." not in database and os.path.isdir(f"{folder}/{database}")
        for name in list_names(f"{folder}/{database}")
        if name.endswith(".MRG")
        for part in read_lines(f"{folder}/{database}/{name}")
    }
