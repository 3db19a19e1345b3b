# Brings databases or a table back from the second server. relais sends it before restore-backup.py, which uses it.
# Everything is loaded beside what is in use. Then the two change their names at once.


def restore(what, into=None):
    turn = take_turn()
    try:
        bring_back(what, into)
    finally:
        turn.terminate()
    print(json.dumps(REPORT))


def take_turn():
    """One restore at a time for all nodes: the lock ends with its connection."""
    turn = subprocess.Popen(
        [*PSQL, "-f", "-", on(WRITER, "postgres")], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    )
    turn.stdin.write("SELECT pg_try_advisory_lock(hashtext('relais backup restore'));\n")
    turn.stdin.flush()
    if turn.stdout.readline().strip() != "t":
        turn.terminate()
        raise Refused("Another restore is under way, from the backup of another node. Wait until it ends.")
    return turn


def bring_back(what, into):
    if what == "all":
        check_extensions(restored_with_all())
        make_roles(None)
        for database in restored_with_all():
            try:
                if database == "postgres":
                    add_to_postgres()
                else:
                    replace_database(database)
            except Refused as why:
                missing(f"the database {database}", str(why))
        return
    database, table = wanted_of(what)
    check_extensions([database])
    present = databases(WRITER)
    if into is None and table is not None and database in present:
        replace_table(database, table)
        return
    if into is None and table is None:
        if database == "postgres":
            raise Refused(
                "PostgreSQL needs the database postgres for itself. "
                "Restore its tables one by one, or all into a new database: --as NAME"
            )
        replace_database(database)
        return
    new = into or database
    if new in present:
        raise Refused(f"The database {new} is there already. Give another name.")
    if table is None:
        drop_kept(database)
    else:
        keep_only(database, table)
    load_database(database, new)


def restored_with_all():
    """Not those that a restore set aside."""
    return [each for each in databases(THERE) if not re.search(r"_before_\d{8}_\d{6}$", each)]


def check_extensions(found):
    """Tables that use the types of one would be missing."""
    there = {each["name"] for each in rows(WRITER, "postgres", "SELECT name FROM pg_available_extensions")}
    wanted = {
        each["extname"] for database in found for each in rows(THERE, database, "SELECT extname FROM pg_extension")
    }
    if wanted - there:
        raise Refused(
            f"The backup needs the extension {', '.join(sorted(wanted - there))}, which the new server lacks. "
            "Install its package on every node. To find it: apt-cache search postgresql. Nothing was replaced."
        )


# ---- Accounts. ----
def make_roles(database):
    """Accounts that are there stay as they are.
    With one database come those that own something in it, or have rights there.
    """
    present = {each["rolname"] for each in rows(WRITER, "postgres", "SELECT rolname FROM pg_roles")}
    of = (
        ""
        if database is None
        else f"""WHERE oid IN (SELECT refobjid FROM pg_shdepend, pg_database
      WHERE datname = {literal(database)} AND refclassid = 'pg_authid'::regclass
      AND (dbid = pg_database.oid OR classid = 'pg_database'::regclass AND objid = pg_database.oid))"""
    )
    made = {
        each["name"]: each["rolname"]
        for each in rows(THERE, "postgres", f"SELECT rolname, quote_ident(rolname) AS name FROM pg_roles {of}")
        if each["rolname"] not in present
    }
    if not made:
        return
    dump = subprocess.run(
        ["pg_dumpall", "--roles-only", "--no-comments", f"--dbname={on(THERE, 'postgres')}"],
        capture_output=True,
        text=True,
        check=True,
    ).stdout
    identifier = r'("(?:[^"]|"")+"|[^\s;]+)'
    for line in dump.splitlines():
        found = re.match(rf"(?:CREATE ROLE|ALTER ROLE) {identifier}|GRANT {identifier} TO {identifier}", line)
        if found and made.keys() & set(found.groups()):
            said = first_error("postgres", line)
            if said:
                missing(line.rstrip(";"), said)
    for each in rows(
        THERE,
        "postgres",
        "SELECT quote_ident(rolname) AS name, shobj_description(oid, 'pg_authid') AS text "
        "FROM pg_roles WHERE shobj_description(oid, 'pg_authid') <> ''",
    ):
        if each["name"] in made:
            sql(WRITER, "postgres", f"COMMENT ON ROLE {each['name']} IS {literal(each['text'])};")


