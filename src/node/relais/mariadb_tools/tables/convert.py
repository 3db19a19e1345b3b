"""Converts tables to InnoDB, one after the other.

The table is locked on all nodes, and made equal. Then each node converts its own. Statements that use it wait, and do
not fail.
"""

import os
import re
import time
from collections import Counter
from collections.abc import Collection, Sequence
from functools import cached_property

from relais.clients.mariadb import find_refusal
from relais.clients.mariadb_tables import LEFT, list_unconverted, list_unsafe, names_in_sql
from relais.contracts.mariadb_tables import Conversion, ConvertedTable
from relais.mariadb_tools.program import Refused
from relais.mariadb_tools.sql import TO_INNODB, quoted
from relais.mariadb_tools.tables.copy_rows import fetch_rows, replace_rows, save_own_rows
from relais.mariadb_tools.tables.disk import (
    find_data_folder,
    list_merged,
    measure_free_mb,
    read_lines,
    save_lines,
    saving,
)
from relais.mariadb_tools.tables.group import Group, read_settings
from relais.mariadb_tools.tables.locking import lock_everywhere
from relais.mariadb_tools.tables.table import Table, open_table
from relais.system.addresses import find_present
from relais.system.output import log, report
from relais.system.paths import TABLE_CONVERSION
from relais.system.process import start, wait_for

BACKUPS = "/var/backups"


def convert_alone(files: Sequence[str]) -> None:
    group = Group()
    if group.connection.value("SELECT @@wsrep_on") != "0":
        raise Refused("MariaDB is replicated already: relais tables convert")
    result = Converter(group).convert(files)
    report(f"The backup of the tables is in {result['backup']}")
    if lines := [f"{each['name']} can't be converted: {each['why']}" for each in result["tables"] if "why" in each]:
        remedy = "Change the table. If its rows may stay on one node: ALTER TABLE ... COMMENT 'relais: local'"
        raise Refused("\n".join([*lines, remedy]))


def convert_automatically(group: Group, since: float) -> None:
    """A table is new if each node has made it since it accepts writes, which is `since` here."""
    save_lines(f"{TABLE_CONVERSION}.converts", [str(os.getpid())])
    tables = list_unconverted(find_data_folder())
    lists = group.exchange(" ".join(f"{each.file}:{'new' if each.defined_at > since else 'old'}" for each in tables))
    counts = Counter(word for each in lists.values() for word in each.split())
    files = sorted({word.rpartition(":")[0] for word in counts})
    new = {file for file in files if counts[f"{file}:new"] == len(group.nodes)}
    left = {each["file"]: each for each in Converter(group, new=new).convert(files)["tables"] if "why" in each}
    for each in left.values():
        log(f"{each['name']} stays as it is: {each['why']}. See: relais tables convert")
    if left:
        save_lines(LEFT, read_lines(LEFT) + [table.version for table in tables if table.file in left])


