#!/usr/bin/python3
# Made by relais, called by the program "database" beside it: looks after PostgreSQL on this node.
# Patroni keeps the copies, and decides which node accepts writes. See docs/databases.md
#
#   database watch           for as long as it runs: keeps the node attribute database-ready,
#                            by which visitors find the node that accepts writes
#   database state           prints how PostgreSQL is here, as JSON
#   database hand-over NODE  makes that node accept writes, or any other one. The addresses follow
#   database before-move, prepare-move, release, take   for a move that begins with an address
#   database uses            prints something as long as requests of visitors use PostgreSQL
#   database pause, resume   for maintenance: Patroni changes nothing
#   database begin           for relais apply: Patroni takes over the PostgreSQL of this node, while it runs
#   database begin-restart   for relais apply, after it: PostgreSQL starts again, so that the other nodes reach it
#   database join            for relais apply: this node gets a copy, and keeps it up to date
#   database settle          for relais apply: PostgreSQL and Patroni use the settings that are there now
#   database make USER NAME  for relais apply: databases of that user, where there are none
#   database position        for relais recover: prints how far the data of this node go
#   database stand-aside     for relais recover: Patroni stops while another node begins again
#   database follow          for relais recover: it starts, and follows that node
#   database alone           for relais recover: this node goes on with what it has
#   database keep            before Patroni starts: moves rows aside that no other node has
#   database kept FOLDER     lists what is in such a folder;
#                            with a database and a table, prints its rows as INSERT statements
#   database catch-up        a new copy for this node, if it can't follow the others with the log that it has
#   database upgrade…        for relais upgrade --database: the next version of PostgreSQL
import base64, ctypes, fcntl, glob, grp, hashlib, http.client, json, os, re, select, shlex, shutil, socket, ssl
import struct, subprocess, sys, syslog, tempfile, threading, time

from relais_node.addresses import find_held, find_present
from relais_postgresql.behind import mark_behind, update_mark
from relais_postgresql.causes import Causes
from relais_postgresql.dead_end import DeadEnd, find_better_nodes, find_failing_server, is_worked_on
from relais_postgresql.files import write_text
from relais_postgresql.follow import Follower, is_settled
from relais_postgresql.generation import check_generation, complete, encoded, is_forked, keep_counting, read_fork
from relais_postgresql.generation import may_have_more, read_sync, remove_from_sync
from relais_postgresql.move import WAIT, await_departure, move_first, visitors_waiting, work_ended
from relais_postgresql.move import wait_for_shutdown
from relais_postgresql.needs import STAMP, Needs
from relais_postgresql.rewind import is_half_rewound
from relais_postgresql.session import ask_once
from relais_postgresql.unlogged import make_logged

# systemd starts it with the machine's own language, in which PostgreSQL's programs would answer.
os.environ["LC_ALL"] = "C.UTF-8"

SETTINGS = "/etc/relais/database/postgresql.json"
RUN = "/run/relais-database"
SOCKET = "/run/postgresql/.s.PGSQL.5432"
ROOM_MB = 100


def read_json(path):
    try:
        with open(path) as file:
            return json.load(file)
    except (OSError, ValueError):
        return {}


# Next to MariaDB, the names of this engine may end with "-postgresql".
NAME = "database" + read_json(SETTINGS).get("suffix", "")
PROGRAM, READY, WATCH_UNIT = f"/usr/local/lib/relais/{NAME}", f"{NAME}-ready", f"relais-{NAME}.service"


def note(text):
    syslog.openlog("relais", 0, syslog.LOG_DAEMON)
    syslog.syslog(syslog.LOG_NOTICE, text)


def output(*words, limit=10):
    """Returns what a program prints; nothing where it fails."""
    try:
        return subprocess.run(words, capture_output=True, text=True, timeout=limit).stdout
    except (OSError, subprocess.TimeoutExpired):
        return ""


def give_up(why, journal="patroni.service"):
    """PostgreSQL's own complaints come first: Patroni says much after them."""
    words = ("journalctl", "--quiet", f"_SYSTEMD_UNIT={journal}", "--output=cat", "--lines=12")
    said = (server_messages() or output(*words)) if journal else ""
    print(f"{why}:" if said else why, said, sep="\n", file=sys.stderr)
    sys.exit(1)


