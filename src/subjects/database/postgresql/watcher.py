# ---- Looking after it. ----
def pipe(name, group):
    """By which others wake this program, without ever waiting for it."""
    path = f"{RUN}/{name}"
    if os.path.exists(path):
        os.remove(path)
    os.mkfifo(path, 0o600)
    try:
        os.chown(path, 0, grp.getgrnam(group).gr_gid)
        os.chmod(path, 0o660)
    except KeyError:
        pass
    return os.open(path, os.O_RDWR | os.O_NONBLOCK)


def watch():
    cluster = Cluster()
    os.makedirs(RUN, exist_ok=True)
    role = pipe("role", "postgres")
    started_with = read_change_times()
    watcher = Watcher(cluster)
    for work in (keep_report, keep_looking, keep_taking_over, keep_knocking):
        threading.Thread(target=work, args=(Cluster(), watcher), daemon=True).start()
    threading.Thread(target=keep_counting, args=(Cluster(), data_folder, write_position), daemon=True).start()
    threading.Thread(target=watcher.causes.keep_looking, args=(watcher.changed.set,), daemon=True).start()
    while read_change_times() == started_with:
        began = time.monotonic()
        watcher.turn()
        if select.select([role], [], [], max(began + 1 - time.monotonic(), 0))[0]:
            os.read(role, 4096)


def read_change_times():
    """The watcher ends when an apply replaces one of its files, and systemd starts it again."""
    modules = sorted(glob.glob(f"{os.path.dirname(sys.argv[0])}/relais_postgresql/*.py"))
    return [os.stat(path).st_mtime for path in (sys.argv[0], SETTINGS, *modules)]


