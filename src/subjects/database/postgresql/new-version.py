# ---- The next version of PostgreSQL: relais upgrade --database. See docs/decisions/releases.md ----
# On the node that accepts writes. Its phase is checked, linking (the old data are still whole),
# switched (only the new data count), or started. Or undone: other nodes may still be stopped for it.
UPGRADE = "/var/lib/relais/database-upgrade.json"


def note_upgrade(**facts):
    write_text(UPGRADE, json.dumps({**read_json(UPGRADE), **facts}))


def lock_upgrade():
    """A start of Patroni waits for it. It ends with the process, or when the file is closed."""
    os.makedirs(RUN, exist_ok=True)
    file = open(f"{RUN}/upgrade", "w")
    fcntl.flock(file, fcntl.LOCK_EX)
    return file


def server_of(version, name):
    return next((each for each in servers() if (each.version, each.name) == (version, name)), None)


def as_postgres(*words):
    return ["runuser", "-u", "postgres", "--", *words]


def next_path(path, old, version):
    """On the same disk, because pg_upgrade makes hard links."""
    return path.replace(f"/{old.version}/", f"/{version}/") if f"/{old.version}/" in path else f"{path}-{version}"


def make_next_server(old, version, *options):
    """An empty server with the settings of the old one."""
    there = server_of(version, old.name)
    if there is not None and there.has_data():
        give_up(f"PostgreSQL {version} has other databases here ({there.folder}). Move them away", journal="")
    if there is not None:
        run("pg_dropcluster", "--stop", version, old.name)
    folder = next_path(old.folder, old, version)
    if os.path.isdir(folder) and os.listdir(folder):
        run("/usr/local/lib/relais/set-aside", folder)
    words = ("--start-conf=manual", "--locale=C.UTF-8", f"--datadir={folder}", version, old.name)
    run("pg_createcluster", *words, "--", "--no-sync", *options)
    new = server_of(version, old.name)
    for name in set(os.listdir(old.configuration)) - {"postgresql.conf", "postgresql.base.conf"}:
        if not name.endswith(".backup"):
            run("cp", "-a", f"{old.configuration}/{name}", new.configuration)
    text = run(*as_postgres("cat", f"{old.configuration}/postgresql.base.conf"), cwd="/")
    for was, now in [(old.folder, folder), *((f"{old.version}{c}{old.name}", f"{version}{c}{old.name}") for c in "/-")]:
        text = text.replace(was, now)
    write_as_owner(f"{new.configuration}/postgresql.conf", text)
    run(*as_postgres("cp", f"{old.folder}/postgresql.auto.conf", folder), cwd="/")
    return server_of(version, old.name)


def pg_upgrade(old, new, *options):
    """Returns its complaints; nothing where it succeeds."""
    words = as_postgres(
        f"/usr/lib/postgresql/{new.version}/bin/pg_upgrade", "--link", f"--jobs={os.cpu_count() or 1}",
        "-b", f"/usr/lib/postgresql/{old.version}/bin", "-d", old.folder, "-D", new.folder,
        "-o", f"-c config_file={old.configuration}/postgresql.conf",
        "-O", f"-c config_file={new.configuration}/postgresql.conf {read_json(UPGRADE)['options']}", *options,
    )
    done = subprocess.run(words, capture_output=True, text=True, cwd=new.folder)
    if done.returncode == 0:
        return ""
    said = [line for line in (done.stdout + done.stderr).splitlines() if line.strip() and not line.endswith(" ok")]
    for path in sorted(glob.glob(f"{new.folder}/pg_upgrade_output.d/*/**/*.*", recursive=True)):
        lines = output(*as_postgres("cat", path)).splitlines()
        errors = [line for line in lines if re.search("FATAL|ERROR|LOG: +unr", line)]
        said += lines[:6] if path.endswith(".txt") else errors
    return "\n".join(said[-14:]) or "pg_upgrade failed"


# ---- Before: upgrade-room and upgrade-aside on the other nodes, upgrade-check here ----
def upgrade_room(version):
    needed = folder_mb(data_folder()) + ROOM_MB * 10
    if not os.path.isdir(f"/usr/lib/postgresql/{version}/bin"):
        give_up(f"PostgreSQL {version} is not installed: apt-get install postgresql-{version}", journal="")
    if free_mb() < needed:
        give_up(f"The new copy needs {needed} MB next to the old one, and {free_mb()} MB are free", journal="")
    if os.path.ismount(data_folder()):
        give_up(f"{data_folder()} is the top of a file system. Move the data into a folder on it", journal="")


def upgrade_aside(_version):
    cluster = Cluster()
    leader = cluster.stored("leader")
    if leader in (None, cluster.own):
        give_up("No other node accepts writes", journal="")
    run("systemctl", "stop", "patroni.service")
    wake_patroni(cluster, leader)