def server_messages():
    """Complaints of PostgreSQL in the last minutes: it did not start, or refused somebody."""
    said = output(
        "journalctl", "--quiet", "--unit=patroni.service", "--output=cat", "--since=-3min", "--lines=400"
    ).splitlines()
    found = [
        re.sub(r"^.*?(FATAL|PANIC|DETAIL|HINT): +", r"\1: ", line)
        for line in said
        if re.search("(FATAL|PANIC|DETAIL|HINT): ", line)
    ]
    return "\n".join(list(dict.fromkeys(found))[-12:])


# ---- Questions for PostgreSQL. ----
HERE = "host=/run/postgresql user=postgres dbname=postgres"
# The node that accepts writes, also where sessions have to ask for that.
WRITER = "service=relais target_session_attrs=primary"


def psql_environment() -> dict[str, str]:
    """Debian's /usr/bin/psql first looks for the version, which takes longer than most questions."""
    try:
        path = f"{server_setting('BIN_DIR')}:{os.environ['PATH']}"
    except (OSError, KeyError):
        path = os.environ.get("PATH", os.defpath)
    service = "/etc/relais/database/pg_service.conf"
    return {**os.environ, "PATH": path, "PGSERVICEFILE": service, "PGCONNECT_TIMEOUT": "3"}


def rows(text, server=HERE, limit=5):
    """The answer, line by line. Raises OSError where none comes."""
    words = ("psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-c", text, server)
    try:
        asked = subprocess.run(words, capture_output=True, text=True, timeout=limit, env=psql_environment(), cwd="/")
    except subprocess.TimeoutExpired as error:
        raise OSError(f"no answer for {limit} s") from error
    if asked.returncode != 0:
        raise OSError(asked.stderr.strip())
    return asked.stdout.splitlines()


# ---- Patroni and the arbiter, which keeps the note of who may accept writes. ----
class Cluster:
    def __init__(self):
        self.settings = settings = read_json(SETTINGS)
        self.name, self.own, self.nodes = settings["cluster"], settings["node"], settings["nodes"]
        self.context = self.keys_changed = None

    def request(self, host, port, method, path, body=None, limit=3.0):
        """Returns status and text. Raises OSError where no answer comes in time."""
        keys = self.settings["keys"]
        # `relais rotate-key` replaces this file last.
        changed = os.stat(f"{keys}/ca.pem").st_mtime_ns
        if changed != self.keys_changed:
            context = ssl.create_default_context(cafile=f"{keys}/ca.pem")
            context.load_cert_chain(f"{keys}/{self.nodes[self.own]}.pem")
            self.context, self.keys_changed = context, changed
        connection = http.client.HTTPSConnection(host, port, timeout=limit, context=self.context)
        try:
            connection.request(
                method, path, None if body is None else json.dumps(body), {"Content-Type": "application/json"}
            )
            answer = connection.getresponse()
            return answer.status, answer.read().decode(errors="replace")
        except http.client.HTTPException as error:
            raise OSError(f"{host}: {error!r}") from error
        finally:
            connection.close()

    def patroni(self, method, path, body=None, limit=3.0, node=None):
        return self.request(self.nodes[node or self.own], 8008, method, path, body, limit)

    def ask(self, path, node=None, limit=3.0):
        """Returns the answer of Patroni as a value; nothing where none comes."""
        try:
            return json.loads(self.patroni("GET", path, limit=limit, node=node)[1])
        except (OSError, ValueError):
            return {}

    def leads(self, node=None):
        try:
            return self.patroni("GET", "/leader", node=node)[0] == 200
        except OSError:
            return False

    def key(self, name):
        return encoded(f"/relais/{self.name}/{name}")

    def store(self, what, body, limit=2.0):
        """Asks etcd, as its HTTP gateway has it. Raises OSError."""
        arbiter = self.settings["arbiter"]
        status, text = self.request(arbiter["address"], arbiter["port"], "POST", f"/v3/kv/{what}", body, limit)
        if status != 200:
            raise OSError(text.strip())
        return json.loads(text)

    def stored(self, name):
        """The value of a key; None where there is none. Raises OSError."""
        found = self.store("range", {"key": self.key(name)}).get("kvs", [])
        return base64.b64decode(found[0].get("value", "")).decode() if found else None

    def all_stored(self):
        """All keys of this cluster at one moment, by name, with their revisions and leases. Raises OSError."""
        folder = f"/relais/{self.name}/"
        # "0" follows "/".
        found = self.store("range", {"key": encoded(folder), "range_end": encoded(f"{folder[:-1]}0")}).get("kvs", [])
        return {base64.b64decode(each["key"]).decode().removeprefix(folder): each for each in found}

    def store_first(self, name, text):
        """Only where that key has no value yet."""
        key = self.key(name)
        is_absent = {"key": key, "target": "CREATE", "result": "EQUAL", "create_revision": "0"}
        self.store("txn", {"compare": [is_absent], "success": [{"request_put": {"key": key, "value": encoded(text)}}]})

    def put(self, name, text):
        self.store("put", {"key": self.key(name), "value": encoded(text)})

    def remove(self, name):
        self.store("deleterange", {"key": self.key(name)})

    def others_complete(self):
        """Names of the other nodes that have every acknowledged write. Raises OSError."""
        return [name for name in complete(json.loads(self.stored("sync") or "{}")) if name != self.own]


