# ---- Another node takes the lock, without waiting for its end. See docs/decisions/postgresql.md ----
def hand_lock(cluster, former, to):
    """
    Gives the lock to a node that has every acknowledged write. The former node may still run. So the same transaction
    takes the key `sync` from it: it can't continue alone without changing that key, and its commits wait for ever.
    Returns "handed", "not held" if the former node has no lock, or "not ready" if the other one can't have it now.
    Raises OSError.
    """
    keys = cluster.all_stored()

    def value(name):
        return base64.b64decode(keys.get(name, {}).get("value", "")).decode()

    sync, config, member = (json.loads(value(name) or "{}") for name in ("sync", "config", f"members/{to}"))
    # In a switchover, nobody has the lock for a moment.
    is_free = "leader" not in keys and former in complete(sync)
    if value("leader") != former and not is_free:
        return "not held"
    # Without synchronous_mode, `sync` is out of date. A Patroni that is paused would drop the lock.
    is_allowed = config.get("synchronous_mode") in (True, "on") and not config.get("pause")
    is_willing = member.get("state") == "running" and not member.get("tags", {}).get("nofailover")
    if not (is_allowed and is_willing and to in complete(sync)):
        return "not ready"
    lock, noted = cluster.key("leader"), cluster.key("sync")
    alone = json.dumps({**sync, "leader": to, "sync_standby": None}, separators=(",", ":"))
    compare = [
        {"key": lock, "target": "CREATE", "result": "EQUAL", "create_revision": "0"}
        if is_free
        else {"key": lock, "target": "VALUE", "result": "EQUAL", "value": encoded(former)},
        {"key": noted, "target": "MOD", "result": "EQUAL", "mod_revision": keys["sync"]["mod_revision"]},
    ]
    # Patroni hears of them in this order. With the new `sync` next to its old lock, it would continue alone.
    success = [
        {"request_put": {"key": lock, "value": encoded(to), "lease": keys[f"members/{to}"]["lease"]}},
        {"request_put": {"key": noted, "value": encoded(alone)}},
    ]
    is_done = cluster.store("txn", {"compare": compare, "success": success}).get("succeeded")
    return "handed" if is_done else "not ready"


def wake_patroni(cluster, node):
    """Its next turn begins at once. Removing a setting that is not there changes nothing."""
    cluster.patroni("PATCH", "/config", {"relais_wake": None}, node=node)


# ---- A node is lost. Corosync only says when: the transaction alone keeps the data safe. ----
def keep_taking_over(cluster, watcher):
    """Runs next to the watcher, whose questions may take seconds."""
    while True:
        try:
            with Quorum() as quorum:
                follow_members(quorum, lambda node: replace(cluster, watcher, node))
        except OSError:
            # Corosync does not run here.
            time.sleep(2)


def follow_members(quorum, replace_node):
    """A node that was never seen is not lost: after a boot, it may be a second late."""
    known, names, done, since = set(), {}, set(), 0.0
    while True:
        if quorum.members - known:
            names = names_by_number()
        done -= quorum.members
        known |= quorum.members
        lost = known - quorum.members - done if quorum.is_quorate else set()
        done |= {number for number in sorted(lost) if number not in names or replace_node(names[number])}
        if quorum.wait(None if lost <= done else 0.2 if time.monotonic() - since < 3 else 2):
            since = time.monotonic()


def replace(cluster, watcher, node):
    """Returns False where it is worth another attempt."""
    try:
        if node not in cluster.nodes or is_planned(node) and is_running(cluster.nodes[node]):
            return True
        result = hand_lock(cluster, node, cluster.own)
        if result == "not held":
            return cluster.stored("leader") != cluster.own or continue_without(cluster, node)
    except (OSError, ValueError, KeyError):
        # Patroni takes over when the lock ends, if nothing here succeeds before.
        return False
    if result == "handed":
        note(f"{node} is lost, and this node has all its entries: PostgreSQL accepts writes here")
        watcher.expect_promotion()
    return result == "handed"


def is_planned(node):
    """Whether Pacemaker was stopped there, or leaves all services where they are. Raises OSError if it does not run."""
    cib = output("cibadmin", "--query", limit=5)
    if not cib:
        raise OSError("Pacemaker does not answer")
    is_held = re.search(r'<nvpair (?=[^>]*name="maintenance-mode")[^>]*value="(true|yes|y|on|1)"', cib, re.I)
    return bool(is_held or re.search(rf'<node_state (?=[^>]*uname="{re.escape(node)}")[^>]*expected="down"', cib))


def is_running(address):
    """Whether that machine answers. Pacemaker also counts a node as stopped that fencing has switched off."""
    try:
        socket.create_connection((address, 5432), timeout=1).close()
    except OSError as error:
        return isinstance(error, ConnectionRefusedError)
    return True


def continue_without(cluster, node):
    """
    Commits wait for a lost standby until it is out of `sync`, and its connection has ended. Patroni would wait for one
    that it expects back: see standbys.py. Returns False where it is worth another attempt.
    """
    name = node.replace("'", "''")
    ended = rows(f"SELECT pg_terminate_backend(pid, 1000) FROM pg_stat_replication WHERE application_name = '{name}'")
    keys = cluster.all_stored()
    sync = read_sync(keys)
    is_complete = node in complete(sync)
    if is_complete and not (sync["leader"] == cluster.own and remove_from_sync(cluster, keys, node)):
        return False
    if ended or is_complete:
        note(f"{node} is lost: commits do not wait for it any more")
        wake_patroni(cluster, cluster.own)
    return True


