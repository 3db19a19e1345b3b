# ---- PostgreSQL as Debian has it, and how Patroni gets it. ----
def wait_until(is_done, limit, why, progress=lambda: ""):
    """As long as something moves, it has that many seconds again."""
    said, until = None, time.monotonic() + limit
    while not is_done():
        now = progress()
        if now != said:
            said, until = now, time.monotonic() + limit
            if now:
                print(now, flush=True)
        if time.monotonic() > until:
            give_up(why)
        time.sleep(0.5)


def run(*words, **wishes):
    """Ends with the program's own words where it fails."""
    done = subprocess.run(words, capture_output=True, text=True, **wishes)
    if done.returncode != 0:
        print(done.stdout + done.stderr, file=sys.stderr)
        sys.exit(1)
    return done.stdout


class Server:
    """A server as Debian has it: version, name, port, whether it runs, the folder of its data."""

    def __init__(self, version, name, port, status, _owner, folder, *_log):
        self.version, self.name, self.port, self.folder = version, name, port, folder
        self.is_running = status.startswith("online")
        self.unit = f"postgresql@{version}-{name}.service"
        self.configuration = f"/etc/postgresql/{version}/{name}"

    def system(self):
        """By which PostgreSQL knows copies of the same data; the first field of pg_control."""
        try:
            with open(f"{self.folder}/global/pg_control", "rb") as file:
                return struct.unpack("<Q", file.read(8))[0]
        except (OSError, struct.error):
            return 0

    def has_data(self):
        """Somebody's: what every new server has got numbers below 16384 (FirstNormalObjectId)."""
        databases = [*glob.glob(f"{self.folder}/base/*"), *glob.glob(f"{self.folder}/pg_tblspc/*/*/*")]
        return any(is_own(each) for each in databases) or any(
            is_own(file) for each in databases for file in glob.glob(f"{each}/[0-9]*")
        )

    def sql(self, text):
        return run(
            "runuser", "-u", "postgres", "--", "psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-p",
            self.port,
            "postgres",
            input=text,
            cwd="/",
        )


def is_own(path):
    number = re.match(r"\d+", os.path.basename(path))
    return number is not None and int(number.group()) >= 16384


def servers():
    return [Server(*line.split()) for line in output("pg_lsclusters", "--no-header").splitlines()]


def choose_server():
    """The one with data, the one that runs, or the newest; made where there is none."""
    if not servers():
        versions = sorted((int(each) for each in os.listdir("/usr/lib/postgresql") if each.isdigit()), reverse=True)
        run("pg_createcluster", "--start-conf=manual", str(versions[0]), "main")
    return max(servers(), key=lambda each: (each.has_data(), each.is_running, float(each.version)))


def write_as_owner(path, text):
    """In a folder of the database's user, who could put a link there. Root would write where that leads."""
    owner = os.stat(os.path.dirname(path))
    words = ["sh", "-c", 'cat >"$1.new" && sync "$1.new" && mv -f "$1.new" "$1" && sync "${1%/*}"', "sh", path]
    run(*words, input=text, user=owner.st_uid, group=owner.st_gid, extra_groups=[], cwd="/")


def hand_to_patroni(cluster, server):
    """Debian does not start it any more; Patroni finds it."""
    # Patroni keeps the admin's settings aside once. What is left of an earlier time would count more than those of now.
    conf, base = (f"{server.configuration}/{name}" for name in ("postgresql.conf", "postgresql.base.conf"))
    with open(conf) as file:
        if "overwritten by Patroni" not in file.read() and os.path.exists(base):
            os.remove(base)
    # pg_createcluster does not sync the settings that it writes.
    run("sync", "--file-system", conf)
    keep_former(os.path.dirname(conf))
    write_as_owner(f"{server.configuration}/start.conf", "# relais: Patroni starts this server.\nmanual\n")
    write_environment(cluster, server, json.loads(cluster.stored("config") or "{}"))
    # When the server that Debian's unit started ends, the unit would stop the one that Patroni has started since
    # (systemd.service(5), ExecStop=).
    os.makedirs(unit_folder(server), exist_ok=True)
    write_text(f"{unit_folder(server)}/relais.conf", "[Service]\nExecStop=\n")
    run("systemctl", "daemon-reload")


def write_environment(cluster, server, config):
    """Patroni's settings that relais knows only here."""
    write_text(
        ENVIRONMENT,
        f"PATRONI_POSTGRESQL_DATA_DIR={server.folder}\n"
        f"PATRONI_POSTGRESQL_CONFIG_DIR={server.configuration}\n"
        f"PATRONI_POSTGRESQL_BIN_DIR=/usr/lib/postgresql/{server.version}/bin\n"
        f"PATRONI_POSTGRESQL_LISTEN={listen(cluster, config)}\n",
    )


# Debian's files as they were before Patroni wrote its own.
FORMER = "/var/lib/relais/postgresql"


def keep_former(folder):
    """Patroni writes them without comments. relais leave restores them."""
    os.makedirs(FORMER, exist_ok=True)
    for name in ("pg_hba.conf", "pg_ident.conf", "start.conf"):
        with open(f"{folder}/{name}") as file:
            text = file.read()
        if not re.search("overwritten by Patroni|^# relais: Patroni", text, re.M):
            write_text(f"{FORMER}/{name}", text)


def unit_folder(server):
    return f"/run/systemd/system/{server.unit}.d"