class Watcher:
    def __init__(self, cluster):
        self.cluster = cluster
        self.state, self.since, self.silent, self.seen = "", time.time(), 0, {}
        self.entered = time.monotonic()
        self.told, self.confirmed, self.heard = None, time.monotonic(), 0.0
        self.membership, self.unsettled_until = read_membership(), 0.0
        # Last state that Patroni itself reported.
        self.known = {}
        self.changed = threading.Event()
        self.causes, self.follower = Causes(renew_php_workers), Follower(frozenset(cluster.settings["addresses"]))
        self.dead_end = DeadEnd()
        # What the node attribute says before Patroni does, and until when.
        self.expected, self.telling = (0, 0.0), threading.Lock()
        self.handed_over, self.room = 0.0, None
        self.daemons = []
        self.standby_turns, self.is_apart = 0, False

    def turn(self):
        seen = look(self.cluster)
        state = seen["state"]
        self.silent = self.silent + 1 if state == "silent" else 0
        if state not in ("silent", "starting", "stopped"):
            self.heard = time.monotonic()
        elif time.monotonic() - self.heard < 10 and self.silent < 2 and answers(1):
            # Patroni starts again, while PostgreSQL runs on.
            return
        if state != self.state:
            if self.state:
                note(f"PostgreSQL is {state} here")
            self.state, self.since, self.entered = state, time.time(), time.monotonic()
        is_new = state != self.seen.get("state")
        self.seen = {**seen, "since": int(self.since)}
        if state != "silent":
            self.known = self.seen
        if is_new:
            self.changed.set()
        update_mark(state, is_standby(), lambda: self.cluster.own in complete(read_sync(self.cluster.all_stored())))
        self.notice_restart()
        self.tell(1 if state in ("ready", "promoting") else 0)
        room = int(has_room())
        if room != self.room:
            self.room = room if set_attribute("database-room", room) else None
        if state == "silent" and self.silent >= (3 if is_busy() else 2):
            self.end_frozen()
        if state == "full":
            self.leave_full()
        held = find_held(self.follower.addresses)
        if self.follower.is_due(state, held, time.monotonic()):
            self.fetch_to_visitors()
        has_cause = "locks" in self.causes.found or "connections" in self.causes.found
        failing = find_failing_server() if state == "ready" and held and not has_cause else None
        if self.dead_end.is_due(time.monotonic(), is_failing=failing is not None):
            self.leave_dead_end(failing)
        self.standby_turns = self.standby_turns + 1 if state == "standby" else 0
        if self.standby_turns and self.standby_turns % 5 == 0:
            self.fetch_leader()

    def notice_restart(self):
        """A Pacemaker that has started again has forgotten the attributes. The address would leave the database."""
        if self.daemons and all(os.path.exists(f"/proc/{pid}") for pid in self.daemons):
            return
        found = output("pidof", "pacemaker-attrd", "pacemaker-controld").split()
        self.daemons = found if len(found) > 1 else []
        if self.daemons:
            self.told, self.room, self.confirmed = None, None, time.monotonic() - 57

    def tell(self, value):
        with self.telling:
            expected, until = self.expected
            value = expected if time.monotonic() < until else value
            if value != self.told:
                self.told = value if set_attribute(READY, value) else None
        self.confirm()

    def confirm(self) -> None:
        """The CIB may lack the attribute, or have an older value: see docs/decisions/address.md."""
        if (membership := read_membership()) != self.membership:
            self.membership, self.unsettled_until = membership, time.monotonic() + 30
        pause_s = 3 if time.monotonic() < self.unsettled_until else 60
        if self.told is None or time.monotonic() - self.confirmed < pause_s:
            return
        self.confirmed = time.monotonic()
        in_cib = output("crm_attribute", "--quiet", "--query", "--lifetime", "reboot", "--name", READY)
        with self.telling:
            is_right = in_cib.strip() == str(self.told)
            if self.told is not None and not set_attribute(READY, self.told):
                self.told = None
        if not is_right:
            output("attrd_updater", "--refresh")

    def expect_promotion(self):
        """The address starts while Patroni promotes the server."""
        self.expected = (1, time.monotonic() + 5)
        self.tell(1)

    def expect_stop(self):
        self.expected = (0, time.monotonic() + 2)
        self.tell(0)

    def end_frozen(self):
        """One that hangs can only be killed, and is there again after some seconds;
        the others would wait until its lock ends. Patroni hangs with PostgreSQL.
        Both may only be slow, as while another node copies the data. A restart would then make that worse.
        """
        if not hangs():
            if is_busy() and self.silent < 10:
                return
            note("Patroni does not answer: killed, while PostgreSQL runs on")
            output("systemctl", "kill", "--signal=KILL", "--kill-whom=main", "patroni.service")
            # Until Patroni is there again, its server goes on as before.
            self.heard, self.seen = time.monotonic(), self.known
        else:
            kill_server()
            try:
                step_back(self.cluster)
            except (OSError, ValueError, KeyError):
                # The arbiter is away, so no other node could take over.
                pass
        self.silent = 0

    def fetch_leader(self):
        """Visitors come here, and the node that accepts writes is not in the cluster: the address can't go there."""
        was_apart, self.is_apart = self.is_apart, False
        if not serves(self.cluster):
            return
        # Only nodes whose Pacemaker runs have attributes.
        members = attributes(READY)
        outside = [node for node in self.cluster.nodes if self.cluster.own in members and node not in members]
        leader = next((node for node in outside if self.cluster.leads(node)), None)
        if leader is None or self.cluster.ask("/patroni").get("pause"):
            return
        # It may join in a moment, as after a boot.
        self.is_apart = not was_apart
        if was_apart:
            note(f"{leader} accepts writes, but is not in the cluster: this node takes over PostgreSQL")
            words = [PROGRAM, "switch-over", leader, self.cluster.own]
            subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def fetch_to_visitors(self):
        """Visitors come here although Pacemaker knows where writes are accepted: their server does not run there."""
        ready = [node for node, value in attributes(READY).items() if value == "1"]
        leader = next((node for node in ready if node != self.cluster.own and self.cluster.leads(node)), None)
        # With a full disk, this node would hand the writes back.
        if leader is None or not has_room() or self.cluster.ask("/patroni").get("pause") or not is_settled():
            return
        # The address may have left while Pacemaker was asked.
        if not find_held(self.follower.addresses):
            return
        self.follower.note_attempt(time.monotonic())
        note(f"Visitors come here, and can't go to {leader}: this node takes over PostgreSQL")
        words = [PROGRAM, "switch-over", leader, self.cluster.own]
        subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def leave_dead_end(self, server: str) -> None:
        """The address would stay with the writes, although another node has the program."""
        self.dead_end.since = None
        try:
            complete = self.cluster.others_complete()
        except (OSError, ValueError):
            return
        better = [node for node in find_better_nodes(server, self.cluster.own, READY, attributes) if node in complete]
        if not better or is_worked_on() or self.cluster.ask("/patroni").get("pause"):
            return
        self.dead_end.note_attempt(time.monotonic())
        note(f"A program behind the web server does not answer here: {better[0]} takes over PostgreSQL")
        subprocess.Popen([PROGRAM, "hand-over", better[0]], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def leave_full(self):
        """Reads go on with a full disk, so Patroni sees nothing wrong. If the others are full too, nothing is won."""
        if "1" not in [value for node, value in attributes("database-room").items() if node != self.cluster.own]:
            return
        if time.monotonic() - self.handed_over > 90 or not self.handed_over:
            self.handed_over = time.monotonic()
            subprocess.Popen([PROGRAM, "hand-over"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def is_standby():
    try:
        return os.path.exists(f"{data_folder()}/standby.signal")
    except OSError:
        return False


def renew_php_workers() -> None:
    """PDO notices that a persistent connection has ended only when the next request fails, which may be weeks later."""
    output("/usr/local/lib/relais/sizes", "new-workers", limit=60)


def read_membership() -> list[int]:
    """Corosync stores the id of each new membership."""
    try:
        return [os.stat(file).st_mtime_ns for file in sorted(glob.glob("/var/lib/corosync/ringid_*"))]
    except OSError:
        return []


def is_busy():
    """Processes waited for a processor most of the last 10 seconds (kernel: accounting/psi)."""
    try:
        with open("/proc/pressure/cpu") as file:
            return float(re.search(r"avg10=([\d.]+)", file.readline()).group(1)) > 60
    except (OSError, AttributeError):
        return False
