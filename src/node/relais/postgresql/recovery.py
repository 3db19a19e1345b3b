"""relais recover, and what a node checks before each start of Patroni."""

import fcntl
import glob
import json
import os

from relais.postgresql.behind import mark_behind
from relais.postgresql.cluster import Cluster
from relais.postgresql.generation import check_generation, may_have_more, read_fork
from relais.postgresql.position import write_position
from relais.postgresql.servers import own_server
from relais.postgresql.set_aside import set_aside
from relais.postgresql.settings import PATRONI_FILE, data_folder, read_object
from relais.postgresql.state import answers, look
from relais.postgresql.steps import as_postgres, give_up, note, run_or_exit, wait_until
from relais.postgresql.upgrade.phases import settle_upgrade

# database-copy writes the name of an empty folder there, and deletes the file when the copy is on the disk.
COPY_MARK = "/var/lib/postgresql/relais-copying"


# ---- For relais recover ----
def stand_aside() -> None:
    """While another node begins again with its data."""
    run_or_exit("systemctl", "stop", "patroni.service")


def follow() -> None:
    run_or_exit("systemctl", "--no-block", "start", "patroni.service")


def alone() -> None:
    """Only when the admin has confirmed that what other nodes have beyond this one's data may be lost,
    or when this one has the newest.
    """
    cluster = Cluster()
    own = json.dumps(read_fork() or write_position(data_folder()))
    for node in cluster.nodes:
        # A node that answers follows this one, and may serve later: it is not given up.
        if node != cluster.own and not cluster.ask("/patroni", node=node):
            cluster.put(f"kept/{node}", own)
    if cluster.stored("initialize"):
        words = ("patronictl", "-c", PATRONI_FILE, "failover", cluster.name, "--candidate", cluster.own, "--force")
        run_or_exit(*as_postgres(*words))
    else:
        begin_again(cluster)
    wait_until(lambda: look(cluster)["state"] == "ready", 60, "PostgreSQL accepts no writes")


def begin_again(cluster: Cluster) -> None:
    """The arbiter has a new store: Patroni's settings come from its copy beside the data. This node is the first."""
    folder = data_folder()
    run_or_exit("systemctl", "stop", "patroni.service")
    config = read_object(f"{folder}/patroni.dynamic.json") or cluster.settings["shared"]
    cluster.store_first("config", json.dumps(config))
    cluster.store_first("initialize", str(own_server().system()))
    run_or_exit("systemctl", "start", "patroni.service")


# ---- Before Patroni starts ----
def keep() -> None:
    """
    Before Patroni starts. A node that was given up by `relais recover` may come back, with rows that no other one has:
    Patroni would take them away, to follow the others. Its data are moved aside first, and it gets a copy.
    A standby can have such rows, too, if the node that went on came from a snapshot.
    """
    settle_upgrade()
    folder = data_folder()
    if not answers(1):
        mark_behind()
    discard_half_copy(folder)
    cluster = Cluster()
    name = f"kept/{cluster.own}"
    try:
        check_generation(cluster, folder, write_position)
        given_up = cluster.stored(name)
    except OSError as error:
        # Patroni could not start either.
        give_up(f"The arbiter does not answer ({error})")
    if given_up is None:
        return
    # A later timeline: it took over from the node that goes on now, and its rows since then are nowhere else.
    if os.path.exists(f"{folder}/PG_VERSION") and may_have_more(read_fork() or write_position(folder), given_up):
        set_aside(folder)
    # Left there, it would count against this node after it has taken over.
    cluster.remove(name)


def discard_half_copy(folder: str) -> None:
    """Patroni neither starts a copy that was cut off, nor repeats it. No server has run with it: it has no own rows."""
    try:
        with open(COPY_MARK) as file:
            # After a kill of Patroni alone, the copy still runs, and holds this lock.
            fcntl.flock(file, fcntl.LOCK_EX)
        with open(COPY_MARK) as file:
            marked = file.read().rstrip("\n")
    except FileNotFoundError:
        return
    # A server writes postmaster.opts at its start, and pg_basebackup does not copy that file.
    if marked == folder and os.path.isdir(folder) and not os.path.exists(f"{folder}/postmaster.opts"):
        note("The last copy of the data was cut off: it begins again")
        tablespaces = [link for link in glob.glob(f"{folder}/pg_tblspc/*") if os.path.isdir(link)]
        for each in (*tablespaces, folder):
            # As the owner, who could have put a link there.
            run_or_exit(*as_postgres("find", f"{each}/", "-mindepth", "1", "-delete"))
        run_or_exit("sync", "--file-system", folder)
    os.remove(COPY_MARK)
