"""PostgreSQL and its write-ahead log."""

import glob
import json
import os
import re
import shutil
import time
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import Any

from relais.offsite.disk import read_existing, read_record, write_record
from relais.offsite.engine import TRIAL_UNIT, Drop, Engine, Mark, Parts
from relais.offsite.formats import Chain, Position
from relais.offsite.programs import FAILURES, Refused, as_user, call, pipe, succeeds_soon
from relais.offsite.state import HOME, ROOT, alone
from relais.offsite.times import has_passed, time_text
from relais.offsite.wal import (
    Names,
    find_drops,
    first_needed,
    link_segments,
    list_files,
    list_segments,
    place_of,
    read_records,
)
from relais.system.files import write_file
from relais.system.process import Options

# relais-offsite-wal.service copies the log of this node's server there, with pg_receivewal.
# Unlike archive_command it gets unfinished segments, too, and can't fill the server's disk or stop it.
WAL = f"{ROOT}/var/lib/relais-wal"
WAL_UNIT = "relais-offsite-wal.service"
# The log knows tables only by numbers. This file has the names of those that were seen in the last weeks.
TABLES = f"{HOME}/sent/tables.json"
# The folder with the socket of the server in use.
IN_USE = "/run/postgresql"
OWN_TABLES = """SELECT pg_class.oid, pg_relation_filenode(pg_class.oid) AS file,
  format('%I.%I', nspname, relname) AS path,
  CASE nspname WHEN 'public' THEN relname::text ELSE nspname || '.' || relname END AS label
  FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
  WHERE relkind IN ('r', 'p') AND relpersistence = 'p' AND nspname !~ '^(pg_|information_schema$|relais$)'"""