class Quorum:
    """Corosync reports at once which nodes are on this side, and whether it may act: quorum_initialize(3)."""

    def __enter__(self):
        self.library = ctypes.CDLL("libquorum.so.5")
        self.is_quorate, self.members = False, set()
        wide, number = ctypes.c_uint64, ctypes.c_uint32
        notify = ctypes.CFUNCTYPE(None, wide, number, wide, number, ctypes.POINTER(number))
        # Has to live as long as the handle.
        self.callbacks = (notify * 1)(notify(self.hear))
        self.handle, self.file = wide(), ctypes.c_int()
        self.call("initialize", ctypes.byref(self.handle), self.callbacks, ctypes.byref(number()))
        try:
            # CS_TRACK_CURRENT | CS_TRACK_CHANGES
            self.call("trackstart", self.handle, ctypes.c_uint(3))
            self.call("fd_get", self.handle, ctypes.byref(self.file))
        except OSError:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_error):
        self.library.quorum_finalize(self.handle)

    def hear(self, _handle, is_quorate, _ring, count, members):
        self.is_quorate, self.members = bool(is_quorate), set(members[:count])

    def call(self, name, *words):
        answer = getattr(self.library, f"quorum_{name}")(*words)
        # CS_OK
        if answer != 1:
            raise OSError(f"quorum_{name}: error {answer}")

    def wait(self, seconds):
        """Returns whether there is news. Raises OSError when Corosync has ended."""
        if not select.select([self.file.value], [], [], seconds)[0]:
            return False
        # CS_DISPATCH_ALL
        self.call("dispatch", self.handle, ctypes.c_int(2))
        return True


def names_by_number():
    """Returns the names of Corosync's nodes. Raises OSError."""
    found = output("corosync-cmapctl", "nodelist.node")
    names = dict(re.findall(r"node\.(\d+)\.name \(str\) = (\S+)", found))
    numbers = re.findall(r"node\.(\d+)\.nodeid \(u32\) = (\d+)", found)
    if not numbers:
        raise OSError("Corosync does not answer")
    return {int(number): names[place] for place, number in numbers if place in names}


# ---- The server hangs on a node that is not lost. ----
# Seconds without an answer until it counts as frozen, by the state of its processes: proc_pid_stat(5).
# It is stopped, sleeps, waits for a disk, or waits for a processor.
PATIENCE_S = {"T": 0, "S": 2, "D": 5, "R": 30}


def keep_knocking(cluster, watcher):
    """Acts only where another node can continue. Otherwise the watcher waits for longer: see end_frozen."""
    while True:
        time.sleep(1)
        try:
            if watcher.state in ("ready", "standby") and hangs():
                leave_frozen(cluster, watcher)
        except (OSError, ValueError, KeyError):
            # The arbiter is away, so no other node could continue.
            pass


def hangs():
    """A server that refuses the connection has ended, and Patroni starts it again."""
    with socket.socket(socket.AF_UNIX) as asked:
        asked.settimeout(0.25)
        try:
            knock(asked)
        except OSError:
            return False
        # Turns are counted, not seconds: a pause of the whole machine says nothing about the server.
        turns, patience = 0, 0
        while not select.select([asked], [], [], 0.25)[0]:
            turns += 1
            state = server_state()
            patience = 0 if state == "T" else max(patience, PATIENCE_S[state])
            if turns * 0.25 > patience:
                return not select.select([asked], [], [], 0)[0]
        # With an unread answer, the server would log a broken connection.
        asked.recv(1)
        return False


def server_state():
    """T if the main process is stopped. Otherwise the state of its processes that deserves the most patience."""
    with open(f"{data_folder()}/postmaster.pid") as file:
        main = file.readline().strip()
    states = {"S"}
    for path in glob.glob("/proc/[0-9]*/stat"):
        try:
            with open(path) as file:
                state, parent = file.read().rpartition(") ")[2].split()[:2]
        except (OSError, ValueError):
            continue
        is_main = path == f"/proc/{main}/stat"
        if is_main and state == "T":
            return "T"
        if (is_main or parent == main) and state in PATIENCE_S:
            states.add(state)
    return max(states, key=PATIENCE_S.get)


def leave_frozen(cluster, watcher):
    """The lock is handed on before the server is killed, so that a mistake costs seconds, and no rows."""
    leader = cluster.stored("leader")
    if leader == cluster.own:
        if step_back(cluster):
            kill_server()
            watcher.expect_stop()
    elif leader in cluster.nodes and not json.loads(cluster.stored("config") or "{}").get("pause"):
        # Commits wait for this standby until its connection ends.
        kill_server()
        wake_patroni(cluster, leader)


def step_back(cluster):
    """This node's server needs some 10 seconds until it accepts writes again. Returns whether another one does so."""
    for node in cluster.others_complete():
        if hand_lock(cluster, cluster.own, node) == "handed":
            note(f"{node} takes over PostgreSQL")
            return True
    return False


def kill_server():
    note("PostgreSQL does not answer: killed")
    output("systemctl", "kill", "--signal=KILL", "--kill-whom=all", "patroni.service")
