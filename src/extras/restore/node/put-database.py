# ---- The command database ----
# The backup is recovered in a second server next to the place of the data, and then moved there.
# The result is a plain server of Debian with its data, which the apply copies to the other nodes.
def database(_):
    for engine in old_engines():
        if chosen := state().get(key_of(engine)):
            put_database(engine, chosen)


def put_database(engine, chosen):
    name = f"database{engine.suffix}"
    if is_done(f"{name} started"):
        return
    place = engine.place()
    make_folder(place)
    offsite.TRIAL = f"{place}/.relais-restore" if os.path.ismount(place) else f"{place}.relais-restore"
    if not is_done(name):
        recover(engine, chosen)
        note_done(name, offsite.TRIAL)
    if not is_done(f"room for the {name}"):
        run("systemctl", "stop", *engine.units())
        for each in engine.places_with_data():
            raise Refused(f"{each} has databases, and nothing was replaced.")
        for each in names_in(place):
            # This file shows Debian's package that the data are of its release.
            if not re.fullmatch(r"debian-.*\.flag", each):
                set_aside(f"{place}/{each}")
        note_done(f"room for the {name}", place)
    if not is_done(f"{name} moved"):
        engine.move_to(place)
        note_done(f"{name} moved", place)
    for folder in (offsite.TRIAL, f"{HOME}/{engine.log}"):
        shutil.rmtree(folder, ignore_errors=True)
    say("starts the server")
    if subprocess.run(["systemctl", "start", engine.units()[0]], capture_output=True).returncode != 0:
        said = run("journalctl", "--quiet", f"--unit={engine.units()[0]}", "--output=cat", "--lines=5")
        raise Refused(f"{said}The database is back, but does not start with the settings of the old machine.")
    note_done(f"{name} started")


def recover(engine, chosen):
    chain, log, parts = opened_log(engine, chosen)
    stop = engine.stop_at_time(chain["position"], log, chosen["to"]) if chosen["to"] else None
    say(f"fetches {chosen['bytes'] / 1e9:.1f} GB, and applies the log")
    try:
        engine.recover_all(chain, log, parts, stop)
        engine.skip_numbers()
        run("systemctl", "stop", offsite.TRIAL_UNIT)
    except BaseException:
        succeeds("systemctl", "kill", "--signal=KILL", offsite.TRIAL_UNIT)
        offsite.end_second_server()
        raise


# A large database needs minutes to write all that it has in memory.
ENDS_IN_ORDER = ["TimeoutStopSec=infinity"]


def with_addresses(addresses):
    """Returns a function that puts the addresses of the new machines into a text, in place of the old ones."""
    any_address = re.compile(r"\b\d+(?:\.\d+){3}\b|\w*:\w*:[\w:]*")
    return lambda text: any_address.sub(lambda found: addresses.get(found[0], found[0]), text)


def remove_all(folder, *patterns):
    for path in (path for pattern in patterns for path in glob.glob(f"{glob.escape(folder)}/{pattern}")):
        if not is_folder(path):
            os.remove(path)