def upgrade_check(version):
    """While the old server runs."""
    with lock_upgrade():
        old = own_server()
        if not os.path.isdir(f"/usr/lib/postgresql/{version}/bin"):
            give_up(f"PostgreSQL {version} is not installed: apt-get install postgresql-{version}", journal="")
        slots = rows("SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'logical'")
        if slots:
            give_up(f"Logical replication would end. Drop these slots first: {', '.join(slots)}", journal="")
        shared = ("shared_preload_libraries", "max_locks_per_transaction", "max_connections")
        options = " ".join(f"-c {name}={shlex.quote(rows(f'SHOW {name}')[0])}" for name in shared)
        log = f"{old.folder}/pg_wal"
        new = make_next_server(
            old, version, f"--wal-segsize={file_bytes() >> 20}",
            *(["--data-checksums"] if rows("SHOW data_checksums") == ["on"] else []),
            *([f"--waldir={next_path(os.path.realpath(log), old, version)}"] if os.path.islink(log) else []),
        )
        note_upgrade(phase="checked", name=old.name, old=old.version, new=version, options=options)
        complaints = pg_upgrade(old, new, "--check", "--socketdir=/run/postgresql", "--old-port=5432")
        if complaints:
            give_up_new_version()
            give_up(complaints, journal="")
        # Otherwise pg_upgrade would write these files to the disk while visitors wait.
        run("sync", "--file-system", new.folder)


# ---- The change ----
def upgrade(version):
    cluster = Cluster()
    wait_until(lambda: not cluster.others_complete(), 60, "Another node could still take over the old version")
    # The stop then has little to write.
    rows("CHECKPOINT", limit=3600)
    words = [PROGRAM, "upgrade-now", version]
    done = subprocess.run([WAIT, ",".join(cluster.settings["addresses"]), f"{PROGRAM} uses", *words])
    if done.returncode != 0:
        sys.exit(1)
    end_old_version()
    print("collects statistics for the queries", flush=True)
    run(*as_postgres("vacuumdb", "--all", "--analyze-in-stages", "--quiet"), cwd="/")


def upgrade_now(version):
    """Visitors wait. Without the watcher, the node stays the one to which the cluster sends them."""
    cluster, complaints = Cluster(), ""
    run("systemctl", "stop", WATCH_UNIT)
    try:
        with lock_upgrade():
            old = own_server()
            if read_json(UPGRADE).get("phase") != "checked" or not cluster.leads() or cluster.others_complete():
                give_up("The nodes have changed their roles since the check", journal="")
            new, began = server_of(version, old.name), time.monotonic()
            note_upgrade(phase="linking")
            run("systemctl", "stop", "patroni.service")
            complaints = pg_upgrade(old, new)
            if not complaints:
                # After its sync, pg_upgrade starts the server once more without fsync, to undo wal_level=minimal.
                # If a power cut loses that, Patroni can never start it: issue_warnings_and_set_wal_level in check.c.
                run("sync", "--file-system", new.folder, f"{new.folder}/pg_wal", new.configuration)
                note_upgrade(phase="switched")
    finally:
        # It goes forward or back by settle_upgrade, as after a power cut.
        output("systemctl", "--no-block", "start", "patroni.service")
        until = time.monotonic() + 140
        while not accepts_writes() and time.monotonic() < until:
            time.sleep(0.1)
        output("systemctl", "--no-block", "start", WATCH_UNIT)
    if complaints:
        give_up(f"{complaints}\nPostgreSQL {old.version} was started again", journal="")
    if not accepts_writes():
        give_up(f"PostgreSQL {version} accepts no writes")
    print(f"no writes for {time.monotonic() - began:.1f} s", flush=True)


def accepts_writes():
    try:
        return answers(1) and rows("SELECT pg_is_in_recovery()") == ["f"]
    except OSError:
        return False


def settle_upgrade():
    """Before each start of Patroni: a change that was cut off goes back, and one that was complete goes forward."""
    if not os.path.exists(UPGRADE):
        return
    with lock_upgrade():
        phase = read_json(UPGRADE).get("phase")
        if phase == "linking":
            remove_new_version()
            note_upgrade(phase="undone")
        if phase == "switched":
            begin_new_version()


def give_up_new_version():
    remove_new_version()
    os.remove(UPGRADE)


def remove_new_version():
    """The new server has never run with the links, so the old data are whole: pg_upgrade(1), "Reverting"."""
    facts = read_json(UPGRADE)
    old, new = (server_of(facts[which], facts["name"]) for which in ("old", "new"))
    if facts["phase"] == "linking":
        # pg_upgrade may have been killed while one of its servers ran.
        for each in filter(None, (old, new)):
            output(*as_postgres(f"/usr/lib/postgresql/{each.version}/bin/pg_ctl", "stop", "-D", each.folder), limit=90)
    control = f"{old.folder}/global/pg_control"
    if not os.path.exists(control):
        os.rename(f"{control}.old", control)
    if new is not None:
        run("pg_dropcluster", new.version, new.name)


def begin_new_version():
    """Other nodes see by `initialize` that their data are of another system, and do not start."""
    cluster, facts = Cluster(), read_json(UPGRADE)
    new = server_of(facts["new"], facts["name"])
    forget_log()
    cluster.put("initialize", str(new.system()))
    for name in ("status", "history", "failsafe"):
        cluster.remove(name)
    hand_to_patroni(cluster, new)
    note_upgrade(phase="started")


