"""
The steps of relais apply. A first apply calls begin and begin-restart on the node with the data, then join on each
other node. A later apply calls settle where the settings have changed.
"""

import hashlib
import json
import os
import shutil
import time
from collections.abc import Collection

from relais.postgresql.adopt import hand_to_patroni, unit_folder, write_environment
from relais.postgresql.catch_up import has_own_rows
from relais.postgresql.cluster import Cluster
from relais.postgresql.named_databases import keep_neighbours_out
from relais.postgresql.provide import install, install_or_give_up, what_is_missing
from relais.postgresql.servers import Server, choose_server, own_server, servers
from relais.postgresql.set_aside import set_aside
from relais.postgresql.settings import PATRONI_FILE, SETTINGS, Json, data_folder, own_version
from relais.postgresql.shared_settings import own_lines, own_settings, settings_now, shared_settings
from relais.postgresql.state import look
from relais.postgresql.steps import give_up, give_up_with_journal, read_output, run_or_exit, wait_until
from relais.postgresql.unlogged import make_logged
from relais.system.files import write_file
from relais.system.paths import PATRONI_STARTED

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
def begin() -> None:
    """Patroni takes over the PostgreSQL of this node, while it runs. Does nothing if that is done already."""
    cluster = Cluster()
    if cluster.leads():
        return
    server = choose_server()
    if server.port != "5432":
        give_up(
            f"PostgreSQL listens on port {server.port} here, and not on 5432. "
            f"Set it in {server.configuration}/postgresql.conf"
        )
    if not server.is_running:
        run_or_exit("systemctl", "start", server.unit)
    server.sql(ROLES)
    log_tables()
    share_own_settings(cluster, server)
    hand_to_patroni(cluster, server)
    start_patroni()
    # An apply that is cut off here settles it the next time.
    write_file(PATRONI_STARTED, "", is_durable=False)
    wait_until(cluster.leads, 60, "Patroni did not take over PostgreSQL")


def log_tables() -> None:
    try:
        make_logged()
    except OSError as error:
        give_up(
            f"Unlogged tables are not replicated, and some can't become logged.\n{error}\n"
            "If the rows of one may be lost: COMMENT ON TABLE NAME IS 'relais: local'"
        )


def share_own_settings(cluster: Cluster, server: Server) -> None:
    """The settings and login rules of this server become those of all nodes, unless the store has some already."""
    settings = own_settings(server)
    access = own_lines(f"{server.configuration}/pg_hba.conf")
    names = own_lines(f"{server.configuration}/pg_ident.conf")
    cluster.store_first("config", json.dumps(shared_settings(cluster, settings, access, names)))


def begin_restart() -> None:
    """PostgreSQL starts again under Patroni, so that the other nodes reach it."""
    cluster, server = Cluster(), own_server()
    print("PostgreSQL starts again", flush=True)
    restart(cluster)
    write_file(PATRONI_STARTED, digest(), is_durable=False)
    shutil.rmtree(unit_folder(server), ignore_errors=True)
    run_or_exit("systemctl", "daemon-reload")
    read_output("systemctl", "reset-failed", server.unit)
    wait_until(lambda: look(cluster)["state"] == "ready", 60, "PostgreSQL accepts no writes")


# ---- Each other node: join ----
def join() -> None:
    """This node gets a copy of the data, and keeps it up to date."""
    cluster = Cluster()
    leader = cluster.find_other_leader()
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


def join_without_leader(cluster: Cluster) -> None:
    """All were off, or a rollback gave the server back to Debian. Patroni knows which node has the newest data."""
    for server in servers():
        if str(server.system()) == cluster.stored("initialize"):
            hand_to_patroni(cluster, server)
    start_patroni()
    wait_until(lambda: look(cluster)["state"] in ("ready", "standby"), 120, "No node accepts writes")
    restart_pending(cluster)