class PostgreSQL(Engine):
    name = "postgresql"
    user = "postgres"
    described_at: float | None = None
    stalled_at = 0.0

    def rows(
        self, query: str, database: str = "postgres", place: str = IN_USE, limit_s: float | None = None
    ) -> list[dict[str, Any]]:
        login = {"PGHOST": place, "PGUSER": "postgres", "PGDATABASE": database, "PGCLIENTENCODING": "UTF8"}
        words = [*as_user("postgres"), "psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-f", "-"]
        text = f"SELECT coalesce(json_agg(found), '[]') FROM ({query}) AS found;"
        return list(json.loads(call(*words, stdin=text, limit_s=limit_s, options=Options(env={**os.environ, **login}))))

    def refuse_unless_logging(self) -> None:
        """A copy of another history, or with a gap that the server can't fill, begins again."""
        # Only time counts in which the server was ready and answered: after its restart, the copy needs some seconds.
        # Two jobs call this at the same time, so neither may reset the time while it waits for the server.
        is_stalled = False
        try:
            self.refuse_unless_ready()
            is_stalled = self.received() is None
        finally:
            self.stalled_at = (self.stalled_at or time.monotonic()) if is_stalled else 0
        if not is_stalled:
            return
        if time.monotonic() - (self.stalled_at or time.monotonic()) > 45:
            self.stalled_at = 0
            self.purge(None)
        raise Refused(f"The log of PostgreSQL does not arrive. To see why: journalctl -u {WAL_UNIT} -n 20")

    def received(self) -> int | None:
        found = self.rows("SELECT write_lsn FROM pg_stat_replication WHERE application_name = 'relais-wal'", limit_s=30)
        return next((place_of(each["write_lsn"]) for each in found if each["write_lsn"]), None)

    def await_log(self) -> None:
        """A backup alone makes two segments."""
        place = "CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END"
        wanted = place_of(self.rows(f"SELECT {place} AS place", limit_s=30)[0]["place"])
        until = time.monotonic() + 120
        while (self.received() or 0) < wanted:
            if time.monotonic() > until:
                raise Refused(f"The copy of the log stays behind. To see why: journalctl -u {WAL_UNIT} -n 20")
            time.sleep(1)

    def forget_if_unlogged(self) -> None:
        """A hole shows in the names of the segments."""

    def position(self, folder: str) -> Position | None:
        """pg_basebackup writes where the backup ends. It is at the end of a file that lists all others."""
        with suppress(FileNotFoundError, IndexError), open(f"{folder}/backup_manifest", "rb") as file:
            file.seek(max(0, os.fstat(file.fileno()).st_size - 4000))
            ranges = re.findall(rb'"Timeline": (\d+),[^}]*"End-LSN": "([0-9A-F/]+)"', file.read())
            timeline, end = sorted((int(timeline), place_of(end.decode())) for timeline, end in ranges)[-1]
            return {"timeline": timeline, "end": end, "madeAt": int(os.fstat(file.fileno()).st_mtime)}
        return None

    def order(self, position: Position) -> tuple[int, ...]:
        return position["timeline"], position["end"], position["madeAt"]

    def log_folder(self) -> str:
        return WAL

    def log_files(self, position: Position) -> list[str]:
        return list_files(position, WAL)

    def has_crashed(self, position: Position) -> bool:
        return False

    def paths_to_send(self, files: list[str]) -> list[str]:
        """The folder: a segment gets another name when it is full."""
        return [WAL, TABLES]

    def fetched_files(self, chain: Chain) -> list[str]:
        return list_files(chain["position"], self.fetched + WAL)

    def purge(self, position: Position | None) -> None:
        if position is None:
            call("systemctl", "stop", WAL_UNIT)
            for path in glob.glob(f"{WAL}/*"):
                os.remove(path)
            call("systemctl", "start", WAL_UNIT)
            return
        found = list_segments(WAL)
        first = first_needed(position, found)
        for each in found:
            if each.number < first:
                os.remove(each.path)

    def databases(self, place: str = IN_USE) -> dict[str, str]:
        query = "SELECT oid, datname FROM pg_database WHERE datallowconn AND NOT datistemplate AND datconnlimit <> -2"
        return {each["datname"]: each["oid"] for each in self.rows(query, place=place, limit_s=30)}

    def describe_tables(self) -> None:
        """Once a minute at most. A number that a table had before a TRUNCATE stays in the list."""
        if not has_passed(60, self.described_at) and os.path.exists(TABLES):
            return
        self.described_at = time.monotonic()
        with alone("tables"):
            today = int(time.time() // 86400)
            known: Names = read_record(TABLES, {})
            for database, oid in self.databases().items():
                known[f"database {oid}"] = (database, today)
                with suppress(*FAILURES):
                    for each in self.rows(OWN_TABLES, database, limit_s=30):
                        name = (f"{database}.{each['label']}", today)
                        known.update({f"table {oid}/{each['oid']}": name, f"file {oid}/{each['file']}": name})
            write_record(TABLES, {key: value for key, value in known.items() if abs(today - value[1]) < 30})

    # ---- Where to stop ----
    def stop_at_time(self, position: Position, files: list[str], at: int) -> Position | None:
        later = (each for each in read_records(position, files) if each.get("at", 0) >= at)
        return next((Position(lsn=each["stop"]) for each in later), None)

    def drops(self, position: Position, files: list[str]) -> Iterator[Drop]:
        # Next to the files of the log if these were fetched.
        known = read_record(files[-1][: files[-1].rindex(WAL)] + TABLES, {})
        return find_drops(read_records(position, files), known)

    # ---- The second server ----
    def unpack(self, parts: Parts) -> None:
        """The files of tablespaces go next to the others: at their own place are those of the server that runs."""
        data, places = f"{self.trial}/data", []
        for name in sorted(parts, key=lambda name: name != "base.tar"):
            part = name[: -len(".tar")]
            into = {"base": data, "pg_wal": f"{data}/pg_wal"}.get(part, f"{self.trial}/{part}")
            os.makedirs(into, 0o700, exist_ok=True)
            pipe(parts[name], ["tar", "-x", "-C", into])
            if part.isdigit():
                places.append(f"{part} {into}\n")
        for path in [*glob.glob(f"{data}/pg_tblspc/*"), *glob.glob(f"{data}/*.signal")]:
            os.remove(path)
        with suppress(FileNotFoundError):
            os.rename(f"{data}/postgresql.auto.conf", f"{self.trial}/postgresql.auto.conf")
        if os.path.exists(f"{data}/tablespace_map"):
            shutil.copy(f"{data}/tablespace_map", f"{self.trial}/tablespaces")
            write_file(f"{data}/tablespace_map", "".join(places), is_durable=False)

    def recover(self, position: Position, files: list[str], stop: Position | None, properties: Sequence[str]) -> None:
        trial = self.trial
        data, version = f"{trial}/data", read_existing(f"{trial}/data/PG_VERSION").strip()
        program = f"/usr/lib/postgresql/{version}/bin/postgres"
        if not os.path.exists(program):
            raise Refused(f"The backup needs another PostgreSQL here: apt-get install postgresql-{version}")
        link_segments(files, f"{trial}/wal")
        settings = self.recovery_settings(stop)
        lines = "".join(f"{key} = '{value.replace(chr(39), chr(39) * 2)}'\n" for key, value in settings.items())
        texts = {"postgresql.conf": lines, "pg_hba.conf": "local all all trust\n", "data/recovery.signal": ""}
        for name, text in texts.items():
            write_file(f"{trial}/{name}", text, is_durable=False)
        call("chown", "-R", "postgres:postgres", trial)
        # The log may have a new tablespace, which PostgreSQL would make where the server in use has it.
        jail = ["KillSignal=SIGINT", "ProtectSystem=strict", f"ReadWritePaths={trial}"]
        self.start_second_server([*jail, *properties], program, "-D", data, f"--config-file={trial}/postgresql.conf")

    def recovery_settings(self, stop: Position | None) -> dict[str, str]:
        libraries = ""
        with suppress(*FAILURES):
            libraries = self.rows("SELECT current_setting('shared_preload_libraries') AS names", limit_s=30)[0]["names"]
        return {
            "listen_addresses": "",
            "unix_socket_directories": self.trial,
            "hba_file": f"{self.trial}/pg_hba.conf",
            "ident_file": "/dev/null",
            "shared_preload_libraries": libraries,
            "max_prepared_transactions": "200",
            # It answers only when it has arrived. So it need not have the limits of the server that was backed up.
            "hot_standby": "off",
            "fsync": "off",
            "autovacuum": "off",
            "restore_command": f"cp {self.trial}/wal/%f %p",
            "recovery_target_action": "promote",
            "recovery_target_inclusive": "off",
            **({"recovery_target_lsn": stop["lsn"]} if stop else {}),
        }

    def answers(self) -> bool:
        return succeeds_soon("psql", "-Xq", "-h", self.trial, "-U", "postgres", "-c", "SELECT 1")

    def why_no_start(self) -> str:
        lines = call("journalctl", "--quiet", f"--unit={TRIAL_UNIT}", "--output=cat", "--lines=30").splitlines()
        return next((line for line in reversed(lines) if re.search("PANIC|FATAL: +(?!the database system)", line)), "")

    def open_for_restore(self, at: float) -> None:
        """DROP DATABASE marks its database before it deletes it."""
        query = "SELECT extract(epoch FROM pg_last_xact_replay_timestamp()) AS at"
        last = self.rows(query, place=self.trial)[0]["at"]
        if last is not None and last > at + 1:
            raise Refused(f"The log was applied until {time_text(last)}, which is later than was asked for.")
        usable = "UPDATE pg_database SET datconnlimit = -1 WHERE datconnlimit = -2"
        call("psql", "-Xq", "-h", self.trial, "-U", "postgres", "-c", usable)

    # ---- The test ----
    # A standby can't tell at which place of the log a query reads. So rows are counted that are older than a
    # transaction: those that are still in use afterwards were there when the log was sent.
    def mark(self) -> Mark:
        tables = {name: [each["path"] for each in self.rows(OWN_TABLES, name)] for name in self.databases()}
        (now,) = self.rows("SELECT pg_snapshot_xmin(pg_current_snapshot())::xid AS oldest")
        self.await_log()
        older = f"WHERE age(xmin) > age('{int(now['oldest'])}'::xid)"
        return Mark(None, lambda: self.count(tables, older, IN_USE), lambda: self.count(tables, older, self.trial))

    def count(self, tables: dict[str, list[str]], older: str, place: str) -> dict[str, int]:
        counts = {}
        for database, paths in tables.items():
            # Many in one query would hold a standby back for long.
            for some in (paths[at : at + 20] for at in range(0, len(paths), 20)):
                each = [f"SELECT {at} AS place, count(*) AS n FROM ONLY {path} {older}" for at, path in enumerate(some)]
                found = self.rows(" UNION ALL ".join(each), database, place)
                counts.update({f"{database}.{some[row['place']]}": row["n"] for row in found})
        return counts
