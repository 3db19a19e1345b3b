# Lists all that a database has, so that a restore can make again what failed at first, and say what is missing.
# relais sends it before restore-backup.py.

REPORT = {"databases": [], "schemas": [], "brokenKeys": [], "numbers": [], "missing": []}


def missing(what, why=None):
    REPORT["missing"].append({"what": what, **({"why": why} if why else {})})


def parts(server, database):
    """By kind, schema and name, as pg_dump has them: the owner, and the statements that make it.
    In the order in which they need each other.
    """
    done = subprocess.run(
        ["pg_dump", "--schema-only", f"--dbname={on(server, database)}"], capture_output=True, text=True
    )
    if done.returncode != 0:
        raise Refused(reason(done.stderr))
    found = {}
    pieces = re.split(r"^--\n-- Name: (.*); Type: (.*?); Schema: (.*?); Owner: (.*)\n--\n", done.stdout, flags=re.M)
    for part, kind, schema, owner, text in zip(*(pieces[at::5] for at in range(1, 6))):
        # Without the settings of the dump.
        lines = [line for line in text.splitlines() if line.strip() and not re.match(r"SET |\\|--", line)]
        _, before = found.get((kind, schema, part), ("", ""))
        found[kind, schema, part] = (owner.split("; Tablespace:")[0], before + "\n".join(lines) + "\n")
    return found


def report_missing(database, label, wanted, why):
    found = parts(WRITER, database)
    for key in sorted(wanted):
        kind, schema, part = key
        what = f"{label}: the {kind.lower()} {part}" + ("" if schema in ("-", "public") else f" in the schema {schema}")
        if key not in found:
            missing(what, why.get(key))
        elif found[key] != wanted[key] and is_same_release():
            missing(what, "it is there, but not as in the backup")


def is_same_release():
    """Others may write the same statement in another way."""
    return (
        len(
            {
                sql(server, "postgres", "SELECT current_setting('server_version_num')::int / 10000;")
                for server in (THERE, WRITER)
            }
        )
        == 1
    )


# ---- A second try. ----
# The statements of pg_dump name everything with its schema, but functions of people do not: an index, a view or a row
# that needs such a function is refused at first. So it is made again with the search path that programs have.
# Not with a superuser's rights: others may have put functions into that path.
def make_missing(database, wanted):
    """Returns why those are refused that are still missing."""
    why, before = {}, None
    while True:
        found = parts(WRITER, database)
        left = [key for key in wanted if key not in found]
        if not left or len(left) == before:
            return why
        before = len(left)
        for key in left:
            owner, text = wanted[key]
            why[key] = first_error(database, as_programs_do(owner) + text)


def load_missing_rows(database, found):
    """Of tables that have none yet."""
    wanted, arrived = counted(THERE, database, found), counted(WRITER, database, found)
    for path in (path for path, count in wanted.items() if count > 0 and arrived.get(path) == 0):
        owner = rows(
            THERE,
            database,
            f"SELECT pg_get_userbyid(relowner) AS owner FROM pg_class WHERE oid = {literal(path)}::regclass",
        )[0]["owner"]
        script = (
            'pg_dump --data-only --table="$1" --dbname="$2" '
            """| sed "0,/^SELECT pg_catalog.set_config('search_path'/{//d}" """
            r"""| { printf '%s\n' "$3"; cat; } """
            '| psql -XAtq -v ON_ERROR_STOP=1 -f - "$4" '
        )
        subprocess.run(
            ["bash", "-c", script, "load", path, on(THERE, database), as_programs_do(owner), on(WRITER, database)],
            capture_output=True,
        )


def as_programs_do(owner):
    is_ordinary = rows(WRITER, "postgres", f"SELECT FROM pg_roles WHERE NOT rolsuper AND rolname = {literal(owner)}")
    return (
        f"SET SESSION AUTHORIZATION {name(owner)};\n"
        if is_ordinary
        else "SELECT pg_catalog.set_config('search_path', '', false);\n"
    )


def first_error(database, text):
    try:
        sql(WRITER, database, text)
    except Refused as why:
        return str(why)
    return None
