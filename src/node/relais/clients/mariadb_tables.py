"""Finds tables whose rows Galera does not replicate safely.

It reads their files, which is quick with thousands of tables, and waits for no lock.
Plans ask the same of bare machines: subjects/database/mariadb/node/unsafe-tables.pl. Both have to agree.
"""

import os
import re
from contextlib import suppress
from typing import NamedTuple

from relais.clients.mariadb import run_sql
from relais.system.paths import TABLE_CONVERSION

SYSTEM_DATABASES = ("mysql", "sys", "performance_schema", "relais")
# The automatic conversion has left a line there for each table that it had to leave.
LEFT = f"{TABLE_CONVERSION}.left"

ENGINES = {6: "MEMORY", 9: "MyISAM", 17: "CSV", 42: "Aria"}
# InnoDB; and MERGE, FEDERATED and BLACKHOLE, which have no rows of their own.
SAFE_ENGINES = (12, 10, 18, 19)
PARTITIONS = 20

DEFINITION = re.compile(r"([\w@]+)\.frm$", re.ASCII)


class Table(NamedTuple):
    # Without the ending: shop/old@002dstats
    file: str
    engine: str
    defined_at: int

    @property
    def has_lasting_rows(self) -> bool:
        """Rows in MEMORY end with each restart of a single server, too."""
        return self.engine != "MEMORY"

    @property
    def version(self) -> str:
        return f"{self.file} {self.defined_at}"


def list_unsafe(folder: str) -> list[Table]:
    found = []
    for database in list_names(folder):
        if re.search("[.#+]", database) or database in SYSTEM_DATABASES or not os.path.isdir(f"{folder}/{database}"):
            continue
        files = list_names(f"{folder}/{database}")
        in_innodb = {file.removesuffix(".ibd") for file in files if file.endswith(".ibd")}
        for table in (match[1] for file in files if (match := DEFINITION.match(file))):
            path = f"{folder}/{database}/{table}.frm"
            if table not in in_innodb and (engine := find_unsafe_engine(path)):
                defined_at = 0
                with suppress(OSError):
                    defined_at = int(os.path.getmtime(path))
                found.append(Table(f"{database}/{table}", engine, defined_at))
    return found


def list_names(folder: str) -> list[str]:
    """Returns none for a folder that is not there.

    One that can't be read may be full, so this raises: the caller would have these data replaced.
    """
    try:
        return sorted(os.listdir(folder), key=os.fsencode)
    except FileNotFoundError:
        return []
    except OSError as error:
        raise OSError(f"{folder} can't be read: {error.strerror}") from error


def find_unsafe_engine(path: str) -> str | None:
    """Byte 3 of a definition is the number of its engine, or that of partitions, whose engine is in byte 61."""
    try:
        with open(path, "rb") as file:
            definition = file.read(1 << 20)
    except (FileNotFoundError, IsADirectoryError):
        return None
    except OSError as error:
        raise OSError(f"{path} can't be read: {error.strerror}") from error
    # A view is text. The admin's comment says that the rows of a table may stay on one node.
    if not definition.startswith(b"\xfe\x01") or len(definition) < 62 or b"relais: local" in definition:
        return None
    number = definition[61] if definition[3] == PARTITIONS else definition[3]
    return None if number in SAFE_ENGINES else ENGINES.get(number, "another engine")


def list_unconverted(folder: str) -> list[Table]:
    """Returns those that the automatic conversion has not tried yet. It tries a changed one again."""
    left: set[str] = set()
    with suppress(OSError), open(LEFT, "rb") as file:
        left = set(os.fsdecode(file.read()).split("\n"))
    return [table for table in list_unsafe(folder) if table.version not in left]


def describe_tables(tables: list[Table]) -> str:
    names = read_names([table.file for table in tables[:5]])
    first = ", ".join(f"{names[table.file]} ({table.engine})" for table in tables[:5])
    return f"{first} and {len(tables) - 5} more" if len(tables) > 5 else first


def read_names(files: list[str]) -> dict[str, str]:
    """Returns the name of each: shop.old-stats. Only the server knows how it writes other letters than ASCII."""
    names = {file: file.replace("/", ".") for file in files}
    if encoded := [file for file in files if "@" in file]:
        is_done, output = run_sql("SELECT " + ",".join(f"CONCAT_WS('.', {names_in_sql(each)})" for each in encoded), 1)
        if is_done and output:
            names.update(zip(encoded, re.split("[\t\n]", output.rstrip("\t\n")), strict=False))
    return names


def names_in_sql(file: str) -> str:
    """Returns expressions for the name of the database, and for that of the table."""
    return ", ".join(f"CONVERT(_filename X'{os.fsencode(part).hex()}' USING utf8mb4)" for part in file.split("/"))
