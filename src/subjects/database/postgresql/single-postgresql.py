#!/usr/bin/python3
# PostgreSQL becomes a plain server of Debian's with all its data, without Patroni.
#   prepare   while visitors are served: notes the settings that were changed since Patroni took over
#   restart   while they wait: Debian's own unit runs the server, with Debian's own files
#   tidy      takes away what only the copies needed
#   stop      on a node that is not kept: its copy of the data stays, and nothing starts it
import glob, json, os, re, subprocess, sys

PATRONI = "/etc/patroni/config.yml"
NOTE = "/var/lib/relais/single-postgresql.json"
PATHS = "/etc/relais/database/patroni.env"
# Debian's files as they were before Patroni wrote its own.
FORMER = "/var/lib/relais/postgresql"


# ---- Programs and files ----
def output(*words, **wishes):
    return subprocess.run(words, capture_output=True, text=True, **wishes).stdout


def run(*words):
    done = subprocess.run(words, capture_output=True, text=True)
    if done.returncode != 0:
        sys.exit(f"{' '.join(words)}: {done.stdout}{done.stderr}")


def rewrite(path, change):
    """At once, since a server without rules lets nobody in. Owner and mode stay."""
    with open(path) as file:
        text = file.read()
        owner = os.fstat(file.fileno())
    # The folder is that of the database's user, who could have put a link there.
    if os.path.lexists(f"{path}.new"):
        os.remove(f"{path}.new")
    with open(f"{path}.new", "x") as file:
        file.write(change(text))
        os.fchown(file.fileno(), owner.st_uid, owner.st_gid)
        os.fchmod(file.fileno(), owner.st_mode)
        file.flush()
        os.fsync(file.fileno())
    os.replace(f"{path}.new", path)


def configuration():
    """Debian's folder of the server that Patroni ran."""
    with open(PATHS) as file:
        return re.search(r"^PATRONI_POSTGRESQL_CONFIG_DIR=(.+)$", file.read(), re.M)[1]


def changed_settings():
    """Returns the admin's settings by name, without those of relais."""
    shared = shared_settings()
    with open("/etc/relais/database/postgresql.json") as file:
        ours = json.load(file)["shared"]["postgresql"]["parameters"]
    return {
        name: str(value)
        for name, value in shared.get("postgresql", {}).get("parameters", {}).items()
        if name not in ours
    }


def shared_settings():
    """From the arbiter, or from Patroni's copy beside the data where that does not answer.
    No answer is not the same as no settings.
    """
    asked = subprocess.run(["patronictl", "-c", PATRONI, "show-config"], capture_output=True, text=True)
    if asked.returncode == 0 and asked.stdout.strip():
        import yaml

        return yaml.safe_load(asked.stdout)
    with open(PATHS) as file:
        data = re.search(r"^PATRONI_POSTGRESQL_DATA_DIR=(.+)$", file.read(), re.M)
    try:
        with open(f"{data[1]}/patroni.dynamic.json") as file:
            return json.load(file)
    except (OSError, ValueError, TypeError) as error:
        sys.exit(
            "Patroni's settings can't be read, neither from the arbiter "
            f"({asked.stderr.strip()[-300:]}) nor beside the data ({error}). Start the arbiter."
        )


# ---- The step prepare ----
def prepare():
    if not os.path.exists(PATRONI):
        return
    if not os.path.exists(NOTE):
        os.makedirs(os.path.dirname(NOTE), exist_ok=True)
        with open(f"{NOTE}.new", "w") as file:
            json.dump({"folder": configuration(), "settings": changed_settings()}, file)
            file.flush()
            os.fsync(file.fileno())
        os.replace(f"{NOTE}.new", NOTE)
    run("systemctl", "--quiet", "disable", "--now", sys.argv[2])
    sql(server()[2], "CHECKPOINT")


# ---- The step restart ----
def restart():
    if not os.path.exists(NOTE):
        return
    folder, unit, _ = server()
    if os.path.exists(PATRONI):
        end_patroni(folder)
        hand_to_debian(folder, "auto")
    run("systemctl", "daemon-reload")
    run("systemctl", "--quiet", "enable", "postgresql.service")
    run("systemctl", "start", unit)


def stop():
    if os.path.exists(PATRONI) and os.path.exists(PATHS):
        # It kills a Patroni that does not answer, also one that is about to end, and PostgreSQL would run on.
        run("systemctl", "--quiet", "disable", "--now", sys.argv[2])
        end_patroni(configuration())
        hand_to_debian(configuration(), "manual")