# ---- MariaDB ----
class MariaDB(offsite.MariaDB):
    def units(self):
        return ["mariadb.service"]

    def own_options(self):
        return run("my_print_defaults", "--mysqld").splitlines() if shutil.which("my_print_defaults") else []

    def place(self):
        named = [each.split("=", 1)[1] for each in self.own_options() if re.match(r"--(loose[-_])?datadir=", each)]
        return os.path.realpath(["/var/lib/mysql", *named][-1])

    def places_with_data(self):
        tables = (path for top in {self.place(), "/var/lib/mysql"} for path in glob.glob(f"{glob.escape(top)}/*/*.frm"))
        folders = {os.path.dirname(path) for path in tables}
        return sorted(each for each in folders if os.path.basename(each) not in ("mysql", "sys", "performance_schema"))

    def take_settings(self, addresses):
        """Files that the admin has added or changed."""
        succeeds("systemctl", "stop", "mariadb.service")
        for top in ("/etc/mysql", "/etc/systemd/system/mariadb.service.d"):
            for path in (each[len(OLD) :] for each in paths_in(OLD + top) if not os.path.islink(each)):
                is_file = os.path.isfile(OLD + path) and not old_text(path).startswith("# Made by relais")
                if is_file and not (os.path.isfile(path) and filecmp.cmp(OLD + path, path, shallow=False)):
                    copy_old(path, with_addresses(addresses) if path.endswith(".cnf") else None)
        for option in self.own_options():
            if found := re.fullmatch(r"--(?:\S*log\S*|tmpdir)=(/.+)", option):
                folder = found[1] if option.startswith("--tmpdir") else os.path.dirname(found[1])
                if not os.path.isdir(folder):
                    run("install", "-d", "-o", "mysql", "-g", "mysql", "-m", "750", folder)

    def unpack(self, parts):
        """The log has to be applied with the settings that give names and tables their meaning."""
        super().unpack(parts)
        needed = r"--(loose[-_])?(lower.case.table.names|plugin.load|provider.\w+)\b"
        with open(f"{offsite.TRIAL}/backup-my.cnf", "a") as file:
            file.writelines(f"{each[2:]}\n" for each in self.own_options() if re.match(needed, each))

    def recover_all(self, chain, log, parts, stop):
        offsite.recover(self, chain, log, parts, stop, ENDS_IN_ORDER)

    def skip_numbers(self):
        path = "HEX(CONCAT('`', REPLACE(table_schema, '`', '``'), '`.`', REPLACE(table_name, '`', '``'), '`'))"
        own = "table_schema NOT IN ('mysql', 'sys', 'relais')"
        ask = lambda text: self.rows(text, offsite.TRIAL)
        statements = ["SET system_versioning_alter_history = KEEP, sql_mode = ''"]
        for table, first, kind in ask(
            f"""SELECT {path}, auto_increment, column_type FROM information_schema.tables
            JOIN information_schema.columns USING (table_schema, table_name)
            WHERE auto_increment IS NOT NULL AND extra LIKE '%auto_increment%' AND {own}"""
        ):
            size = {"tinyint": 1, "smallint": 2, "int": 4, "bigint": 8}.get(re.match(r"\w+", kind)[0], 3)
            skipped = int(first) + numbers_to_skip(int(first), 1 << 8 * size - ("unsigned" not in kind))
            statements.append(f"ALTER TABLE {bytes.fromhex(table).decode()} AUTO_INCREMENT = {skipped}")
        for (found,) in ask(f"SELECT {path} FROM information_schema.tables WHERE table_type = 'SEQUENCE' AND {own}"):
            name = bytes.fromhex(found).decode()
            query = f"SELECT next_not_cached_value, maximum_value, increment FROM {name} WHERE NOT cycle_option"
            for last, highest, step in (map(int, row) for row in ask(query) if int(row[2]) >= 0):
                skipped = numbers_to_skip(last, highest)
                statements.append(f"DO SETVAL({name}, {last + skipped - skipped % max(step, 1)})")
        ask(";\n".join(statements))

    def move_to(self, place):
        """Without what tells of the old group, its log, or the backup."""
        of_backup = ("backup-my.cnf", "xtrabackup_*", "mariadb_backup_*", "relais.log", "socket", "pid")
        remove_all(offsite.TRIAL, *of_backup, "grastate.dat", "gvwstate.dat", "galera.cache", "relais-log.*")
        move_into(offsite.TRIAL, place)


# ---- PostgreSQL ----
# Settings that Patroni has written for the old machines.
OF_PATRONI = re.compile(
    r"\s*(#|$|include\b|(listen_addresses|port|cluster_name|ssl\w*|synchronous_standby_names|primary_\w+|recovery_\w+"
    r"|restore_command|hba_file|ident_file|unix_socket_directories)\s*=)"
)