# ---- How it is. ----
def look(cluster):
    """
    ready      it accepts writes
    full       it would, but its disk is full
    promoting  it is about to
    standby    it has every acknowledged write
    behind     it gets what it lacks
    copying    it gets a full copy
    waiting    no node accepts writes: this one may lack some
    starting, silent, stopped
    """
    try:
        status, text = cluster.patroni("GET", "/leader")
        said = json.loads(text)
    except (OSError, ValueError) as error:
        if output("systemctl", "is-active", "patroni.service").strip() != "active":
            return {"state": "stopped"}
        return {"state": "starting" if isinstance(error, ConnectionRefusedError) else "silent"}
    state = said.get("state", "")
    if status == 200:
        is_primary = said.get("role") in ("master", "primary")
        return {"state": "promoting" if not is_primary or state != "running" else "ready" if has_room() else "full"}
    if state not in ("running", "streaming", "in archive recovery"):
        return {"state": "copying" if "replica" in state or "rewind" in state else "starting"}
    if said.get("cluster_unlocked"):
        return {"state": "waiting", "replayed": said.get("xlog", {}).get("replayed_timestamp")}
    return {"state": "standby" if said.get("sync_standby") else "behind"}


ENVIRONMENT = "/etc/relais/database/patroni.env"


def server_setting(name):
    """DATA_DIR, CONFIG_DIR, BIN_DIR or LISTEN. Raises OSError where it was not written yet."""
    with open(ENVIRONMENT) as file:
        found = re.search(rf"^PATRONI_POSTGRESQL_{name}=(.+)$", file.read(), re.M)
    if found is None:
        raise OSError(f"{ENVIRONMENT} has no {name}")
    return found[1]


def data_folder():
    return server_setting("DATA_DIR")


def free_mb():
    """On the fullest disk that has some of the data. Without a free inode there is no room for a new file either."""
    try:
        folder = data_folder()
        disks = [
            os.statvfs(each) for each in (folder, *glob.glob(f"{folder}/pg_wal"), *glob.glob(f"{folder}/pg_tblspc/*"))
        ]
    except OSError:
        return ROOM_MB * 10
    return min(0 if disk.f_files and disk.f_favail < 100 else disk.f_bavail * disk.f_frsize >> 20 for disk in disks)


IS_FULL = [False]


def has_room():
    """PostgreSQL goes on with a full disk, and refuses every row.
    A little more room is wanted before it is used again.
    """
    IS_FULL[0] = free_mb() < ROOM_MB * (1.5 if IS_FULL[0] else 1)
    return not IS_FULL[0]


def answers(limit):
    """Whether the server itself says anything."""
    with socket.socket(socket.AF_UNIX) as asked:
        asked.settimeout(limit)
        try:
            knock(asked)
            return asked.recv(1) != b""
        except OSError:
            return False


def knock(asked):
    """The server has to answer this question before any login (protocol 3, SSLRequest)."""
    asked.connect(SOCKET)
    asked.sendall(struct.pack("!ii", 8, 80877103))


# ---- What Pacemaker knows. ----
def set_attribute(name, value):
    words = ["attrd_updater", "--name", name, "--update", str(value), "--delay", "0"]
    return subprocess.run(words, capture_output=True).returncode == 0


def attributes(name):
    """By node."""
    return dict(
        re.findall(r'host="([^"]+)".* value="([^"]*)"', output("attrd_updater", "--name", name, "--query", "--all"))
    )


def serves(cluster):
    return bool(find_present(cluster.settings["addresses"]))