# ---- Databases. ----
def replace_database(database):
    """Everything is loaded beside the database in use.
    Then the two change their names: new connections wait meanwhile, and open ones end.
    """
    is_there = database in databases(WRITER)
    began = counters(WRITER, database) if is_there else {}
    drop_stage()
    drop_kept(database)
    load_database(database, STAGE, must_be_whole=is_there)
    go_on_counting(database, STAGE, began, counters(WRITER, database) if is_there else {})
    if not is_there:
        sql(WRITER, "postgres", f"ALTER DATABASE {STAGE} RENAME TO {name(database)};")
        return
    # PostgreSQL cuts names after 63 bytes.
    kept = database.encode()[:40].decode(errors="ignore") + time.strftime("_before_%Y%m%d_%H%M%S")
    sql(
        WRITER,
        "postgres",
        f"""SET lock_timeout = '20s';
BEGIN;
LOCK TABLE pg_database IN ACCESS EXCLUSIVE MODE;
SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE datname IN ({literal(database)}, '{STAGE}');
ALTER DATABASE {name(database)} RENAME TO {name(kept)};
ALTER DATABASE {STAGE} RENAME TO {name(database)};
COMMIT;""",
    )
    REPORT["databases"].append(kept)


def has_database(database):
    return rows(WRITER, "postgres", f"SELECT FROM pg_database WHERE datname = {literal(database)}") != []


def drop_stage():
    """Remains of a restore that was cut off."""
    if has_database(STAGE):
        sql(WRITER, "postgres", f"ALTER DATABASE {STAGE} IS_TEMPLATE false; DROP DATABASE {STAGE} WITH (FORCE);")


def load_database(database, new, must_be_whole=False):
    """With its owner, rights and settings.
    pg_dump writes the name that a database has, so it gets the new one there, too, for that time.
    """
    make_roles(database)
    sql(THERE, "postgres", f"ALTER DATABASE {name(database)} RENAME TO {name(new)};")
    try:
        load_renamed(database, new, must_be_whole)
    finally:
        sql(THERE, "postgres", f"ALTER DATABASE {name(new)} RENAME TO {name(database)};")


def load_renamed(database, new, must_be_whole):
    # A tablespace is a folder on each machine, which new ones may lack.
    places = {each["spcname"] for each in rows(THERE, "postgres", "SELECT spcname FROM pg_tablespace")} - {
        each["spcname"] for each in rows(WRITER, "postgres", "SELECT spcname FROM pg_tablespace")
    }
    said = copy(["--create", *(["--no-tablespaces"] if places else [])], new, "postgres")
    if not has_database(new):
        raise Refused(f"{said} Nothing was replaced.")
    found, wanted = tables(THERE, new), parts(THERE, new)
    why = {}
    if said:
        make_missing(new, wanted)
        load_missing_rows(new, found)
        why = make_missing(new, wanted)
    report_missing(new, database, wanted, why)
    compare(new, new, found, database if not must_be_whole else None)
    # Both servers need statistics of their own.
    sql(WRITER, new, "ANALYZE;")


def add_to_postgres():
    """PostgreSQL needs that database for itself, so it is not exchanged."""
    found = tables(THERE, "postgres", "r,p,v,m")
    if not found:
        return
    present = {each["path"] for each in tables(WRITER, "postgres", "r,p,v,m")}
    for each in found:
        if each["path"] in present:
            missing(f"postgres.{each['label']}", "the database postgres has such a table; restore it by its name")
    if not present:
        wanted = parts(THERE, "postgres")
        copy(["--exclude-schema=relais"], "postgres", "postgres")
        go_on_counting("postgres", "postgres", {}, {})
        report_missing(
            "postgres",
            "postgres",
            {key: part for key, part in wanted.items() if "relais" not in key},
            make_missing("postgres", wanted),
        )


def drop_kept(database):
    schemas = {each["schema"] for each in tables(THERE, database)} - {
        each["schema"] for each in in_use(tables(THERE, database))
    }
    sql(THERE, database, "\n".join(f"DROP SCHEMA {schema} CASCADE;" for schema in schemas))


def keep_only(database, table):
    """Types and functions that the table needs stay."""
    others = [each["path"] for each in tables(THERE, database, "r,p") if each["path"] != table["path"]]
    parents = rows(
        THERE,
        database,
        "SELECT inhparent::regclass::text AS path, relispartition AS is_partition FROM pg_inherits "
        f"JOIN pg_class ON pg_class.oid = inhrelid WHERE inhrelid = {literal(table['path'])}::regclass",
    )
    apart = [
        f"ALTER TABLE {each['path']} DETACH PARTITION {table['path']};"
        if each["is_partition"]
        else f"ALTER TABLE {table['path']} NO INHERIT {each['path']};"
        for each in parents
    ]
    sql(THERE, database, "\n".join([*apart, *(f"DROP TABLE IF EXISTS {path} CASCADE;" for path in others)]))