class PostgreSQL(offsite.PostgreSQL):
    def old_server(self):
        """Its version, and the folder of its settings."""
        named = re.findall(r"_CONFIG_DIR=(.+)", old_text("/etc/relais/database/patroni.env"))
        found = sorted(glob.glob(f"{OLD}/etc/postgresql/*/*/postgresql.conf"), key=lambda path: "/main/" in path)
        folder = [*named, *(os.path.dirname(each)[len(OLD) :] for each in reversed(found))][0].rstrip("/")
        return folder.split("/")[-2], folder

    def servers(self):
        """Version, name, port, status, owner, folder."""
        printed = run("pg_lsclusters", "--no-header") if shutil.which("pg_lsclusters") else ""
        return [line.split() for line in printed.splitlines()]

    def units(self):
        others = (f"postgresql@{each[0]}-{each[1]}.service" for each in self.servers())
        return [f"postgresql@{self.old_server()[0]}-main.service", *others]

    def place(self):
        named = run("pg_conftool", "--short", self.old_server()[0], "main", "show", "data_directory")
        return os.path.realpath(named.strip())

    def places_with_data(self):
        """The objects of a new server have numbers below 16384."""
        tops = {*glob.glob("/var/lib/postgresql/*/*"), *(each[5] for each in self.servers())}
        numbers = lambda top: (re.match(r"\d*", os.path.basename(path))[0] for path in paths_in(f"{top}/base"))
        has_data = lambda top: any(int(each or 0) >= 16384 for each in numbers(top)) or names_in(f"{top}/pg_tblspc")
        return sorted(top for top in tops if not top.endswith(".relais-restore") and has_data(top))

    def take_settings(self, addresses):
        version, old = self.old_server()
        folder, change = f"/etc/postgresql/{version}/main", with_addresses(addresses)
        if not os.path.isdir(f"/usr/lib/postgresql/{version}/bin"):
            raise Refused(f"The backup needs another PostgreSQL here: apt-get install postgresql-{version}")
        self.make_locales()
        succeeds("systemctl", "stop", *self.units())
        if not os.path.isdir(folder):
            run("pg_createcluster", "--start-conf=manual", version, "main")
        for name in set(names_in(OLD + old)) - {"start.conf", "postgresql.base.conf"}:
            if not name.endswith(".backup"):
                run("cp", "-aT", "--", f"{OLD}{old}/{name}", f"{folder}/{name}")
        # This machine may be smaller than the old ones.
        run("rm", "-f", f"{folder}/conf.d/relais-sizes.conf")
        run("chown", "-hR", "postgres:postgres", folder)
        for name in ("pg_hba.conf", "pg_ident.conf"):
            of_relais = r"^(.* # relais|relais(-local)? .*|# (Do not edit this file|It will be overwritten).*)\n"
            write_text(f"{folder}/{name}", change(re.sub(of_relais, "", old_text(f"{old}/{name}"), flags=re.M)))
        text = old_text(f"{old}/postgresql.conf")
        if "overwritten by Patroni" in text:
            ours = read_json(f"{OLD}/etc/relais/database/postgresql.json")["shared"]["postgresql"]["parameters"]
            shared = [line for line in self.own_lines(text) if line.split("=")[0].strip() not in ours]
            text = f"{old_text(f'{old}/postgresql.base.conf')}\n# All old nodes had these.\n{''.join(shared)}"
        text = text.replace(f"{old}/", f"{folder}/")
        is_lost = any(not os.path.exists(each) for each in re.findall(r"^ssl_\w+_file *= *'(/[^']+)", text, re.M))
        write_text(f"{folder}/postgresql.conf", change(text) + ("ssl = off\n" if is_lost else ""))
        run("pg_conftool", version, "main", "set", "port", "5432")
        run("install", "-d", "-o", "postgres", "-g", "postgres", "-m", "700", self.place())

    def own_lines(self, text):
        return [f"{line}\n" for line in text.splitlines() if not OF_PATRONI.match(line)]

    def make_locales(self):
        """A database does not open without its locale."""
        wanted = [line for line in old_text("/etc/locale.gen").splitlines() if re.match(r"\w", line)]
        if wanted and shutil.which("locale-gen"):
            there = read_text("/etc/locale.gen")
            missing = [f"{line}\n" for line in wanted if line not in there.splitlines()]
            write_text("/etc/locale.gen", there + "".join(missing))
            run("locale-gen", "--keep-existing")

    def recover_all(self, chain, log, parts, stop):
        """A tablespace that is younger than the nightly backup shows only when its folder is missed."""
        folders = []
        while True:
            try:
                writable = [f'ReadWritePaths="{each}"' for each in folders]
                return offsite.recover(self, chain, log, parts, stop, [*ENDS_IN_ORDER, *writable])
            except Refused as why:
                found = re.search(r'directory "(/[^"]+)"', str(why))
                if found is None or found[1] in folders:
                    raise
                folders.append(found[1])
                run("install", "-d", "-o", "postgres", "-g", "postgres", "-m", "700", found[1])

    def skip_numbers(self):
        self.open_for_restore(float("inf"))
        for name in self.databases(offsite.TRIAL):
            found = self.rows(SEQUENCES, name, offsite.TRIAL)
            skipped = {each["oid"]: each["last"] + numbers_to_skip(each["last"], each["max"]) for each in found}
            values = ", ".join(f"({oid}::oid, {last}::bigint)" for oid, last in skipped.items())
            if values:
                self.rows(f"SELECT setval(id, n) FROM (VALUES {values}) AS skipped (id, n)", name, offsite.TRIAL)

    def move_to(self, place):
        trial = offsite.TRIAL
        for line in read_text(f"{trial}/tablespaces").splitlines() if os.path.exists(f"{trial}/tablespaces") else []:
            oid, folder = line.split(" ", 1)
            # One that was dropped later is not in the data any more.
            if os.path.lexists(f"{trial}/data/pg_tblspc/{oid}") and names_in(f"{trial}/{oid}"):
                make_folder(folder)
                run("ln", "-sfnT", folder, f"{trial}/data/pg_tblspc/{oid}")
                make_room(folder)
                move_into(f"{trial}/{oid}", folder)
        remove_all(f"{trial}/data", "patroni.*", "postmaster.*", "*.old", "*.signal")
        altered = f"{trial}/postgresql.auto.conf"
        if os.path.exists(altered):
            write_text(altered, "".join(self.own_lines(read_text(altered))))
            os.rename(altered, f"{trial}/data/postgresql.auto.conf")
        move_into(f"{trial}/data", place)


