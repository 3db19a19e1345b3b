# The third part of valkey.py: its commands, for the address agent, systemd and relais status.


# ---- for the address agent ----


def leave():
    if not has_address():
        return
    with Server(OWN) as own:
        replication = own.info("replication")
    if replication["role"] != "master":
        return
    names = {str(port): name for name, port in PORTS.items()}
    copies = [
        dict(part.split("=") for part in text.split(","))
        for key, text in replication.items()
        if re.fullmatch(r"slave\d+", key)
    ]
    ready = [
        names[copy["port"]]
        for copy in copies
        if copy["state"] == "online" and int(copy["lag"]) <= 1 and copy["port"] in names
    ]
    target = os.environ.get("OCF_RESKEY_CRM_meta_migrate_target")
    if not ready:
        give_up()
        return
    with open(LEAVING, "w"):
        pass
    subprocess.run(
        [
            "/usr/local/lib/relais/while-visitors-wait",
            ADDRESS, "", __file__, "hand-over",
            target if target in ready else ready[0],
        ]
    )


def hand_over(node):
    port = None
    send_programs_to(0)
    try:
        with Server(OWN, 6) as own:
            if pass_on(own, node):
                port = PORTS[node]
    finally:
        send_programs_to(port)


def left():
    remove(LEAVING)
    give_up()


def arrive():
    remove(LEAVING)
    take_over()


def remove(file):
    if os.path.exists(file):
        os.unlink(file)


def has_address():
    """Nothing else can be bound to."""
    with socket.socket(socket.AF_INET6 if ":" in ADDRESS else socket.AF_INET, socket.SOCK_DGRAM) as probe:
        try:
            probe.bind((ADDRESS, 0))
            return True
        except OSError:
            return False


# ---- always ----


def watch():
    files = [__file__, SETTINGS]
    started = [os.stat(file).st_mtime_ns for file in files]
    had_address, alone_since, age = False, None, Age()
    # systemd starts it again with what an apply has changed.
    while [os.stat(file).st_mtime_ns for file in files] == started:
        try:
            with alone():
                has_it = has_address()
                if has_it:
                    if not is_leaving():
                        take_over()
                        age = keep_age(age)
                elif accepts_writes():
                    # Another node has passed its task on, and the address follows.
                    alone_since = alone_since or time.monotonic()
                    if (
                        had_address
                        or time.monotonic() > alone_since + 60
                        or any(each.accepts_writes() for each in others())
                    ):
                        give_up()
                else:
                    alone_since = None
                    follow()
                had_address = has_it
        except (OSError, KeyError, subprocess.SubprocessError) as error:
            print(error, file=sys.stderr, flush=True)
            restart_with_settings()
        time.sleep(1)


def is_leaving():
    """For a minute at most: a move can be cancelled."""
    try:
        return time.time() - os.stat(LEAVING).st_mtime < 60
    except OSError:
        return False


def accepts_writes():
    with Server(OWN) as own:
        return own.info("replication")["role"] == "master"


def keep_age(before):
    """Also after a program has emptied all databases."""
    with Server(OWN) as own:
        if own.info("replication")["role"] != "master":
            return before
        age = age_of(own)
        if not age.name:
            age = before if before.name else Age(secrets.token_hex(4), age.now, age.now)
        age.write(own)
        return age


def restart_with_settings():
    """Debian starts the server as soon as it is installed, and an admin's may have run before:
    without what relais needs.
    """
    try:
        with Server(("127.0.0.1", 6379)) as own:
            if own.setting("replica-announce-port") == str(PORTS[HERE]):
                return
    except OSError:
        return
    for unit in ("valkey-server.service", "redis-server.service"):
        if run("systemctl", "is-active", "--quiet", unit) == 0:
            run("systemctl", "restart", unit)


class alone:
    """The address agent and the watch never act at the same time."""

    def __enter__(self):
        os.makedirs(FOLDER, exist_ok=True)
        self.lock = open(f"{FOLDER}/lock", "w")
        fcntl.flock(self.lock, fcntl.LOCK_EX)

    def __exit__(self, *_):
        self.lock.close()


def state():
    with Server(OWN, 2) as own:
        replication, persistence = own.info("replication"), own.info("persistence")
        return {
            "role": "writes" if replication["role"] == "master" else "copy",
            "copied": replication.get("master_link_status") == "up",
            "keys": own.keys(),
            "disk": persistence["aof_last_write_status"] == "ok" and persistence["aof_last_bgrewrite_status"] == "ok",
        }


def kept(file, *command):
    """A second server reads a copy of them, which no program reaches."""
    name = "valkey" if shutil.which("valkey-server") else "redis"
    with tempfile.TemporaryDirectory() as folder:
        shutil.copy(file, f"{folder}/dump.rdb")
        options = [
            "--port", "0", "--unixsocket", f"{folder}/socket", "--dir", folder, "--save", "", "--appendonly", "no",
            "--logfile", f"{folder}/log",
        ]
        server = subprocess.Popen([f"{name}-server", *options])
        client = [f"{name}-cli", "-s", f"{folder}/socket"]
        try:
            wait_for(
                lambda: run(*client, "get", "relais") == 0
                and "LOADING" not in subprocess.run([*client, "ping"], capture_output=True, text=True).stdout,
                60,
            )
            return subprocess.run([*client, *command]).returncode
        finally:
            server.terminate()
            server.wait()


def main():
    global PASSWORD, HERE, PORTS, ADDRESS
    with open(SETTINGS) as file:
        settings = json.load(file)
    HERE, PORTS, ADDRESS = settings["own"], settings["ports"], settings["address"]
    PASSWORD = password()
    task, *words = sys.argv[1:] or [""]
    if task == "state":
        try:
            print(json.dumps(state()))
        except OSError as error:
            print(json.dumps({"role": "stopped", "why": str(error)}))
    elif task == "watch":
        watch()
    elif task == "kept" and words:
        sys.exit(kept(*words))
    elif task == "hand-over":
        hand_over(*words)
    elif task in ("leave", "left", "arrive"):
        # A service with another address moves without it.
        if os.environ.get("OCF_RESKEY_ip", ADDRESS) != ADDRESS:
            return
        # The address never waits longer. Less than the limits in src/subjects/address/address-resource.ts.
        signal.alarm(90)
        with alone():
            {"leave": leave, "left": left, "arrive": arrive}[task]()
    else:
        sys.exit("usage: valkey leave | left | arrive | watch | state | kept FILE [COMMAND...]")


if __name__ == "__main__":
    main()