def copy(what, database, into):
    """Returns the first error. It goes on after one: what is missing is found afterwards."""
    dump = subprocess.Popen(
        ["pg_dump", *what, f"--dbname={on(THERE, database)}"], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    )
    load = subprocess.run(
        ["psql", "-XAtq", "-f", "-", on(WRITER, into)],
        stdin=dump.stdout,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.PIPE,
        text=True,
    )
    dump.stdout.close()
    said = dump.stderr.read()
    if dump.wait() != 0:
        raise Refused(f"{reason(said).rstrip('.')}. Nothing was replaced.")
    return reason(load.stderr).rstrip(".") + "." if load.stderr.strip() else None


def compare(database, loaded, found, label=None):
    """@param label: what is missing is reported with that name of the database, and does not end the restore"""
    wanted, arrived = counted(THERE, database, found), counted(WRITER, loaded, found)
    for path, count in wanted.items():
        if arrived.get(path) != count:
            said = f"{path} has {count} rows in the backup, and {arrived.get(path, 0)} arrived"
            if label is None:
                raise Refused(f"{said}. Nothing was replaced.")
            missing(f"{label}: rows of {path}", said)


# ---- Numbers of new rows: no number of a lost row is given to another one, since rows elsewhere may refer to it. ----
def counters(server, database, schema=None, home=None):
    """Sequences that count upwards, by path. at_home is the path that each has once its table is in the schema home."""
    found = rows(
        server,
        database,
        f"""SELECT format('%I.%I', nspname, c.relname) AS path,
          format('%I.%I', {'nspname' if home is None else literal(home)}, c.relname) AS at_home,
          coalesce((SELECT refobjid::regclass::text FROM pg_depend WHERE classid = 'pg_class'::regclass
          AND objid = c.oid AND refclassid = 'pg_class'::regclass AND deptype IN ('a', 'i') LIMIT 1),
          c.oid::regclass::text) AS of,
          coalesce(pg_sequence_last_value(c.oid), seqstart - seqincrement) AS last, seqmax AS max
        FROM pg_sequence JOIN pg_class AS c ON c.oid = seqrelid JOIN pg_namespace ON pg_namespace.oid = relnamespace
        WHERE seqincrement > 0 AND NOT seqcycle {'' if schema is None else f'AND nspname = {literal(schema)}'}""",
    )
    return {each["path"]: each for each in found}


def go_on_counting(database, loaded, began, now, schema=None, home=None):
    """@param schema where the loaded sequences are; home, where they go"""
    given = given_numbers(database)
    for path, each in sorted(counters(WRITER, loaded, schema, home).items()):
        at_home = each["at_home"]
        present = now.get(at_home)
        if present:
            # Visitors go on writing until the exchange.
            last = present["last"] + 10 * (present["last"] - began.get(at_home, present)["last"])
        else:
            # Nobody knows how many rows a deleted table got after the backup: as many as ever before,
            # but not all that are left.
            last = max(each["last"], given.get(at_home, 0))
            # Unless the log was applied up to the statement that deleted the table.
            if not os.path.exists(f"{TRIAL}/complete"):
                last += max(0, min(10_000_000, max(10_000, last), (each["max"] - last) // 4))
        last = min(last, each["max"])
        if last > each["last"]:
            sql(WRITER, loaded, f"SELECT setval({literal(path)}, {last});")
            note_given(database, at_home, last)
            table = (present or each)["of"].replace(f"{STAGE}.", "" if home == "public" else f"{home}.")
            REPORT["numbers"].append(
                {"table": f"{database}.{table}", "from": each["last"] + 1, "to": last, "isKnown": present is not None}
            )


def given_numbers(database):
    """A later restore of a deleted table has to know how far an earlier one went. Backups hold this list, too."""
    given = {}
    for server in (THERE, WRITER):
        if not rows(server, "postgres", "SELECT WHERE to_regclass('relais.given_numbers') IS NOT NULL"):
            continue
        for each in rows(
            server, "postgres", f"SELECT sequence, last FROM relais.given_numbers WHERE database = {literal(database)}"
        ):
            given[each["sequence"]] = max(each["last"], given.get(each["sequence"], 0))
    return given


def note_given(database, sequence, last):
    values = f"{literal(database)}, {literal(sequence)}, {last}"
    sql(
        WRITER,
        "postgres",
        f"""CREATE SCHEMA IF NOT EXISTS relais;
CREATE TABLE IF NOT EXISTS relais.given_numbers
  (database text, sequence text, last bigint NOT NULL, PRIMARY KEY (database, sequence));
INSERT INTO relais.given_numbers VALUES ({values}) ON CONFLICT (database, sequence) DO UPDATE SET last = {last};""",
    )