def make_room(cluster: Cluster, leader: str) -> None:
    """Patroni copies into an empty folder alone.
    Nobody's data are deleted, and neither are rows that only this node has.
    """
    version = str(cluster.ask("/patroni", node=leader).get("server_version", 0) // 10000)
    if not os.path.isdir(f"/usr/lib/postgresql/{version}/bin"):
        give_up(
            f"{leader} has PostgreSQL {version}, which is not installed here: apt-get install postgresql-{version}"
        )
    install_or_give_up(version)
    same = [each for each in servers() if each.version == version]
    if not same:
        run_or_exit("pg_createcluster", "--start-conf=manual", version, "main")
        same = [each for each in servers() if each.version == version]
    server = max(same, key=lambda each: each.has_data())
    run_or_exit("systemctl", "stop", server.unit)
    # "initialize" is the system identifier of the cluster's data. With another one, this server is not a copy of them.
    if str(server.system()) != cluster.stored("initialize"):
        if server.has_data():
            give_up(
                f"PostgreSQL has databases of its own here ({server.folder}), which a copy of {leader}'s would delete"
            )
        run_or_exit("install", "-d", "-o", "postgres", "-g", "postgres", "-m", "700", server.folder)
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


def copied(cluster: Cluster) -> str:
    """Returns a line about the progress of the copy."""
    state = look(cluster)["state"]
    if state != "copying":
        return f"PostgreSQL is {state}"
    size = read_output("du", "-sm", data_folder()).split()
    return f"copies the data: {size[0]} MB" if size else "copies the data"


# ---- Changed settings: settle ----
def settle() -> None:
    """Patroni reads its file when it starts. Killed, it leaves PostgreSQL running, and is back after two seconds."""
    cluster = Cluster()
    run_or_exit("systemctl", "--quiet", "enable", "patroni.service")
    config = cluster.ask("/config")
    if config:
        write_environment(cluster, own_server(), config)
    run_or_exit("systemctl", "kill", "--signal=KILL", "--kill-whom=main", "patroni.service")
    wait_until(lambda: look(cluster)["state"] in ("ready", "standby", "full"), 90, "Patroni did not start again")
    # The settings that all nodes have in common.
    now = cluster.ask("/config")
    wanted = settings_now(cluster, now)
    if now and wanted != {name: now.get(name) for name in wanted}:
        status, text = cluster.patroni("PATCH", "/config", wanted)
        if status != 200:
            give_up_with_journal(f"Patroni refuses the settings ({text})")
    if cluster.leads():
        log_tables()
        keep_neighbours_out()
    elif install(what_is_missing(own_version())):
        # The server knows only the locales that were there when it started.
        restart(cluster)
    # A new size waits for the next start: visitors would get errors during this one.
    restart_pending(cluster, may_wait={"shared_buffers"})
    write_file(PATRONI_STARTED, digest(), is_durable=False)


def restart_pending(cluster: Cluster, may_wait: Collection[str] = ()) -> None:
    """Patroni compares its settings with those of PostgreSQL in the next turn of its loop."""
    time.sleep(5)
    reply = cluster.ask("/patroni")
    # The Patroni of Debian 12 gives no reasons.
    reasons = set(reply.get("pending_restart_reason") or ["unknown"])
    if reply.get("pending_restart") and reasons.difference(may_wait):
        restart(cluster)
        wait_until(
            lambda: look(cluster)["state"] in ("ready", "standby", "full"), 120, "PostgreSQL did not start again"
        )


def digest() -> str:
    """Returns the digest of the files that Patroni reads when it starts. Its unit writes the same then."""
    texts = hashlib.sha256()
    for path in (PATRONI_FILE, SETTINGS):
        with open(path, "rb") as file:
            texts.update(file.read())
    return texts.hexdigest() + "\n"


# ---- Patroni and its server ----
def start_patroni() -> None:
    run_or_exit("systemctl", "--quiet", "enable", "--now", "patroni.service")


def restart(cluster: Cluster) -> None:
    """Has Patroni restart PostgreSQL on this node."""
    status, text = cluster.patroni("POST", "/restart", {}, limit_s=600)
    if status != 200:
        give_up_with_journal(f"PostgreSQL did not start again ({text})")


def pause() -> None:
    """While Patroni is paused, it changes nothing on any node."""
    change_config({"pause": True})


def resume() -> None:
    change_config({"pause": None})


def change_config(change: Json) -> None:
    status, text = Cluster().patroni("PATCH", "/config", change)
    if status != 200:
        give_up_with_journal(f"Patroni refuses it ({text})")