def end_patroni(folder):
    run("systemctl", "--quiet", "disable", "patroni.service")
    run("systemctl", "stop", "patroni.service")
    # Patroni ends PostgreSQL, unless it was killed itself. 2: it does not run.
    version, name = folder.rstrip("/").split("/")[-2:]
    done = subprocess.run(
        ["pg_ctlcluster", "--skip-systemctl-redirect", version, name, "stop", "-m", "fast"],
        capture_output=True,
        text=True,
    )
    if done.returncode not in (0, 2):
        sys.exit(f"PostgreSQL does not end: {done.stdout}{done.stderr}")


def hand_to_debian(folder, start):
    base = f"{folder}/postgresql.base.conf"
    if os.path.exists(base):
        os.replace(base, f"{folder}/postgresql.conf")
    for name in ("pg_hba.conf", "pg_ident.conf"):
        rewrite(
            f"{folder}/{name}",
            lambda text: with_comments(
                name,
                re.sub(
                    r"^(?:.* # relais|relais(?:-local)? .*"
                    r"|# (?:Do not edit this file manually|It will be overwritten by Patroni).*)\n",
                    "",
                    text,
                    flags=re.M,
                ),
            ),
        )
    for copy in glob.glob(f"{folder}/*.conf.backup"):
        os.remove(copy)
    rewrite(
        f"{folder}/start.conf",
        lambda _: re.sub(r"^(?:auto|manual|disabled)$", start, former("start.conf"), flags=re.M) or f"{start}\n",
    )
    os.remove(PATRONI)


def with_comments(name, text):
    """Patroni keeps only the rules. Where they are still the same, the file is what it was."""

    def rules(of):
        return [line.split() for line in of.splitlines() if line.strip() and not line.lstrip().startswith("#")]

    return former(name) if former(name) and rules(former(name)) == rules(text) else text


def former(name):
    try:
        with open(f"{FORMER}/{name}") as file:
            return file.read()
    except FileNotFoundError:
        return ""


# ---- The step tidy ----
def server():
    """Debian's folder of its files, its unit, and its port."""
    with open(NOTE) as file:
        folder = json.load(file)["folder"].rstrip("/")
    version, name = folder.split("/")[-2:]
    return (
        folder,
        f"postgresql@{version}-{name}.service",
        output("pg_conftool", "-s", version, name, "show", "port").strip() or "5432",
    )


def sql(port, text, database="postgres"):
    words = ("runuser", "-u", "postgres", "--", "env", f"PGDATABASE={database}", "psql", "-XAtq", "-p", port)
    return output(*words, input=text, cwd="/").strip()


def remove_trigger(port):
    """It made unlogged tables logged: see unlogged.py."""
    drop = """ALTER EXTENSION plpgsql DROP EVENT TRIGGER relais_logged;
ALTER EXTENSION plpgsql DROP FUNCTION relais_logged();
DROP FUNCTION relais_logged() CASCADE;"""
    sql(port, "ALTER DATABASE template0 ALLOW_CONNECTIONS true")
    for name in json.loads(sql(port, "SELECT json_agg(datname) FROM pg_database WHERE datallowconn") or "[]"):
        sql(port, drop, name)
    sql(port, "ALTER DATABASE template0 ALLOW_CONNECTIONS false")


def tidy():
    if not os.path.exists(NOTE):
        return
    folder, _, port = server()
    # A slot that nobody reads keeps every change until the disk is full.
    sql(
        port,
        "SELECT pg_drop_replication_slot(slot_name) "
        "FROM pg_replication_slots WHERE slot_type = 'physical' AND NOT active",
    )
    for role in ("relais_replication", "relais_rewind"):
        if sql(port, f"SELECT 1 FROM pg_roles WHERE rolname = '{role}'"):
            sql(port, f"DROP OWNED BY {role}")
            sql(port, f"DROP ROLE {role}")
    remove_trigger(port)
    # The nodes agreed there whose turn it was to make a backup.
    sql(port, "DROP TABLE IF EXISTS relais.backup_turn, relais.given_numbers; DROP SCHEMA IF EXISTS relais")
    with open(NOTE) as file:
        settings = json.load(file)["settings"]
    for setting, value in settings.items():
        quoted = value.replace("'", "''")
        if sql(port, f"SELECT current_setting('{setting}', true) IS DISTINCT FROM '{quoted}'") == "t":
            sql(port, f"ALTER SYSTEM SET {setting} = '{quoted}'")
    sql(port, "SELECT pg_reload_conf()")
    copies = glob.glob(f"/var/lib/postgresql/{'/'.join(folder.split('/')[-2:])}/patroni.dynamic.json*")
    for file in copies + glob.glob("/var/lib/postgresql/relais-generation*"):
        os.remove(file)
    os.remove(NOTE)


{"prepare": prepare, "restart": restart, "tidy": tidy, "stop": stop}[sys.argv[1]]()
