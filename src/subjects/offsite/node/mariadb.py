# ---- MariaDB and its binary log ----
# A place in the log is a file and an offset of this node. Nothing ensures that the GTIDs of nodes agree.
class MariaDB(Engine):
    name = "mariadb"
    user = "mysql"
    options = ["--no-defaults", "--default-character-set=utf8mb4", "--max-allowed-packet=1G", "--user=mysql"]

    def client(self, place=None):
        """Root may have a password; the account of the server's own user has none."""
        return [*as_user("mysql"), "mariadb", *self.options, *([f"--socket={place}/socket"] if place else [])]

    def rows(self, text, place=None, limit=None):
        printed = run(*self.client(place), "-NB", input=text, limit=limit)
        return [line.split("\t") for line in printed.split("\n")[:-1]]

    def refuse_unless_logging(self):
        database_state(self)
        if self.rows("SELECT @@log_bin", limit=30) != [["1"]]:
            forget_chains(self)
            raise Refused("MariaDB runs without its binary log. To switch it on: relais apply")
        names = ", ".join(self.not_logged())
        note_trouble("filter", f"MariaDB leaves {names} out of its log." if names else None)

    def not_logged(self) -> list[str]:
        """Databases that binlog_do_db or binlog_ignore_db keep out of the log."""
        only, ignored = (each.split(",") for each in self.rows("SHOW MASTER STATUS", limit=30)[0][2:4])
        if only == ignored == [""]:
            return []
        of_server = ("information_schema", "mysql", "performance_schema", "relais", "sys")
        names = [name for (name,) in self.rows("SHOW DATABASES", limit=30) if name not in of_server]
        return [name for name in names if (name in ignored if only == [""] else name not in only)]

    def await_log(self):
        """The server writes it itself."""

    def forget_if_unlogged(self):
        with suppress(*FAILURES):
            if self.rows("SELECT @@log_bin", limit=30) == [["0"]]:
                forget_chains(self)

    def position(self, folder):
        """backup-database notes it: file, offset, and a digest of the file's first event."""
        with suppress(FileNotFoundError, ValueError):
            path, offset, digest = read_text(f"{folder}/.position").splitlines()
            return {"file": path, "offset": int(offset), "digest": digest}

    def order(self, position):
        return number_of(position["file"]), position["offset"]

    def log_folder(self):
        chain = own_chain(self)
        return os.path.dirname(chain["position"]["file"]) if chain else "/var/lib/mysql"

    def log_files(self, position):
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

    def has_crashed(self, position):
        """After a crash Galera may apply entries again that the log has already: a new base leaves that behind."""
        return not all(map(ends_in_order, self.log_files(position)[:-1]))

    def paths_to_send(self, files):
        return files

    def fetched_files(self, chain):
        return [FETCHED + each for each in chain["files"]]

    def describe_tables(self):
        pass

    def purge(self, position):
        """Deletes the log before a place, or all of it. A log that the admin has named may have other readers."""
        if not self.rows("SELECT @@log_bin_basename", limit=30)[0][0].endswith("/relais-log"):
            return
        if position is None:
            position = {"file": self.rows("FLUSH LOCAL BINARY LOGS; SHOW MASTER STATUS", limit=60)[0][0]}
        self.rows(f"PURGE BINARY LOGS TO 'relais-log.{number_of(position['file']):06}'", limit=600)

    # ---- Where to stop ----
    def transactions(self, position, files):
        """Yields time, place and, for each statement that is logged as text, its database and text."""
        for index, path in enumerate(files):
            begin = None
            for offset, _, at, kind, read_body in events(path, position["offset"] if index == 0 else 4):
                if kind == GTID_EVENT:
                    begin = {"file": os.path.basename(path), "offset": offset}
                    yield at, begin, None
                elif kind == QUERY_EVENT and begin is not None:
                    yield at, begin, read_query(read_body())

    def stop_at_time(self, position, files, at):
        found = (place for then, place, query in self.transactions(position, files) if query is None and then >= at)
        return next(found, None)

    def drops(self, position, files):
        for at, place, query in self.transactions(position, files):
            names = dropped_by(*query) if query else []
            if names:
                statement = query[1].split("/* generated")[0].strip()
                yield {"at": at, "stop": place, "names": names, "statement": statement}

    # ---- The second server ----
    def unpack(self, parts):
        pipe(parts["data.xb"], ["mbstream", "-x", "-C", TRIAL])
        run("mariadb-backup", "--prepare", f"--target-dir={TRIAL}")
        run("chown", "-R", "mysql:mysql", TRIAL)

    def recover(self, position, files, stop, properties):
        start_second_server(
            self,
            properties,
            *("mariadbd", f"--defaults-file={TRIAL}/backup-my.cnf", f"--datadir={TRIAL}", f"--socket={TRIAL}/socket"),
            *(f"--pid-file={TRIAL}/pid", f"--log-error={TRIAL}/relais.log", "--skip-networking", "--wsrep-on=OFF"),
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
        pipe(["mariadb-binlog", *words, f"--stop-position={end}", *files], [*self.client(TRIAL), "--binary-mode"])

    def answers(self):
        return succeeds(*self.client(TRIAL), "-e", "SELECT 1")

    def why_no_start(self):
        said = read_text(f"{TRIAL}/relais.log") if os.path.exists(f"{TRIAL}/relais.log") else ""
        return next((line for line in said.splitlines() if "[ERROR]" in line), "")

    def open_for_restore(self, at):
        """restore-backup.pl logs in as root, who may have had a password."""
        self.rows(
            "CREATE OR REPLACE USER root@localhost IDENTIFIED VIA unix_socket;"
            "GRANT ALL ON *.* TO root@localhost WITH GRANT OPTION",
            TRIAL,
        )

    # ---- The test ----
    def mark(self):
        """Counts rows at one place of the log. Only InnoDB keeps such a view."""
        tables = [
            bytes.fromhex(text).decode()
            for (text,) in self.rows(
                """SELECT HEX(CONCAT('`', REPLACE(table_schema, '`', '``'), '`.`',
                REPLACE(table_name, '`', '``'), '`'))
                FROM information_schema.tables WHERE engine = 'InnoDB' AND table_type <> 'SEQUENCE'
                AND table_schema NOT IN ('mysql', 'sys', 'relais') AND table_schema NOT LIKE 'relais\\_restored%'"""
            )
        ]
        begin = "SET tx_isolation = 'REPEATABLE-READ'; START TRANSACTION WITH CONSISTENT SNAPSHOT;"
        found = self.rows(f"{begin} SHOW STATUS LIKE 'binlog\\_snapshot\\_%'; {self.counting(tables)}")
        stop = {"file": found[0][1], "offset": int(found[1][1])}
        return {"stop": stop, "counts": dict(zip(tables, (int(count) for (count,) in found[2:])))}

    def counting(self, tables):
        return "".join(f"SELECT COUNT(*) FROM {table};\n" for table in tables)

    def counts_in_use(self, mark):
        return mark["counts"]

    def counts_restored(self, mark):
        """CHECK TABLE reads every row and every index."""
        tables = list(mark["counts"])
        for table, _, kind, text in self.rows("".join(f"CHECK TABLE {table};\n" for table in tables), TRIAL):
            if kind.lower() == "error":
                raise Refused(f"{table} can't be read: {text}")
        return dict(zip(tables, (int(count) for (count,) in self.rows(self.counting(tables), TRIAL))))