SEQUENCES = """SELECT seqrelid::bigint AS oid, seqmax AS max,
  coalesce(pg_sequence_last_value(seqrelid), seqstart) AS last
  FROM pg_sequence JOIN pg_class ON pg_class.oid = seqrelid
  WHERE seqincrement > 0 AND NOT seqcycle AND relpersistence <> 't'"""

ENGINES = {"mariadb": MariaDB, "postgresql": PostgreSQL}


# ---- The commands. The head of this program describes them. ----
WORK = (find, inspect, newest, begin, settings, files, database, unlock, pack, sources, server, jobs, start)
COMMANDS = {each.__name__: each for each in WORK}


def main(command):
    os.umask(0o077)
    os.makedirs(HOME, 0o700, exist_ok=True)
    offsite.ETC, offsite.STORE = HERE, read_json(f"{HERE}/store.json")
    offsite.KNOWN_HOSTS = f"{HERE}/known_hosts"
    os.environ.update(read_json(f"{HERE}/s3.json", {}))
    for each in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(each, lambda *_: sys.exit(143))
    try:
        with open(f"{HERE}/{command}.lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            print(json.dumps(COMMANDS[command](json.load(sys.stdin)) or {}))
    except FAILURES as why:
        sys.exit(str(why))


if __name__ == "__main__":
    main(*sys.argv[1:])