class Converter:
    def __init__(self, group: Group, chosen: str = "", new: Collection[str] = ()) -> None:
        """`chosen` is the node whose rows count. Default: the node with the address, provided it lacks no row.

        A `new` table can differ only by statements that the other nodes have repeated wrongly.
        So the serving node's rows count, and it needs no dump.
        """
        self.group, self.chosen, self.new = group, chosen, new
        addresses = group.exchange(str(len(find_present(read_settings()["addresses"]))))
        self.leader = next((node for node in group.nodes if addresses[node] != "0"), group.nodes[0])
        self.backup = f"{BACKUPS}/relais-tables/{group.exchange(time.strftime('%Y-%m-%d-%H%M%S'))[self.leader]}"

    def convert(self, files: Sequence[str]) -> Conversion:
        lists = self.group.exchange(" ".join(each.file for each in list_unsafe(find_data_folder())))
        unsafe = {file for each in lists.values() for file in each.split()}
        return {"backup": self.backup, "tables": [self.convert_table(file) for file in files if file in unsafe]}

    def convert_table(self, file: str) -> ConvertedTable:
        group, connection = self.group, self.group.connection
        database, name = connection.query(f"SELECT {names_in_sql(file)}")[0]
        result: ConvertedTable = {"file": file, "name": f"{database}.{name}", "source": "", "rows": {}, "ownRows": {}}
        log(f"converts {result['name']}")
        try:
            table = open_table(connection, database, name)
        except Refused as error:
            # One that is damaged, or was dropped meanwhile, must not keep the others from their conversion.
            result["why"] = group.share_reason(f"{group.own} can't read it: {explain(error)}")
            return result
        why = group.share_reason(self.find_obstacle(table, file))
        if not why and file not in self.new:
            why = group.share_reason(self.back_up(table, file))
        if not why:
            group.max_wait_s = 20
            connection.query(f"USE {quoted(database)}")
            if lock_everywhere(group, table, self.leader):
                why = self.convert_locked(table, result)
                connection.query("UNLOCK TABLES")
            else:
                why = "several nodes keep writing to it"
            group.max_wait_s = group.on_delay = None
        if why:
            result["why"] = why
        return result

    def convert_locked(self, table: Table, result: ConvertedTable) -> str:
        """Adds to the result. Returns why the table has to stay as it is."""
        group, file, source = self.group, result["file"], self.chosen or self.leader
        counter = re.search(r"^\) ENGINE=\w+ AUTO_INCREMENT=(\d+)", table.read_definition(), re.MULTILINE)
        counters = group.exchange(counter[1] if counter else "0")
        # After a conversion that was cut off, one node may have InnoDB already.
        columns = " ".join(" ".join(row[:3]) for row in group.connection.query(f"SHOW FULL COLUMNS FROM {table.sql}"))
        if not group.is_unanimous("\n".join([columns, *table.list_triggers()])):
            return "its columns or its triggers differ between the nodes"
        sums = group.exchange(table.read_checksum())
        result["source"], result["rows"] = source, {node: int(sums[node].split()[0]) for node in group.nodes}
        if len(set(sums.values())) > 1:
            result["ownRows"] = own_rows = fetch_rows(group, table, source, sums[source])
            if not self.chosen and file not in self.new and any(own_rows.values()):
                return "undecided"
            if sums[group.own] != sums[source]:
                if own_rows[group.own]:
                    save_own_rows(table, f"{self.backup}/{file}.only-here.sql")
                replace_rows(group, table)
            self.verify(table, file, sums[source])
        if why := group.share_reason(alter(table, max(map(int, counters.values())))):
            return why
        if not re.search(r"^\) ENGINE=InnoDB", table.read_definition(), re.MULTILINE):
            raise Refused(f"{table.sql} is not InnoDB after its conversion")
        self.verify(table, file, sums[source])
        return ""

    def verify(self, table: Table, file: str, checksum: str) -> None:
        if set(self.group.exchange(table.read_checksum()).values()) != {checksum}:
            dump = f"{self.backup}/{file}.sql"
            remedy = f". Its backup is {dump}" if os.path.exists(dump) else ""
            raise Refused(f"{table.sql} does not have the expected rows on each node{remedy}")

    # ---- Before the lock ----
    @cached_property
    def merged(self) -> set[str]:
        return list_merged(find_data_folder())

    def find_obstacle(self, table: Table, file: str) -> str:
        rows = table.connection.query(
            "SELECT engine, table_type, IFNULL(data_length + index_length, 0) FROM information_schema.tables "
            f"WHERE {table.match('table_schema', 'table_name')}"
        )
        if not rows:
            raise Refused(f"{table.sql} is no longer there")
        engine, table_type, size = rows[0]
        if engine not in ("MyISAM", "Aria", "MEMORY", "CSV", "InnoDB"):
            return f"relais does not convert the engine {engine}"
        if table_type != "BASE TABLE":
            return f"relais does not convert a table of the type {table_type}"
        if file in self.merged:
            return "it is part of a MERGE table, which needs MyISAM"
        # The backup, a copy of another node's rows, and the new table.
        needed_mb = (6 * int(size) >> 20) + 200
        for folder in find_data_folder(), BACKUPS:
            if measure_free_mb(folder) < needed_mb:
                return f"{self.group.own} needs {needed_mb} MB of free space in {folder}"
        return ""

    def back_up(self, table: Table, file: str) -> str:
        """Each node keeps its own rows, with the definition and the triggers. Returns why it can't."""
        words = ["mariadb-dump" if word == "mariadb" else word for word in table.connection.account]
        words += ["--hex-blob", "--max-allowed-packet=1G", "--", table.database, table.name]
        try:
            with saving(f"{self.backup}/{file}.sql") as output:
                dump = start(*words, stdout=output)
                while wait_for(dump, 0.05) is None:
                    self.group.beat()
                if dump.returncode != 0:
                    raise DumpFailed
        except DumpFailed:
            return f"mariadb-dump can't read it on {self.group.own}. Try REPAIR TABLE"
        return ""


class DumpFailed(Exception):
    """Half a dump does not get the name of a whole one."""


def alter(table: Table, counter: int) -> str:
    """No number that any node has given is given again. Returns why the server refuses."""
    options = f"{TO_INNODB}, AUTO_INCREMENT={counter}" if counter else TO_INNODB
    try:
        table.connection.query_locally(f"ALTER TABLE {table.sql} {options}")
    except Refused as error:
        return explain(error)
    return ""


def explain(error: Refused) -> str:
    """Returns the server's refusal. Raises any other error again."""
    if (refusal := find_refusal(str(error))) is None:
        raise error
    return refusal
