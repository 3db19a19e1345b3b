"""Lists all that a database has, so that a restore can make again what failed at first, and say what is missing."""

import re
from collections.abc import Mapping, Sequence

from relais.contracts.database_restore import Restored
from relais.postgresql.restore.sql import (
    THERE,
    Refused,
    counted,
    literal,
    name,
    on,
    reason,
    rows,
    run_client,
    sql,
    writer,
)
from relais.system.process import DEVNULL, PIPE, attempt, start

# Kind, schema and name, as pg_dump has them.
Key = tuple[str, str, str]
# The owner of each, and the statements that make it.
Parts = dict[Key, tuple[str, str]]

REPORT: Restored = {"databases": [], "schemas": [], "brokenKeys": [], "numbers": [], "missing": []}


def missing(what: str, why: str | None = None) -> None:
    REPORT["missing"].append({"what": what, "why": why} if why else {"what": what})


def copy(what: list[str], database: str, into: str) -> str | None:
    """Returns the first error. It goes on after one: what is missing is found afterwards."""
    with start("pg_dump", *what, f"--dbname={on(THERE, database)}", stdout=PIPE, stderr=PIPE) as dump:
        assert dump.stdout and dump.stderr
        load = start("psql", "-XAtq", "-f", "-", on(writer(), into), stdin=dump.stdout, stdout=DEVNULL, stderr=PIPE)
        load_errors = load.communicate()[1].decode(errors="replace")
        dump.stdout.close()
        dump_errors = dump.stderr.read().decode(errors="replace")
    if dump.returncode != 0:
        raise Refused(f"{reason(dump_errors).rstrip('.')}. Nothing was replaced.")
    return reason(load_errors).rstrip(".") + "." if load_errors.strip() else None


def compare(database: str, loaded: str, paths: Sequence[str], label: str | None = None) -> None:
    """With a label, what is missing is reported with that name of the database, and does not end the restore."""
    wanted, arrived = counted(THERE, database, paths), counted(writer(), loaded, paths)
    for path, count in wanted.items():
        if arrived.get(path) != count:
            error = f"{path} has {count} rows in the backup, and {arrived.get(path, 0)} arrived"
            if label is None:
                raise Refused(f"{error}. Nothing was replaced.")
            missing(f"{label}: rows of {path}", error)


def parts(server: str, database: str) -> Parts:
    """In the order in which they need each other."""
    dump = run_client("pg_dump", "--schema-only", f"--dbname={on(server, database)}")
    found: Parts = {}
    pieces = re.split(r"^--\n-- Name: (.*); Type: (.*?); Schema: (.*?); Owner: (.*)\n--\n", dump, flags=re.M)
    for part, kind, schema, owner, text in zip(*(pieces[at::5] for at in range(1, 6)), strict=True):
        # Without the settings of the dump.
        lines = [line for line in text.splitlines() if line.strip() and not re.match(r"SET |\\|--", line)]
        _, before = found.get((kind, schema, part), ("", ""))
        found[kind, schema, part] = (owner.split("; Tablespace:")[0], before + "\n".join(lines) + "\n")
    return found


def report_missing(database: str, label: str, wanted: Parts, why: Mapping[Key, str | None]) -> None:
    found = parts(writer(), database)
    for key in sorted(wanted):
        kind, schema, part = key
        what = f"{label}: the {kind.lower()} {part}" + ("" if schema in ("-", "public") else f" in the schema {schema}")
        if key not in found:
            missing(what, why.get(key))
        elif found[key] != wanted[key] and is_same_release():
            missing(what, "it is there, but not as in the backup")


def is_same_release() -> bool:
    """Others may write the same statement in another way."""
    return (
        len(
            {
                sql(server, "postgres", "SELECT current_setting('server_version_num')::int / 10000;")
                for server in (THERE, writer())
            }
        )
        == 1
    )


# ---- A second try ----
# The statements of pg_dump name everything with its schema, but functions of people do not: an index, a view or a row
# that needs such a function is refused at first. So it is made again with the search path that programs have.
# Not with a superuser's rights: others may have put functions into that path.
def make_missing(database: str, wanted: Parts) -> dict[Key, str | None]:
    """Returns why those are refused that are still missing."""
    why: dict[Key, str | None] = {}
    before = None
    while True:
        found = parts(writer(), database)
        left = [key for key in wanted if key not in found]
        if not left or len(left) == before:
            return why
        before = len(left)
        for key in left:
            owner, text = wanted[key]
            why[key] = first_error(database, as_programs_do(owner) + text)


def load_missing_rows(database: str, paths: Sequence[str]) -> None:
    """Of tables that have none yet."""
    wanted, arrived = counted(THERE, database, paths), counted(writer(), database, paths)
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
        attempt("bash", "-c", script, "load", path, on(THERE, database), as_programs_do(owner), on(writer(), database))


def as_programs_do(owner: str) -> str:
    is_ordinary = rows(writer(), "postgres", f"SELECT FROM pg_roles WHERE NOT rolsuper AND rolname = {literal(owner)}")
    return (
        f"SET SESSION AUTHORIZATION {name(owner)};\n"
        if is_ordinary
        else "SELECT pg_catalog.set_config('search_path', '', false);\n"
    )


def first_error(database: str, text: str) -> str | None:
    try:
        sql(writer(), database, text)
    except Refused as why:
        return str(why)
    return None
