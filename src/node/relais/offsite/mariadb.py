"""MariaDB and its binary log.

A place in the log is a file and an offset of this node. Nothing ensures that the GTIDs of nodes agree.
"""

import glob
import hashlib
import os
from collections.abc import Iterator, Sequence
from contextlib import suppress

from relais.offsite.binlog import dropped_by, ends_in_order, number_of, transactions, whole_transactions_end
from relais.offsite.chain import forget_chains, own_chain
from relais.offsite.disk import read_existing
from relais.offsite.engine import Broken, Drop, Engine, Mark, Parts
from relais.offsite.formats import Chain, Position
from relais.offsite.programs import FAILURES, Refused, as_user, call, pipe, succeeds_soon
from relais.offsite.state import note_trouble

OPTIONS = ("--no-defaults", "--default-character-set=utf8mb4", "--max-allowed-packet=1G", "--user=mysql")
# The quoted name of a table in information_schema. In hex, no sign of it needs an escape.
HEX_PATH = "HEX(CONCAT('`', REPLACE(table_schema, '`', '``'), '`.`', REPLACE(table_name, '`', '``'), '`'))"


class MariaDB(Engine):
    name = "mariadb"
    user = "mysql"

    def client(self, place: str | None = None) -> list[str]:
        """Root may have a password; the account of the server's own user has none."""
        return [*as_user("mysql"), "mariadb", *OPTIONS, *([f"--socket={place}/socket"] if place else [])]

    def rows(self, text: str, place: str | None = None, limit_s: float | None = None) -> list[list[str]]:
        output = call(*self.client(place), "-NB", stdin=text, limit_s=limit_s)
        return [line.split("\t") for line in output.split("\n")[:-1]]

    def refuse_unless_logging(self) -> None:
        self.refuse_unless_ready()
        if self.rows("SELECT @@log_bin", limit_s=30) != [["1"]]:
            forget_chains(self)
            raise Refused("MariaDB runs without its binary log. To switch it on: relais apply")
        names = ", ".join(self.not_logged())
        note_trouble("filter", f"MariaDB leaves {names} out of its log." if names else None)

    def not_logged(self) -> list[str]:
        """Databases that binlog_do_db or binlog_ignore_db keep out of the log."""
        only, ignored = (each.split(",") for each in self.rows("SHOW MASTER STATUS", limit_s=30)[0][2:4])
        if only == ignored == [""]:
            return []
        of_server = ("information_schema", "mysql", "performance_schema", "relais", "sys")
        names = [name for (name,) in self.rows("SHOW DATABASES", limit_s=30) if name not in of_server]
        return [name for name in names if (name in ignored if only == [""] else name not in only)]

    def await_log(self) -> None:
        """The server writes it itself."""

    def forget_if_unlogged(self) -> None:
        with suppress(*FAILURES):
            if self.rows("SELECT @@log_bin", limit_s=30) == [["0"]]:
                forget_chains(self)

    def position(self, folder: str) -> Position | None:
        """backup-database notes it."""
        with suppress(FileNotFoundError, ValueError):
            path, offset, digest = read_existing(f"{folder}/.position").splitlines()
            return {"file": path, "offset": int(offset), "digest": digest}
        return None

    def order(self, position: Position) -> tuple[int, ...]:
        return number_of(position["file"]), position["offset"]

    def log_folder(self) -> str:
        chain = own_chain(self)
        return os.path.dirname(chain["position"]["file"]) if chain else "/var/lib/mysql"

    def log_files(self, position: Position) -> list[str]:
        """After a full copy from another node the log begins again, with the same names."""
        first = position["file"]
        try:
            with open(first, "rb") as file:
                # Before that is a flag which changes when the file is closed.
                is_same = hashlib.sha256(file.read(256)[23:]).hexdigest() == position["digest"]
        except FileNotFoundError:
            is_same = False
        stem = first.rsplit(".", 1)[0]
        files = sorted(glob.glob(f"{glob.escape(stem)}.[0-9]*[0-9]"), key=number_of)
        files = [each for each in files if number_of(each) >= number_of(first)]
        if not is_same or number_of(files[-1]) - number_of(first) + 1 != len(files):
            raise Broken("The log of the database has begun again since its last backup.")
        return files

    def has_crashed(self, position: Position) -> bool:
        """After a crash Galera may apply entries again that the log has already: a new base leaves that behind."""
        return not all(map(ends_in_order, self.log_files(position)[:-1]))

    def paths_to_send(self, files: list[str]) -> list[str]:
        return files

    def fetched_files(self, chain: Chain) -> list[str]:
        return [self.fetched + each for each in chain["files"]]

    def describe_tables(self) -> None:
        """The log has their names."""

    def purge(self, position: Position | None) -> None:
        """A log that the admin has named may have other readers, and stays."""
        if not self.rows("SELECT @@log_bin_basename", limit_s=30)[0][0].endswith("/relais-log"):
            return
        if position is None:
            position = {"file": self.rows("FLUSH LOCAL BINARY LOGS; SHOW MASTER STATUS", limit_s=60)[0][0]}
        self.rows(f"PURGE BINARY LOGS TO 'relais-log.{number_of(position['file']):06}'", limit_s=600)

    # ---- Where to stop ----
    def stop_at_time(self, position: Position, files: list[str], at: int) -> Position | None:
        found = (place for then, place, query in transactions(position, files) if query is None and then >= at)
        return next(found, None)

    def drops(self, position: Position, files: list[str]) -> Iterator[Drop]:
        for at, place, query in transactions(position, files):
            if query and (names := dropped_by(*query)):
                yield Drop(at, place, names, query.statement.split("/* generated")[0].strip())

    # ---- The second server ----
    def unpack(self, parts: Parts) -> None:
        pipe(parts["data.xb"], ["mbstream", "-x", "-C", self.trial])
        call("mariadb-backup", "--prepare", f"--target-dir={self.trial}")
        call("chown", "-R", "mysql:mysql", self.trial)

    def recover(self, position: Position, files: list[str], stop: Position | None, properties: Sequence[str]) -> None:
        trial = self.trial
        self.start_second_server(
            properties,
            *("mariadbd", f"--defaults-file={trial}/backup-my.cnf", f"--datadir={trial}", f"--socket={trial}/socket"),
            *(f"--pid-file={trial}/pid", f"--log-error={trial}/relais.log", "--skip-networking", "--wsrep-on=OFF"),
            *("--skip-log-bin", "--skip-slave-start", "--event-scheduler=OFF", "--max-allowed-packet=1G"),
            *("--innodb-flush-log-at-trx-commit=0", "--log-bin-trust-function-creators=1"),
        )
        if stop is not None:
            files = [each for each in files if number_of(each) <= number_of(stop["file"])]
        end = stop["offset"] if stop else whole_transactions_end(files[-1])
        if len(files) == 1 and end <= position["offset"]:
            return
        # After a crash, numbers of GTIDs may repeat.
        words = ["--no-defaults", "--skip-gtid-strict-mode", f"--start-position={position['offset']}"]
        pipe(["mariadb-binlog", *words, f"--stop-position={end}", *files], [*self.client(trial), "--binary-mode"])

    def answers(self) -> bool:
        return succeeds_soon(*self.client(self.trial), "-e", "SELECT 1")

    def why_no_start(self) -> str:
        messages = read_existing(f"{self.trial}/relais.log") if os.path.exists(f"{self.trial}/relais.log") else ""
        return next((line for line in messages.splitlines() if "[ERROR]" in line), "")

    def open_for_restore(self, at: float) -> None:
        """The restore logs in as root, who may have had a password."""
        self.rows(
            "CREATE OR REPLACE USER root@localhost IDENTIFIED VIA unix_socket;"
            "GRANT ALL ON *.* TO root@localhost WITH GRANT OPTION",
            self.trial,
        )

    # ---- The test ----
    def mark(self) -> Mark:
        """Counts rows at one place of the log. Only InnoDB keeps such a view."""
        listed = self.rows(
            f"""SELECT {HEX_PATH}
            FROM information_schema.tables WHERE engine = 'InnoDB' AND table_type <> 'SEQUENCE'
            AND table_schema NOT IN ('mysql', 'sys', 'relais') AND table_schema NOT LIKE 'relais\\_restored%'"""
        )
        tables = [bytes.fromhex(text).decode() for (text,) in listed]
        begin = "SET tx_isolation = 'REPEATABLE-READ'; START TRANSACTION WITH CONSISTENT SNAPSHOT;"
        found = self.rows(f"{begin} SHOW STATUS LIKE 'binlog\\_snapshot\\_%'; {count_queries(tables)}")
        counts = read_counts(tables, found[2:])
        stop = Position(file=found[0][1], offset=int(found[1][1]))
        return Mark(stop, lambda: counts, lambda: self.count_restored(list(counts)))

    def count_restored(self, tables: list[str]) -> dict[str, int]:
        """CHECK TABLE reads every row and every index."""
        for table, _, kind, text in self.rows("".join(f"CHECK TABLE {table};\n" for table in tables), self.trial):
            if kind.lower() == "error":
                raise Refused(f"{table} can't be read: {text}")
        return read_counts(tables, self.rows(count_queries(tables), self.trial))


def count_queries(tables: list[str]) -> str:
    return "".join(f"SELECT COUNT(*) FROM {table};\n" for table in tables)


def read_counts(tables: list[str], rows: list[list[str]]) -> dict[str, int]:
    return {table: int(count) for table, (count,) in zip(tables, rows, strict=False)}
