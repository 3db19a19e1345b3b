# ---- For relais apply. ----
# A first apply calls begin and begin-restart on the node with the data, then join on each other node.
# A later apply calls settle where the settings have changed, and make for new databases.

# Databases that an apply made here.
MADE = "/var/lib/relais/databases"

# Made by the unit: what Patroni read when it started.
STARTED = "/run/relais-patroni.started"

# The accounts with which other nodes copy from this one, and go back to a common point: pg_rewind(1).
ROLES = """
DO $$ BEGIN
  IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = 'relais_replication') THEN
    CREATE ROLE relais_replication REPLICATION LOGIN;
  END IF;
  IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = 'relais_rewind') THEN
    CREATE ROLE relais_rewind LOGIN;
  END IF;
END $$;
GRANT EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text),
  pg_read_binary_file(text, bigint, bigint, boolean) TO relais_rewind;
"""


# ---- The first node: begin, begin-restart ----
def begin():
    """Patroni takes over the PostgreSQL of this node, while it runs. Does nothing if that is done already."""
    cluster = Cluster()
    if cluster.leads():
        return
    server = choose_server()
    if server.port != "5432":
        give_up(
            f"PostgreSQL listens on port {server.port} here, and not on 5432. "
            f"Set it in {server.configuration}/postgresql.conf",
            journal="",
        )
    if not server.is_running:
        run("systemctl", "start", server.unit)
    server.sql(ROLES)
    log_tables()
    share_own_settings(cluster, server)
    hand_to_patroni(cluster, server)
    start_patroni()
    # An apply that is cut off here settles it the next time.
    write_text(STARTED, "")
    wait_until(cluster.leads, 60, "Patroni did not take over PostgreSQL")


def log_tables():
    try:
        make_logged()
    except OSError as error:
        give_up(
            f"Unlogged tables are not replicated, and some can't become logged.\n{error}\n"
            "If the rows of one may be lost: COMMENT ON TABLE NAME IS 'relais: local'",
            journal="",
        )


def share_own_settings(cluster, server):
    """The settings and login rules of this server become those of all nodes, unless the store has some already."""
    settings = own_settings(server)
    access = own_lines(f"{server.configuration}/pg_hba.conf")
    names = own_lines(f"{server.configuration}/pg_ident.conf")
    cluster.store_first("config", json.dumps(shared_settings(cluster, settings, access, names)))


def begin_restart():
    """PostgreSQL starts again under Patroni, so that the other nodes reach it."""
    cluster, server = Cluster(), own_server()
    print("PostgreSQL starts again", flush=True)
    restart(cluster)
    write_text(STARTED, digest())
    shutil.rmtree(unit_folder(server), ignore_errors=True)
    run("systemctl", "daemon-reload")
    output("systemctl", "reset-failed", server.unit)
    wait_until(lambda: look(cluster)["state"] == "ready", 60, "PostgreSQL accepts no writes")


# ---- Each other node: join ----
def join():
    """This node gets a copy of the data, and keeps it up to date."""
    cluster = Cluster()
    leader = next((node for node in cluster.nodes if node != cluster.own and cluster.leads(node)), None)
    if leader is None:
        join_without_leader(cluster)
        return
    if look(cluster)["state"] in ("silent", "stopped"):
        make_room(cluster, leader)
        start_patroni()
    wait_until(
        lambda: look(cluster)["state"] in ("ready", "standby"),
        180,
        f"PostgreSQL did not get all data of {leader}",
        lambda: copied(cluster),
    )


def join_without_leader(cluster):
    """All were off, or a rollback gave the server back to Debian. Patroni knows which node has the newest data."""
    for server in servers():
        if str(server.system()) == cluster.stored("initialize"):
            hand_to_patroni(cluster, server)
    start_patroni()
    wait_until(lambda: look(cluster)["state"] in ("ready", "standby"), 120, "No node accepts writes")
    restart_pending(cluster)


