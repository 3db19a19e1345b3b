# Asks the PostgreSQL that is in use, and the second one that has the backup.
# relais sends it before restore-backup.py, which uses it.
import fcntl, glob, json, os, re, shutil, subprocess, sys, time

TRIAL = "/var/lib/relais-trial"
STAGE = "relais_restored"

HERE = "host=/run/postgresql user=postgres"
THERE = f"host={TRIAL} user=postgres"
# Found out in `find_writer`.
WRITER = ""
os.environ["PGSERVICEFILE"] = "/etc/relais/database/pg_service.conf"
os.environ["PGOPTIONS"] = "-c client_min_messages=error"


# ---- Running SQL ----
class Refused(Exception):
    pass


def on(server, database):
    return f"{server} dbname='" + re.sub(r"(['\\])", r"\\\1", database) + "'"


def name(text):
    return '"' + text.replace('"', '""') + '"'


def literal(text):
    return "'" + text.replace("'", "''") + "'"


PSQL = ["psql", "-XAtq", "-v", "ON_ERROR_STOP=1"]


def sql(server, database, text):
    done = subprocess.run([*PSQL, "-f", "-", on(server, database)], input=text, capture_output=True, text=True)
    if done.returncode != 0:
        raise Refused(reason(done.stderr))
    return done.stdout


def reason(said):
    lines = [re.sub(r"^(psql|pg_\w+):\S* (error: )?", "", line) for line in said.splitlines() if line.strip()]
    said = next(
        (line for line in lines if re.match(r"(ERROR|FATAL)", line)),
        lines[-1] if lines else "The database does not answer.",
    )
    return re.sub(r"^(ERROR|FATAL): +", "", said)


def find_writer():
    """One address from now on: the other node may not have a new database yet.
    Nodes know each other by certificates, see pg_service.conf there.
    """
    global WRITER
    address = sql("service=relais", "postgres", "SELECT host(inet_server_addr());").strip()
    # A single server is reached by its socket, which has no address.
    WRITER = f"service=relais host={address}" if address else HERE


def rows(server, database, query):
    return json.loads(sql(server, database, f"SELECT coalesce(json_agg(found), '[]') FROM ({query}) AS found;"))


# ---- Databases and tables ----
def databases(server):
    """All but the server's own templates, and what a restore left when it was cut off."""
    return [
        each["datname"]
        for each in rows(
            server,
            "postgres",
            f"SELECT datname FROM pg_database WHERE datname NOT IN ('template0', 'template1', '{STAGE}') ORDER BY 1",
        )
    ]


# Schemas with tables that a restore set aside: they come back only by their own name.
KEPT = r"^before_\d{8}_\d{6}$"


def tables(server, database, kinds="r"):
    """Those of somebody: path is what SQL has, and label what people write."""
    return rows(
        server,
        database,
        f"""SELECT nspname AS schema, relname AS name, format('%I.%I', nspname, relname) AS path,
          CASE nspname WHEN 'public' THEN relname::text ELSE nspname || '.' || relname END AS label
        FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
        WHERE relkind = ANY ('{{{kinds}}}') AND relpersistence <> 't'
          AND nspname !~ '^(pg_|information_schema$)' AND nspname <> 'relais'
          AND NOT EXISTS
            (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = pg_class.oid AND deptype = 'e')
        ORDER BY 1, 2""",
    )


def counted(server, database, found):
    """Rows by path; without those that are not there."""
    if not found:
        return {}
    paths = ", ".join(literal(table["path"]) for table in found)
    there = {
        each["path"]
        for each in rows(
            server,
            database,
            f"SELECT path FROM unnest(ARRAY[{paths}]::text[]) AS path WHERE to_regclass(path) IS NOT NULL",
        )
    }
    each = [
        f"SELECT {literal(table['path'])} AS path, count(*) AS rows FROM {table['path']}"
        for table in found
        if table["path"] in there
    ]
    return {table["path"]: table["rows"] for table in rows(server, database, " UNION ALL ".join(each))} if each else {}
