# ---- What takes longer than a status may wait: looked at every 20 s. ----
NEEDS = "/usr/local/lib/relais/database-needs"

# Written here, and added to the report.
CLOSER = f"{RUN}/closer.json"

# Entries are refused by a setting: for everybody, for one database, or for the user that a database belongs to.
READ_ONLY = """
SELECT CASE WHEN sourcefile LIKE '%postgresql.auto.conf' THEN 'server' ELSE 'patroni' END
  FROM pg_settings WHERE name = 'default_transaction_read_only' AND setting = 'on'
    AND source IN ('configuration file', 'command line')
UNION ALL SELECT CASE setrole WHEN 0 THEN 'database ' || datname ELSE 'user ' || rolname END
  FROM pg_db_role_setting LEFT JOIN pg_database ON pg_database.oid = setdatabase
    LEFT JOIN pg_roles ON pg_roles.oid = setrole, unnest(setconfig) AS said
  WHERE said ~* '^default_transaction_read_only=(on|true|yes|1)$'
    AND (setrole = 0 OR setrole IN (SELECT datdba FROM pg_database))
"""


def keep_looking(cluster, watcher):
    while True:
        began = time.monotonic()
        state, since = watcher.seen.get("state"), watcher.seen.get("since")
        try:
            if state:
                found = (
                    look_as_leader() if state in ("ready", "full") else look_as_follower(state, began - watcher.entered)
                )
                config = cluster.ask("/config")
                lacks = [*found.pop("lacks", []), *closed_to(cluster, config)]
                write_text(CLOSER, json.dumps({**found, "lacks": lacks, "since": since}))
                note_archive(config, found.get("archive", {}).get("waiting", 0))
        except (Exception, SystemExit) as error:
            # The next look may succeed.
            note(f"The look at PostgreSQL was cut off: {error!r}")
        time.sleep(max(1, began + 20 - time.monotonic()))


def read_closer_look(since: int | None) -> dict:
    """A refusal from before the present state is over: a server that could not start may accept writes by now."""
    found = read_json(CLOSER)
    if found.pop("since", since) != since and since is not None:
        found.pop("refuses", None)
    return found


def look_as_leader(tries=2):
    try:
        found = {"readOnly": ask_once(READ_ONLY, rows), "archive": look_at_archive()}
    except OSError as error:
        # causes.py reports that, and notices its end sooner.
        if "too many clients" in str(error):
            return {}
        # One late answer proves nothing on a busy machine.
        if tries > 1:
            time.sleep(5)
            return look_as_leader(tries - 1)
        # Patroni has a connection of its own, and may see nothing wrong.
        return {"refuses": str(error)}
    try:
        return {**found, "needs": with_packages(read_own_needs())}
    except OSError:
        return found


def read_own_needs():
    """A database from another server may lack the trigger of unlogged.py. Status names what can't be converted."""
    if re.search("^(unguarded|unlogged) ", KNOWN_NEEDS.of(HERE), re.M):
        try:
            make_logged()
        except OSError as error:
            note(f"Tables of PostgreSQL stay unlogged: {error}")
    return KNOWN_NEEDS.of(HERE)


def look_as_follower(state, seconds):
    """A node that lacks writes for longer than it takes to connect gets help."""
    if state in ("behind", "starting") and seconds > 30 or is_forked() or is_half_rewound():
        subprocess.run([PROGRAM, "catch-up"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    found = {}
    if os.path.exists(BLOCKED):
        with open(BLOCKED) as file:
            found["blocked"] = file.read()
    if state == "starting" and seconds > 30:
        found["refuses"] = server_messages()
    try:
        found["lacks"] = lacking(WRITER, own_version())
    except OSError:
        # No node accepts writes, which is reported anyway.
        pass
    return found


def closed_to(cluster, config):
    """The admin has let another machine in since the last apply, and PostgreSQL does not listen there."""
    wanted = listen(cluster, config)
    return [f"listen {wanted}"] if config and wanted != server_setting("LISTEN") else []


def asked_for(server):
    """Lines of database-needs: all that the databases use of their machine. Raises OSError if it does not say all."""
    try:
        asked = subprocess.run(
            [NEEDS, "list", server], capture_output=True, text=True, env=psql_environment(), cwd="/", timeout=120
        )
    except subprocess.TimeoutExpired as error:
        raise OSError("no answer for 120 s") from error
    if asked.returncode != 0:
        raise OSError(asked.stderr.strip())
    return asked.stdout


KNOWN_NEEDS = Needs(lambda server: ask_once(STAMP, rows) if server == HERE else rows(STAMP, server), asked_for)


def with_packages(needs):
    """Each line has the package of this machine that brought it."""
    return run(NEEDS, "packages", own_version(), input=needs).splitlines()


def lacking(server, version):
    """Lines of database-needs that this machine does not meet."""
    return run(NEEDS, "missing", version, input=KNOWN_NEEDS.of(server)).splitlines()


def own_version():
    return server_setting("BIN_DIR").split("/")[-2]


# ---- The archive of the log, where the admin has one (archive_command). ----
def look_at_archive():
    """How many files wait because the last try failed, or for longer than 5 minutes.
    They stay on the disk, until that is full.
    """
    waits = "last_failed_time > coalesce(last_archived_time, '-infinity') OR modification < now() - interval '5 min'"
    waiting = (
        f"SELECT count(*) FROM pg_ls_archive_statusdir(), pg_stat_archiver WHERE name LIKE '%.ready' AND ({waits})"
    )
    if ask_once("SHOW archive_mode", rows) == ["off"]:
        return {}
    if free_mb() < ROOM_MB * 10:
        release_log()
    return {"waiting": int(rows(waiting)[0]), "gap": os.path.exists(GAP)}


NOTED = [0.0]


def note_archive(config, waiting):
    """Somebody gets a message when nothing is archived for an hour. A node that only follows has nothing to archive."""
    mode = config.get("postgresql", {}).get("parameters", {}).get("archive_mode", "off")
    if mode in ("off", False) or time.monotonic() - NOTED[0] < 300:
        return
    NOTED[0] = time.monotonic()
    words = (
        f"{WATCH_UNIT}:archive",
        "3600",
        "The archive of PostgreSQL's log",
        "See why: journalctl -u patroni -n 50",
    )
    output("/usr/local/lib/relais/due", *(["begin"] if waiting else []), *words)


# The archive lacks a part of the log. The admin removes the file after a full backup.
GAP = "/var/lib/relais/archive-gap"


def release_log():
    """With a full disk nobody can enter anything. All that is in the log is in the data, too, and on the other node."""
    given = output(
        "runuser", "-u", "postgres", "--", "sh", "-c", RELEASE, "sh", f"{data_folder()}/pg_wal/archive_status", limit=60
    )
    if given.strip():
        write_text(GAP, time.strftime("%Y-%m-%d %H:%M\n"))
        note(f"The disk is almost full of log that could not be archived: {given.strip()} files are given up")
        rows("CHECKPOINT", limit=600)


RELEASE = 'cd "$1" && set -- *.ready && [ -e "$1" ] && for file; do mv "$file" "${file%.ready}.done"; done && echo $#'