def make_room(cluster, leader):
    """Patroni copies into an empty folder alone.
    Nobody's data are deleted, and neither are rows that only this node has.
    """
    version = str(cluster.ask("/patroni", node=leader).get("server_version", 0) // 10000)
    if not os.path.isdir(f"/usr/lib/postgresql/{version}/bin"):
        give_up(
            f"{leader} has PostgreSQL {version}, which is not installed here: apt-get install postgresql-{version}",
            journal="",
        )
    install_or_give_up(version)
    same = [each for each in servers() if each.version == version]
    if not same:
        run("pg_createcluster", "--start-conf=manual", version, "main")
        same = [each for each in servers() if each.version == version]
    server = max(same, key=lambda each: each.has_data())
    run("systemctl", "stop", server.unit)
    # "initialize" is the system identifier of the cluster's data. With another one, this server is not a copy of them.
    if str(server.system()) != cluster.stored("initialize"):
        if server.has_data():
            give_up(
                f"PostgreSQL has databases of its own here ({server.folder}), which a copy of {leader}'s would delete",
                journal="",
            )
        run("install", "-d", "-o", "postgres", "-g", "postgres", "-m", "700", server.folder)
        for each in os.listdir(server.folder):
            path = f"{server.folder}/{each}"
            if os.path.isdir(path) and not os.path.islink(path):
                shutil.rmtree(path)
            else:
                os.remove(path)
    hand_to_patroni(cluster, server)
    # It was a member before, and may have run alone since.
    if server.system() and has_own_rows(server.folder):
        set_aside(server.folder)


def copied(cluster):
    """Returns a line about the progress of the copy."""
    state = look(cluster)["state"]
    if state != "copying":
        return f"PostgreSQL is {state}"
    size = output("du", "-sm", data_folder()).split()
    return f"copies the data: {size[0]} MB" if size else "copies the data"


# ---- Changed settings: settle ----
def settle():
    """Patroni reads its file when it starts. Killed, it leaves PostgreSQL running, and is back after two seconds."""
    cluster = Cluster()
    run("systemctl", "--quiet", "enable", "patroni.service")
    config = cluster.ask("/config")
    if config:
        write_environment(cluster, own_server(), config)
    run("systemctl", "kill", "--signal=KILL", "--kill-whom=main", "patroni.service")
    wait_until(lambda: look(cluster)["state"] in ("ready", "standby", "full"), 90, "Patroni did not start again")
    # The settings that all nodes have in common.
    now = cluster.ask("/config")
    wanted = settings_now(cluster, now)
    if now and wanted != {name: now.get(name) for name in wanted}:
        status, text = cluster.patroni("PATCH", "/config", wanted)
        if status != 200:
            give_up(f"Patroni refuses the settings ({text})")
    if cluster.leads():
        log_tables()
    elif install(what_is_missing(own_version())):
        # The server knows only the locales that were there when it started.
        restart(cluster)
    # A new size waits for the next start: visitors would get errors during this one.
    restart_pending(cluster, may_wait={"shared_buffers"})
    write_text(STARTED, digest())


def restart_pending(cluster, may_wait=frozenset()):
    """Patroni compares its settings with those of PostgreSQL in the next turn of its loop."""
    time.sleep(5)
    said = cluster.ask("/patroni")
    # The Patroni of Debian 12 gives no reasons.
    reasons = set(said.get("pending_restart_reason") or ["unknown"])
    if said.get("pending_restart") and reasons - may_wait:
        restart(cluster)
        wait_until(
            lambda: look(cluster)["state"] in ("ready", "standby", "full"), 120, "PostgreSQL did not start again"
        )


def digest():
    """Returns the digest of the files that Patroni reads when it starts."""
    texts = hashlib.sha256()
    for path in ("/etc/patroni/config.yml", SETTINGS):
        with open(path, "rb") as file:
            texts.update(file.read())
    return texts.hexdigest() + "\n"


# ---- Patroni and its server ----
def own_server():
    """Returns the server of Debian whose data Patroni uses."""
    return next(each for each in servers() if os.path.realpath(each.folder) == os.path.realpath(data_folder()))


def start_patroni():
    run("systemctl", "--quiet", "enable", "--now", "patroni.service")


def restart(cluster):
    """Has Patroni restart PostgreSQL on this node."""
    status, text = cluster.patroni("POST", "/restart", {}, limit=600)
    if status != 200:
        give_up(f"PostgreSQL did not start again ({text})")


def pause(is_paused):
    """While Patroni is paused, it changes nothing on any node."""
    cluster = Cluster()
    status, text = cluster.patroni("PATCH", "/config", {"pause": is_paused or None})
    if status != 200:
        give_up(f"Patroni refuses it ({text})")


# ---- New databases: make ----
def make(user, *names):
    """The node that accepts writes makes them; the others get them as they get all else."""
    server = own_server()
    quoted = user.replace('"', '""')

    def is_there(name):
        return server.sql(f"SELECT 1 FROM pg_database WHERE datname = '{name}'").strip() != ""

    if look(Cluster())["state"] == "ready":
        if not server.sql(f"SELECT 1 FROM pg_roles WHERE rolname = '{user}'").strip():
            server.sql(f'CREATE ROLE "{quoted}" LOGIN')
        for name in names:
            if not is_there(name):
                server.sql(f'CREATE DATABASE "{name}" OWNER "{quoted}"; REVOKE ALL ON DATABASE "{name}" FROM PUBLIC')
    wait_until(lambda: all(map(is_there, names)), 30, "No node made the databases")
    os.makedirs(os.path.dirname(MADE), exist_ok=True)
    with open(MADE, "a") as file:
        file.writelines(f"{name}\n" for name in names)
    run("sync", MADE, os.path.dirname(MADE))


# ---- The commands. The head of this program describes them. ----
VERBS = {
    "watch": watch,
    "state": state,
    "begin": begin,
    "begin-restart": begin_restart,
    "join": join,
    "settle": settle,
    "hand-over": hand_over,
    "before-move": before_move,
    "prepare-move": prepare_move,
    "release": release_primary,
    "make": make,
    "catch-up": catch_up,
    "kept": kept,
    "position": position,
    "stand-aside": stand_aside,
    "follow": follow,
    "alone": alone,
    "keep": keep,
    "upgrade-room": upgrade_room,
    "upgrade-check": upgrade_check,
    "upgrade-aside": upgrade_aside,
    "upgrade": upgrade,
    "upgrade-now": upgrade_now,
    "upgrade-undo": upgrade_undo,
    "upgrade-follow": upgrade_follow,
    "upgrade-finish": upgrade_finish,
    "switch-over": lambda leader, to: switch_over(Cluster(), leader, to),
    "pause": lambda: pause(True),
    "resume": lambda: pause(False),
}

if __name__ == "__main__":
    if len(sys.argv) < 2 or sys.argv[1] not in VERBS:
        print(f"database {'|'.join(VERBS)}", file=sys.stderr)
        sys.exit(64)
    VERBS[sys.argv[1]](*sys.argv[2:])
