# The second part of valkey.py: which node accepts writes, and how another one takes over.


# ---- the other nodes ----


class Other:
    """Another node's server as it is now. `at` is its port on this node."""

    def __init__(self, name, port):
        self.name, self.at = name, ("127.0.0.1", port)
        with Server(self.at) as server:
            self.replication = server.info("replication")
            self.age = age_of(server)

    def accepts_writes(self):
        return self.replication["role"] == "master"


def others():
    found = []
    for name, port in PORTS.items():
        if name != HERE:
            try:
                found.append(Other(name, port))
            except OSError:
                pass
    return found


def send_programs_to(port):
    """
    Programs on this node reach the server that accepts writes at localhost:6379. None: that is their own node's.
    0: they wait while another one takes over, and try again after a second.
    """
    rules = "table inet relais_valkey\ndelete table inet relais_valkey\n"
    if port == 0:
        rules += """table inet relais_valkey {
          chain wait {
            type filter hook output priority 0;
            oifname "lo" tcp dport 6379 tcp flags & (syn | ack) == syn ip daddr != 127.0.0.2 drop;
          }
        }"""
    elif port:
        # A client that is refused at ::1 tries 127.0.0.1.
        rules += f"""table inet relais_valkey {{
          chain redirect_to {{
            type nat hook output priority -100;
            ip daddr 127.0.0.1 tcp dport 6379 redirect to :{port};
          }}
          chain refuse {{ type filter hook output priority 0; ip6 daddr ::1 tcp dport 6379 reject with tcp reset; }}
        }}"""
    file = f"{FOLDER}/writes-at"
    # A firewall that starts again deletes the rules of others.
    if read_text(file) == rules and (port is None or run("nft", "list", "table", "inet", "relais_valkey") == 0):
        return
    subprocess.run(["nft", "-f", "-"], input=rules, text=True, stderr=subprocess.DEVNULL)
    with open(file, "w") as text:
        text.write(rules)
    try:
        with Server(OWN) as own:
            own.end_clients()
    except OSError:
        pass


def run(*command):
    return subprocess.run(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL).returncode


def read_text(file):
    try:
        with open(file) as text:
            return text.read()
    except OSError:
        return ""


# ---- taking over, and following ----


def take_over():
    """Has this node accept writes, with the newest data that any node has."""
    with Server(OWN, 3) as own:
        replication = own.info("replication")
        if replication["role"] != "master":
            age, rest = age_of(own), others()
            writer = next((each for each in rest if each.accepts_writes()), None)
            newest = writer or max(rest, key=lambda each: each.age.now, default=None)
            if newest and (newest is writer or newest.age.now > age.now):
                if not take_from(own, newest):
                    # Its data are better than older ones here. Programs reach them by way of that node.
                    send_programs_to(newest.at[1])
                    return
            else:
                own.follow(("NO", "ONE"))
            before = age_of(own)
            Age(secrets.token_hex(4), before.now, before.now).write(own)
            note(f"Valkey accepts writes on {HERE}")
    send_programs_to(None)


def take_from(own, other):
    """Gets the data of another node, and then its task. Returns whether that worked."""
    with Server(other.at, 3) as server:
        if not other.accepts_writes():
            server.follow(("NO", "ONE"))
        if own.info("replication").get("master_port") != str(other.at[1]):
            own.follow(other.at)
        if not wait_for(lambda: own.info("replication").get("master_link_status") == "up", 30):
            return False
        return pass_on(server, HERE)


def pass_on(server, node):
    """Has a server give its task to the copy on that node. Writes wait meanwhile; none is lost."""
    try:
        server.ask("FAILOVER", "TO", "127.0.0.1", PORTS[node], "TIMEOUT", 5000)
        return wait_for(lambda: server.info("replication")["role"] == "slave", 6)
    except Refused as error:
        note(f"Valkey can't pass its task on to {node}: {error}")
        return False


def wait_for(condition, seconds):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        if condition():
            return True
        time.sleep(0.02)
    return False


def give_up():
    """This node has lost the address: at once it accepts no more writes."""
    with Server(OWN, 3) as own:
        if own.info("replication")["role"] == "master":
            own.follow(NOBODY)
            own.end_clients()


def follow():
    """Copies from the node that accepts writes."""
    with Server(OWN, 3) as own:
        replication = own.info("replication")
        port = replication.get("master_port")
        if (
            len(PORTS) == 2
            and port == str(*(each for name, each in PORTS.items() if name != HERE))
            and replication["master_link_status"] == "up"
        ):
            send_programs_to(int(port))
            return
        writer = next((each for each in others() if each.accepts_writes()), None)
        if writer is None:
            return
        if port != str(writer.at[1]):
            keep_own(own, writer)
            own.follow(writer.at)
        send_programs_to(writer.at[1])


def keep_own(own, writer):
    """Copying begins with deleting.
    If this node has newer data than the other one had when it took over, they are set aside before.
    """
    age = age_of(own)
    if age.name == writer.age.name or age.now <= writer.age.begun + LOST_AT_MOST_MS or not own.keys():
        return
    own.ask("SAVE", limit=120)
    file = os.path.join(own.setting("dir"), own.setting("dbfilename"))
    subprocess.run([SET_ASIDE, file], check=True, stdout=subprocess.DEVNULL)
    note(f"Valkey on {HERE} had data that {writer.name} does not have. They were set aside")
