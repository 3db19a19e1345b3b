"""Finds tables whose rows Galera does not replicate safely.

It reads their files, which is quick with thousands of tables, and waits for no lock.
"""

import os
import re
from collections.abc import Sequence
from contextlib import suppress
from typing import NamedTuple

from relais.mariadb_tools.program import Refused
from relais.mariadb_tools.tables.connection import ask_briefly, literal
from relais.mariadb_tools.tables.disk import list_names, read_lines
from relais.system.paths import TABLE_CONVERSION

# The automatic conversion has left a line there for each table that it had to leave.
LEFT = f"{TABLE_CONVERSION}.left"

ENGINES = {6: "MEMORY", 9: "MyISAM", 17: "CSV", 42: "Aria"}
# InnoDB; and MERGE, FEDERATED and BLACKHOLE, which have no rows of their own.
SAFE_ENGINES = (12, 10, 18, 19)
PARTITIONS = 20


class Unsafe(NamedTuple):
    # Without the ending: shop/old@002dstats.
    file: str
    engine: str
    defined_at: int

    @property
    def version(self) -> str:
        return f"{self.file} {self.defined_at}"


def list_unsafe(folder: str) -> list[Unsafe]:
    found = []
    for database in list_names(folder):
        is_foreign = re.search(r"[.#+]|^(?:mysql|sys|performance_schema|relais)$", database)
        if is_foreign or not os.path.isdir(f"{folder}/{database}"):
            continue
        names = list_names(f"{folder}/{database}")
        of_innodb = {name.removesuffix(".ibd") for name in names if name.endswith(".ibd")}
        for name in names:
            if re.fullmatch(r"[\w@]+\.frm", name, re.ASCII) and (table := name.removesuffix(".frm")) not in of_innodb:
                path, defined_at = f"{folder}/{database}/{name}", 0
                if engine := read_unsafe_engine(path):
                    with suppress(OSError):
                        defined_at = int(os.path.getmtime(path))
                    found.append(Unsafe(f"{database}/{table}", engine, defined_at))
    return found


def read_unsafe_engine(path: str) -> str | None:
    """Byte 3 of a definition is the number of its engine. That of partitions is in byte 61."""
    try:
        with open(path, "rb") as file:
            definition = file.read(1 << 20)
    except FileNotFoundError:
        return None
    except OSError as error:
        raise Refused(f"{path} can't be read: {error.strerror}") from error
    # A view is text. The admin's comment says that the rows of a table may stay on one node.
    if not definition.startswith(b"\xfe\x01") or len(definition) < 62 or b"relais: local" in definition:
        return None
    number = definition[61 if definition[3] == PARTITIONS else 3]
    return None if number in SAFE_ENGINES else ENGINES.get(number, "another engine")


def list_unconverted(folder: str) -> list[Unsafe]:
    """Those that the automatic conversion has not tried yet. It tries a changed one again."""
    left = set(read_lines(LEFT))
    return [each for each in list_unsafe(folder) if each.version not in left]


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


def name_tables(tables: Sequence[Unsafe]) -> dict[Unsafe, str]:
    """Such as shop.old-stats. Only the server knows how it writes other letters than ASCII."""
    names = {each: each.file.replace("/", ".") for each in tables}
    if encoded := [each for each in tables if "@" in each.file]:
        output = ask_briefly("SELECT " + ",".join(f"CONCAT_WS('.', {decode_names(each.file)})" for each in encoded))
        names.update(zip(encoded, re.findall(r"[^\t\n]+", output), strict=False))
    return names


def decode_names(file: str) -> str:
    """Returns SQL for the name of the database, and that of the table."""
    return ", ".join(f"CONVERT(_filename {literal(each)} USING utf8mb4)" for each in file.split("/"))