def forget_log():
    """The copy of the log for backups off the site. A backup of the old version must not seem to continue in it."""
    for path in glob.glob("/var/lib/relais-wal/*"):
        os.remove(path)


def end_old_version():
    """Its files are links to those that the new server writes, so it can never run again."""
    facts = read_json(UPGRADE)
    old = server_of(facts["old"], facts["name"])
    if facts["phase"] == "started" and old is not None and not os.path.exists(f"{old.folder}/global/pg_control"):
        run("pg_dropcluster", old.version, old.name)


def upgrade_undo(_version):
    with lock_upgrade():
        phase = read_json(UPGRADE).get("phase")
        if phase in ("switched", "started"):
            give_up("The new version has the data now", journal="")
        if phase is not None:
            give_up_new_version()
    run("systemctl", "start", "patroni.service", WATCH_UNIT)


# ---- Afterwards: upgrade-follow on the other nodes, upgrade-finish here ----
def upgrade_follow(version):
    """The data of the old version are set aside. They are the way back, without the entries since."""
    cluster = Cluster()

    def is_led():
        others = [cluster.ask("/patroni", node=node) for node in cluster.nodes if node != cluster.own]
        return any(each.get("server_version", 0) // 10000 == int(version) for each in others)

    wait_until(lambda: is_led() or cluster.leads(), 120, f"PostgreSQL {version} runs on no other node")
    old = next((each for each in servers() if each.folder == data_folder() and each.version != version), None)
    if old is not None:
        run("systemctl", "stop", "patroni.service")
        forget_log()
        make_next_server(old, version)
        if os.listdir(old.folder):
            run("cp", "-aT", old.configuration, f"{old.folder}/configuration")
            kept = set_aside(old.folder)
            # This name tells relais status that no entry is only there.
            if re.fullmatch("/var/lib/postgresql/[^/]+/[^/]+", kept):
                os.rename(kept, f"{kept}-former")
        run("pg_dropcluster", old.version, old.name)
    if server_setting("BIN_DIR").split("/")[-2] != version:
        run("systemctl", "stop", "patroni.service")
    join()


# Indexes whose order comes from a library that the new release has replaced, and the name for REINDEX.
SORTED_BY_LIBRARY = """
SELECT CASE WHEN indisexclusion THEN '' ELSE 'CONCURRENTLY ' END || indexrelid::regclass
FROM pg_index JOIN pg_class ON pg_class.oid = indexrelid, pg_database
WHERE datname = current_database() AND indexrelid >= 16384 AND relkind = 'i' AND relpersistence <> 't' AND indisvalid
  AND EXISTS (SELECT FROM pg_collation WHERE oid = ANY (indcollation::oid[]) AND CASE collprovider
    WHEN 'd' THEN datlocprovider = 'i' OR datcollate !~ '^(C|POSIX)([.]|$)'
    ELSE collprovider = 'i' OR collcollate !~ '^(C|POSIX)([.]|$)' END)"""

# Left by a REINDEX CONCURRENTLY that was cut off.
HALF_BUILT = """
SELECT format('DROP INDEX CONCURRENTLY %s', indexrelid::regclass) FROM pg_index JOIN pg_class ON oid = indexrelid
WHERE NOT indisvalid AND relname ~ '_cc(new|old)[0-9]*$' AND relnamespace <> 'pg_toast'::regnamespace"""

REFRESH = """
SELECT format('ALTER DATABASE %I REFRESH COLLATION VERSION', datname) FROM pg_database
WHERE datname = current_database() AND datcollversion <> pg_database_collation_actual_version(oid)
UNION ALL SELECT format('ALTER COLLATION %s REFRESH VERSION', oid::regcollation) FROM pg_collation
WHERE oid >= 16384 AND collversion <> pg_collation_actual_version(oid)"""


def upgrade_finish(_version):
    wait_until(accepts_writes, 120, "PostgreSQL accepts no writes here")
    end_old_version()
    reindex = f"SELECT 'REINDEX INDEX ' || name FROM ({SORTED_BY_LIBRARY}) AS found(name)"
    script = "".join(f"{query} \\gexec\n" for query in (HALF_BUILT, reindex, REFRESH))
    # A change that was cut off has no statistics yet.
    script += "SELECT 'ANALYZE' WHERE NOT EXISTS (SELECT FROM pg_statistic WHERE starelid >= 16384) \\gexec\n"
    for name in json.loads(rows("SELECT json_agg(datname) FROM pg_database WHERE datallowconn")[0]):
        print(name, flush=True)
        environment = {**os.environ, "PGDATABASE": name, "PGOPTIONS": "-c statement_timeout=0 -c lock_timeout=0"}
        run(*as_postgres("psql", "-XAtq", "-v", "ON_ERROR_STOP=1"), input=script, env=environment, cwd="/")
    os.remove(UPGRADE)
