# Tries a backup in a second PostgreSQL on its node, and brings back from there what is wanted.
#
#   try NAME WHAT           starts that server with the backup;
#                           prints as JSON its tables with their rows, there and in the database that runs
#   start NAME              only starts it, for the trial of a stack
#   show NAME WHAT          prints the same for a second server that the program "offsite" has started
#   restore WHAT [AS]       replaces databases or a table on the node that accepts writes;
#                           with AS, into a new database of that name
#   end                     ends that server, and deletes its data
#
# WHAT: all, a database, or DATABASE.TABLE, or DATABASE.SCHEMA.TABLE.
# relais sends this program with the others that it uses, and gives the backups' folder as the first parameter.
# The second server is there for this alone: what is not wanted from it is deleted in it,
# and what is left is copied whole.

UNIT = "relais-backup-trial"
SPARE = 1 << 30


# ---- The second server. ----
def try_backup(backup, what=None):
    with open("/run/relais-trial.lock", "w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError:
            raise Refused(UNDER_WAY) from None
        if is_active():
            raise Refused(UNDER_WAY)
        try:
            start(f"{FOLDER}/{backup}")
            if what:
                print_tables(backup, what)
        except BaseException:
            end()
            raise


UNDER_WAY = f"Another restore is under way here. If it was cut off, end it there: systemctl stop {UNIT}"


def is_active():
    return subprocess.run(["systemctl", "is-active", "--quiet", UNIT]).returncode == 0


def start(backup):
    with open(f"{backup}/about.json") as file:
        about = json.load(file)
    if (
        sum(os.path.getsize(path) for path in glob.glob(f"{backup}/*") if not path.endswith("/about.json"))
        != about["bytes"]
    ):
        raise Refused(f"{os.path.basename(backup)} is damaged: its data is shorter than when it was made.")
    end()
    os.mkdir(TRIAL, 0o700)
    free = shutil.disk_usage(TRIAL).free
    if free < 1.1 * about["dataBytes"] + SPARE:
        raise Refused(
            f"The backup needs {about['dataBytes'] / 1e9:.1f} GB to be tried, "
            f"and {TRIAL} has {free / 1e9:.1f} GB free. 1 GB stays free for the database."
        )
    data = unpack(backup)
    with open(f"{data}/PG_VERSION") as file:
        version = file.read().strip()
    program = f"/usr/lib/postgresql/{version}/bin/postgres"
    if not os.path.exists(program):
        raise Refused(
            f"The backup is of PostgreSQL {version}, which is not installed here: apt-get install postgresql-{version}"
        )
    settings(data)
    subprocess.run(["chown", "-R", "postgres:postgres", TRIAL], check=True)
    start_server([program, "-D", data, f"--config-file={TRIAL}/postgresql.conf"])
    until = time.monotonic() + 600
    while subprocess.run([*PSQL, "-c", "SELECT 1", on(THERE, "postgres")], capture_output=True).returncode != 0:
        if time.monotonic() > until or not is_active():
            said = subprocess.run(
                ["journalctl", "--quiet", f"--unit={UNIT}", "--output=cat", "--lines=20"],
                capture_output=True,
                text=True,
            ).stdout
            raise Refused(
                "The backup does not start: "
                + next(
                    (line for line in reversed(said.splitlines()) if "FATAL" in line or "PANIC" in line),
                    "it takes too long.",
                )
            )
        time.sleep(0.3)


def unpack(backup):
    """The files of tablespaces go beside the others: at their own place are those of the server that runs."""
    data = f"{TRIAL}/data"
    os.mkdir(data, 0o700)
    places = []
    for path in sorted(glob.glob(f"{backup}/*.tar.zst")):
        part = os.path.basename(path)[: -len(".tar.zst")]
        into = {"base": data, "pg_wal": f"{data}/pg_wal"}.get(part, f"{TRIAL}/{part}")
        os.makedirs(into, 0o700, exist_ok=True)
        if part.isdigit():
            places.append(f"{part} {into}\n")
        done = subprocess.run(
            ["bash", "-o", "pipefail", "-c", 'zstd -q -dc "$1" | tar -x -C "$2"', "unpack", path, into],
            capture_output=True,
            text=True,
        )
        if done.returncode != 0:
            raise Refused(f"The backup can't be unpacked: {reason(done.stderr)}")
    # Without the map PostgreSQL would follow the links to the places in use.
    for link in glob.glob(f"{data}/pg_tblspc/*"):
        os.remove(link)
    if places or os.path.exists(f"{data}/tablespace_map"):
        with open(f"{data}/tablespace_map", "w") as file:
            file.writelines(places)
    return data


def settings(data):
    """It follows nobody, and only root and postgres can reach it."""
    for each in ("standby.signal", "recovery.signal", "postgresql.auto.conf"):
        if os.path.exists(f"{data}/{each}"):
            os.remove(f"{data}/{each}")
    try:
        libraries = sql(HERE, "postgres", "SHOW shared_preload_libraries;").strip()
    except Refused:
        libraries = ""
    with open(f"{TRIAL}/pg_hba.conf", "w") as file:
        file.write("local all all trust\n")
    with open(f"{TRIAL}/pg_ident.conf", "w"):
        pass
    wanted = {
        **{
            "listen_addresses": "",
            "unix_socket_directories": TRIAL,
            "hba_file": f"{TRIAL}/pg_hba.conf",
            "ident_file": f"{TRIAL}/pg_ident.conf",
        },
        **{
            "shared_preload_libraries": libraries,
            "shared_buffers": "128MB",
            "max_connections": "50",
            "max_prepared_transactions": "200",
        },
        # Its data are deleted at the end.
        **{"fsync": "off", "full_page_writes": "off", "autovacuum": "off"},
    }
    with open(f"{TRIAL}/postgresql.conf", "w") as file:
        file.writelines(f"{key} = {literal(value)}\n" for key, value in wanted.items())


def start_server(words):
    """It ends after 6 hours, whatever becomes of who started it."""
    # The log may have a new tablespace, which PostgreSQL makes again where the server in use has it:
    # nothing can be written there.
    jail = ["ProtectSystem=strict", f"ReadWritePaths={TRIAL}"]
    properties = [
        "RuntimeMaxSec=6h", "User=postgres", "Nice=10", "KillSignal=SIGINT",
        f"ExecStopPost=+/bin/rm -rf {TRIAL}",
        *jail,
    ]
    subprocess.run(
        [
            "systemd-run", "--quiet", "--collect", f"--unit={UNIT}",
            *(f"--property={each}" for each in properties),
            *words,
        ],
        check=True,
    )


def end():
    subprocess.run(["systemctl", "stop", UNIT], capture_output=True)
    shutil.rmtree(TRIAL, ignore_errors=True)


# ---- What the backup has. ----
def wanted_of(what, backup="The backup"):
    """The database, and a table of it or nothing."""
    there = databases(THERE)
    if what in there:
        return what, None
    for database in sorted((each for each in there if what.startswith(f"{each}.")), key=len, reverse=True):
        found = tables(THERE, database)
        asked = what[len(database) + 1 :]
        same = [each for each in found if each["label"] == asked] or [
            each for each in found if each["name"] == asked or f"{each['schema']}.{each['name']}" == asked
        ]
        if len(same) == 1:
            return database, same[0]
        if same:
            raise Refused(
                f"{database} has several tables {asked}: {', '.join(each['label'] for each in same)}. "
                "Name one with its schema."
            )
    raise Refused(f"{backup} has no {what}. It has: {', '.join(there)}")


def print_tables(backup, what):
    print(json.dumps({"tables": show(backup, what)}))


def show(backup, what):
    present = databases(WRITER)
    if what == "all":
        chosen = [(database, None) for database in restored_with_all()]
    else:
        chosen = [wanted_of(what, backup)]
    shown = []
    for database, table in chosen:
        found = [table] if table else in_use(tables(THERE, database))
        now = tables(WRITER, database) if database in present else []
        rows_now = counted(WRITER, database, [each for each in now if each["path"] in {one["path"] for one in found}])
        for each, read in zip(found, read_all(database, found)):
            shown.append(
                {
                    "database": database,
                    "table": each["label"],
                    "rows": read["rows"],
                    "rowsNow": rows_now.get(each["path"]),
                    **({"fault": read["fault"]} if read["fault"] else {}),
                }
            )
    return shown


def in_use(found):
    return [each for each in found if not re.search(KEPT, each["schema"])]


def read_all(database, found):
    """Reads every value of every row: a count alone leaves long ones out."""
    if not found:
        return []
    paths = ", ".join(literal(each["path"]) for each in found)
    return json.loads(
        sql(
            THERE,
            database,
            f"""CREATE FUNCTION pg_temp.read_all(path text, OUT n bigint, OUT why text) LANGUAGE plpgsql AS $$
BEGIN
  EXECUTE 'COPY ' || path || ' TO ''/dev/null''';
  GET DIAGNOSTICS n = ROW_COUNT;
EXCEPTION WHEN OTHERS THEN why := SQLERRM;
END $$;
SELECT json_agg(json_build_object('rows', n, 'fault', why) ORDER BY place)
FROM unnest(ARRAY[{paths}]) WITH ORDINALITY AS each(path, place), pg_temp.read_all(path);""",
        )
    )


if __name__ == "__main__":
    os.umask(0o077)
    FOLDER, command, *words = sys.argv[1:]
    try:
        if command != "end":
            find_writer()
        {"try": try_backup, "start": try_backup, "show": print_tables, "restore": restore, "end": end}[command](*words)
    except (Refused, OSError, subprocess.CalledProcessError) as error:
        print(error, file=sys.stderr)
        sys.exit(1)
