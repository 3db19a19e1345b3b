"""Makes a plain MariaDB of Debian from a backup."""

import glob
import os
import re
import shutil
from collections.abc import Mapping

from relais.offsite.engine import Parts
from relais.offsite.formats import Position
from relais.offsite.mariadb import HEX_PATH, MariaDB
from relais.offsite.programs import call, succeeds_soon
from relais.offsite.recovery import Opened, recover
from relais.offsite.restore.engine import ENDS_IN_ORDER, RestoredEngine, numbers_to_skip, remove_all
from relais.offsite.restore.moves import move_into
from relais.offsite.restore.old_files import copy_old, has_old_content, with_addresses
from relais.offsite.restore.old_machine import OLD, old_paths, old_text


class RestoredMariaDB(MariaDB, RestoredEngine):
    def units(self) -> list[str]:
        return ["mariadb.service"]

    def own_options(self) -> list[str]:
        return call("my_print_defaults", "--mysqld").splitlines() if shutil.which("my_print_defaults") else []

    def place(self) -> str:
        named = [each.split("=", 1)[1] for each in self.own_options() if re.match(r"--(loose[-_])?datadir=", each)]
        return os.path.realpath(named[-1] if named else "/var/lib/mysql")

    def places_with_data(self) -> list[str]:
        tables = (path for top in (self.place(), "/var/lib/mysql") for path in glob.glob(f"{glob.escape(top)}/*/*.frm"))
        folders = {os.path.dirname(path) for path in tables}
        return sorted(each for each in folders if os.path.basename(each) not in ("mysql", "sys", "performance_schema"))

    def take_settings(self, addresses: Mapping[str, str]) -> None:
        """Files that the admin has added or changed."""
        succeeds_soon("systemctl", "stop", "mariadb.service")
        for top in ("/etc/mysql", "/etc/systemd/system/mariadb.service.d"):
            for path in (each for each in old_paths(top) if not os.path.islink(OLD + each)):
                is_file = os.path.isfile(OLD + path) and not old_text(path).startswith("# Made by relais")
                if is_file and not has_old_content(path):
                    copy_old(path, with_addresses(addresses) if path.endswith(".cnf") else None)
        for option in self.own_options():
            if found := re.fullmatch(r"--(?:\S*log\S*|tmpdir)=(/.+)", option):
                folder = found[1] if option.startswith("--tmpdir") else os.path.dirname(found[1])
                if not os.path.isdir(folder):
                    call("install", "-d", "-o", "mysql", "-g", "mysql", "-m", "750", folder)

    def unpack(self, parts: Parts) -> None:
        """The log has to be applied with the settings that give names and tables their meaning."""
        super().unpack(parts)
        needed = r"--(loose[-_])?(lower.case.table.names|plugin.load|provider.\w+)\b"
        with open(f"{self.trial}/backup-my.cnf", "a") as file:
            file.writelines(f"{each[2:]}\n" for each in self.own_options() if re.match(needed, each))

    def recover_all(self, opened: Opened, stop: Position | None) -> None:
        recover(self, opened, stop, ENDS_IN_ORDER)

    def skip_numbers(self) -> None:
        own = "table_schema NOT IN ('mysql', 'sys', 'relais')"
        statements = ["SET system_versioning_alter_history = KEEP, sql_mode = ''"]
        counters = f"""SELECT {HEX_PATH}, auto_increment, column_type FROM information_schema.tables
            JOIN information_schema.columns USING (table_schema, table_name)
            WHERE auto_increment IS NOT NULL AND extra LIKE '%auto_increment%' AND {own}"""
        for table, first, kind in self.rows(counters, self.trial):
            size = {"tinyint": 1, "smallint": 2, "int": 4, "bigint": 8}.get(re.split(r"\W", kind)[0], 3)
            skipped = int(first) + numbers_to_skip(int(first), 1 << 8 * size - ("unsigned" not in kind))
            statements.append(f"ALTER TABLE {bytes.fromhex(table).decode()} AUTO_INCREMENT = {skipped}")
        sequences = f"SELECT {HEX_PATH} FROM information_schema.tables WHERE table_type = 'SEQUENCE' AND {own}"
        for (found,) in self.rows(sequences, self.trial):
            name = bytes.fromhex(found).decode()
            query = f"SELECT next_not_cached_value, maximum_value, increment FROM {name} WHERE NOT cycle_option"
            for last, highest, step in (map(int, row) for row in self.rows(query, self.trial) if int(row[2]) >= 0):
                skipped = numbers_to_skip(last, highest)
                statements.append(f"DO SETVAL({name}, {last + skipped - skipped % max(step, 1)})")
        self.rows(";\n".join(statements), self.trial)

    def move_to(self, place: str) -> None:
        """Without what tells of the old group, its log, or the backup."""
        of_backup = ("backup-my.cnf", "xtrabackup_*", "mariadb_backup_*", "relais.log", "socket", "pid")
        remove_all(self.trial, *of_backup, "grastate.dat", "gvwstate.dat", "galera.cache", "relais-log.*")
        move_into(self.trial, place)
