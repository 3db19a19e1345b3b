# ---- PostgreSQL and its write-ahead log ----
# relais-offsite-wal.service copies the log of this node's server there, with pg_receivewal.
# Unlike archive_command it gets unfinished segments, too, and can't fill the server's disk or stop it.
WAL = f"{ROOT}/var/lib/relais-wal"
WAL_UNIT = "relais-offsite-wal.service"
# The log knows tables only by numbers. This file has the names of those that were seen in the last weeks.
TABLES = f"{HOME}/sent/tables.json"
SEGMENT = re.compile(r"([0-9A-F]{8})([0-9A-F]{8})([0-9A-F]{8})(?:\.partial)?")


class PostgreSQL(Engine):
    name = "postgresql"
    user = "postgres"
    described_at = None
    stalled = 0

    def rows(self, query, database="postgres", place="/run/postgresql", limit=None):
        login = {"PGHOST": place, "PGUSER": "postgres", "PGDATABASE": database, "PGCLIENTENCODING": "UTF8"}
        words = [*as_user("postgres"), "psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-f", "-"]
        text = f"SELECT coalesce(json_agg(found), '[]') FROM ({query}) AS found;"
        return json.loads(run(*words, input=text, limit=limit, cwd="/", env={**os.environ, **login}))

    def refuse_unless_logging(self):
        """A copy of another history, or with a gap that the server can't fill, begins again."""
        # Only time counts in which the server was ready and answered: after its restart, the copy needs some seconds.
        # Two jobs call this at the same time, so neither may reset the time while it waits for the server.
        is_stalled = False
        try:
            database_state(self)
            is_stalled = self.received() is None
        finally:
            self.stalled = (self.stalled or time.monotonic()) if is_stalled else 0
        if not is_stalled:
            return
        if time.monotonic() - (self.stalled or time.monotonic()) > 45:
            self.stalled = 0
            self.purge(None)
        raise Refused(f"The log of PostgreSQL does not arrive. To see why: journalctl -u {WAL_UNIT} -n 20")

    def received(self):
        found = self.rows("SELECT write_lsn FROM pg_stat_replication WHERE application_name = 'relais-wal'", limit=30)
        return next((place_of(each["write_lsn"]) for each in found if each["write_lsn"]), None)

    def await_log(self):
        """Waits until the copy has all that the server has now. A backup alone makes two segments."""
        place = "CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END"
        wanted, until = place_of(self.rows(f"SELECT {place} AS place", limit=30)[0]["place"]), time.monotonic() + 120
        while (self.received() or 0) < wanted:
            if time.monotonic() > until:
                raise Refused(f"The copy of the log stays behind. To see why: journalctl -u {WAL_UNIT} -n 20")
            time.sleep(1)

    def forget_if_unlogged(self):
        """A hole shows in the names of the segments."""

    def position(self, folder):
        """pg_basebackup writes where the backup ends. It is at the end of a file that lists all others."""
        with suppress(FileNotFoundError, IndexError), open(f"{folder}/backup_manifest", "rb") as file:
            file.seek(max(0, os.fstat(file.fileno()).st_size - 4000))
            ranges = re.findall(rb'"Timeline": (\d+),[^}]*"End-LSN": "([0-9A-F/]+)"', file.read())
            timeline, end = sorted((int(timeline), place_of(end.decode())) for timeline, end in ranges)[-1]
            return {"timeline": timeline, "end": end, "madeAt": int(os.fstat(file.fileno()).st_mtime)}

    def order(self, position):
        return position["timeline"], position["end"], position["madeAt"]

    def log_folder(self):
        return WAL

    def log_files(self, position, folder=None):
        """A segment in two timelines is there twice."""
        folder = folder or WAL
        found = segments(folder)
        first = position["end"] // segment_bytes(found) if found else 0
        wanted = [each for each in found if each[0] >= first]
        numbers = sorted({number for number, _, _ in wanted})
        newest = max((timeline for _, timeline, _ in found), default=0)
        ends = {timeline: end for timeline, _, end in timelines(folder, newest)}
        is_ancestor = position["timeline"] in ends and (ends[position["timeline"]] or 1 << 64) >= position["end"]
        if not numbers or numbers[0] != first or numbers[-1] - first + 1 != len(numbers) or not is_ancestor:
            raise Broken("The copy of the database's log does not continue its last backup.")
        return [*sorted(glob.glob(f"{glob.escape(folder)}/*.history")), *sorted(path for _, _, path in wanted)]

    def has_crashed(self, position):
        return False

    def paths_to_send(self, files):
        """The folder: a segment gets another name when it is full."""
        return [WAL, TABLES]

    def fetched_files(self, chain):
        return self.log_files(chain["position"], FETCHED + WAL)

    def purge(self, position):
        """Deletes the log before a place, or all of it."""
        if position is None:
            run("systemctl", "stop", WAL_UNIT)
            for path in glob.glob(f"{WAL}/*"):
                os.remove(path)
            run("systemctl", "start", WAL_UNIT)
            return
        found = segments(WAL)
        first = position["end"] // segment_bytes(found) if found else 0
        for number, _, path in found:
            if number < first:
                os.remove(path)

    def databases(self, place="/run/postgresql"):
        query = "SELECT oid, datname FROM pg_database WHERE datallowconn AND NOT datistemplate AND datconnlimit <> -2"
        return {each["datname"]: each["oid"] for each in self.rows(query, place=place, limit=30)}

    def describe_tables(self):
        """Once a minute at most. A number that a table had before a TRUNCATE stays in the list."""
        if self.described_at is not None and time.monotonic() - self.described_at < 60 and os.path.exists(TABLES):
            return
        self.described_at = time.monotonic()
        with alone("tables"):
            today = int(time.time() // 86400)
            known = read_json(TABLES, {})
            for database, oid in self.databases().items():
                known[f"database {oid}"] = [database, today]
                with suppress(*FAILURES):
                    for each in self.rows(OWN_TABLES, database, limit=30):
                        name = [f"{database}.{each['label']}", today]
                        known.update({f"table {oid}/{each['oid']}": name, f"file {oid}/{each['file']}": name})
            write_json(TABLES, {key: value for key, value in known.items() if abs(today - value[1]) < 30})

    # ---- Where to stop ----
    def records(self, position, files):
        """Yields place and text of commits, and of what happens to whole databases. pg_waldump reads one timeline."""
        folder = link_segments(files, f"{HOME}/reading")
        program = max(glob.glob("/usr/lib/postgresql/*/bin/pg_waldump"), key=lambda path: int(path.split("/")[4]))
        for timeline, begin, end in timelines(folder, max(timeline for _, timeline, _ in segments(folder))):
            if timeline < position["timeline"]:
                continue
            words = [f"--path={folder}", f"--timeline={timeline}", f"--start={text_of(max(begin, position['end']))}"]
            with subprocess.Popen(
                [program, *words, *([f"--end={text_of(end)}"] if end else []), "-rTransaction", "-rDatabase"],
                **{"stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL, "text": True, "env": {"TZ": "UTC"}},
            ) as dump:
                try:
                    yield from filter(None, map(read_record, dump.stdout))
                finally:
                    dump.kill()

    def stop_at_time(self, position, files, at):
        return next((each["stop"] for each in self.records(position, files) if each.get("at", 0) >= at), None)

    def drops(self, position, files):
        # Next to the files of the log if these were fetched.
        known = read_json(files[-1][: files[-1].rindex(WAL)] + TABLES, {})
        names_of = lambda kind, keys: sorted({known[f"{kind} {key}"][0] for key in keys if f"{kind} {key}" in known})
        drop = lambda record, verb, names: {"stop": record["stop"], "names": names, "statement": verb}
        waiting = []
        for each in self.records(position, files):
            if "database" in each:
                waiting += [drop(each, "DROP DATABASE", names_of("database", [each["database"]]))]
                continue
            # VACUUM FULL replaces the file of a table, too. It deletes a helper table, whose number the new file has.
            dropped = names_of("table", each["tables"])
            other = {*dropped, *names_of("file", each["tables"])}
            emptied = [name for name in names_of("file", each["files"]) if name not in other]
            waiting += [drop(each, "DROP TABLE", dropped), drop(each, "TRUNCATE", emptied)]
            # Only commits have a time.
            for found in (found for found in waiting if found["names"]):
                yield {**found, "at": int(each["at"]), "statement": f"{found['statement']} {', '.join(found['names'])}"}
            waiting = []

    # ---- The second server ----
    def unpack(self, parts):
        """The files of tablespaces go next to the others: at their own place are those of the server that runs."""
        data, places = f"{TRIAL}/data", []
        for name in sorted(parts, key=lambda name: name != "base.tar"):
            part = name[: -len(".tar")]
            into = {"base": data, "pg_wal": f"{data}/pg_wal"}.get(part, f"{TRIAL}/{part}")
            os.makedirs(into, 0o700, exist_ok=True)
            pipe(parts[name], ["tar", "-x", "-C", into])
            places += [f"{part} {into}\n"] if part.isdigit() else []
        for path in [*glob.glob(f"{data}/pg_tblspc/*"), *glob.glob(f"{data}/*.signal")]:
            os.remove(path)
        with suppress(FileNotFoundError):
            os.rename(f"{data}/postgresql.auto.conf", f"{TRIAL}/postgresql.auto.conf")
        if os.path.exists(f"{data}/tablespace_map"):
            shutil.copy(f"{data}/tablespace_map", f"{TRIAL}/tablespaces")
            with open(f"{data}/tablespace_map", "w") as file:
                file.writelines(places)

    def recover(self, position, files, stop, properties):
        data, version = f"{TRIAL}/data", read_text(f"{TRIAL}/data/PG_VERSION").strip()
        program = f"/usr/lib/postgresql/{version}/bin/postgres"
        if not os.path.exists(program):
            raise Refused(f"The backup needs another PostgreSQL here: apt-get install postgresql-{version}")
        link_segments(files, f"{TRIAL}/wal")
        libraries = ""
        with suppress(*FAILURES):
            libraries = self.rows("SELECT current_setting('shared_preload_libraries') AS names", limit=30)[0]["names"]
        settings = {
            **{"listen_addresses": "", "unix_socket_directories": TRIAL, "hba_file": f"{TRIAL}/pg_hba.conf"},
            **{"ident_file": "/dev/null", "shared_preload_libraries": libraries, "max_prepared_transactions": "200"},
            # It answers only when it has arrived. So it need not have the limits of the server that was backed up.
            **{"hot_standby": "off", "fsync": "off", "autovacuum": "off", "restore_command": f"cp {TRIAL}/wal/%f %p"},
            **{"recovery_target_action": "promote", "recovery_target_inclusive": "off"},
            **({"recovery_target_lsn": stop} if stop else {}),
        }
        lines = "".join(f"{key} = '{value.replace(chr(39), chr(39) * 2)}'\n" for key, value in settings.items())
        texts = {"postgresql.conf": lines, "pg_hba.conf": "local all all trust\n", "data/recovery.signal": ""}
        for name, text in texts.items():
            with open(f"{TRIAL}/{name}", "w") as file:
                file.write(text)
        run("chown", "-R", "postgres:postgres", TRIAL)
        # The log may have a new tablespace, which PostgreSQL would make where the server in use has it.
        jail = ["KillSignal=SIGINT", "ProtectSystem=strict", f"ReadWritePaths={TRIAL}"]
        start_second_server(self, [*jail, *properties], program, "-D", data, f"--config-file={TRIAL}/postgresql.conf")

    def answers(self):
        return succeeds("psql", "-Xq", "-h", TRIAL, "-U", "postgres", "-c", "SELECT 1")

    def why_no_start(self):
        said = run("journalctl", "--quiet", f"--unit={TRIAL_UNIT}", "--output=cat", "--lines=30").splitlines()
        return next((line for line in reversed(said) if re.search("PANIC|FATAL: +(?!the database system)", line)), "")

    def open_for_restore(self, at):
        """DROP DATABASE marks its database before it deletes it."""
        last = self.rows("SELECT extract(epoch FROM pg_last_xact_replay_timestamp()) AS at", place=TRIAL)[0]["at"]
        if last is not None and last > at + 1:
            raise Refused(f"The log was applied until {time_text(last)}, which is later than was asked for.")
        usable = "UPDATE pg_database SET datconnlimit = -1 WHERE datconnlimit = -2"
        run("psql", "-Xq", "-h", TRIAL, "-U", "postgres", "-c", usable)

    # ---- The test ----
    # A standby can't tell at which place of the log a query reads. So rows are counted that are older than a
    # transaction: those that are still in use afterwards were there when the log was sent.
    def mark(self):
        tables = {name: [each["path"] for each in self.rows(OWN_TABLES, name)] for name in self.databases()}
        (now,) = self.rows("SELECT pg_snapshot_xmin(pg_current_snapshot())::xid AS oldest")
        self.await_log()
        return {"stop": None, "oldest": int(now["oldest"]), "tables": tables}

    def counts_in_use(self, mark, place="/run/postgresql"):
        counts = {}
        for database, paths in mark["tables"].items():
            older = f"WHERE age(xmin) > age('{mark['oldest']}'::xid)"
            # Many in one query would hold a standby back for long.
            for some in (paths[at : at + 20] for at in range(0, len(paths), 20)):
                each = [f"SELECT {at} AS place, count(*) AS n FROM ONLY {path} {older}" for at, path in enumerate(some)]
                found = self.rows(" UNION ALL ".join(each), database, place)
                counts.update({f"{database}.{some[row['place']]}": row["n"] for row in found})
        return counts

    def counts_restored(self, mark):
        return self.counts_in_use(mark, TRIAL)


OWN_TABLES = """SELECT pg_class.oid, pg_relation_filenode(pg_class.oid) AS file,
  format('%I.%I', nspname, relname) AS path,
  CASE nspname WHEN 'public' THEN relname::text ELSE nspname || '.' || relname END AS label
  FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
  WHERE relkind IN ('r', 'p') AND relpersistence = 'p' AND nspname !~ '^(pg_|information_schema$|relais$)'"""
