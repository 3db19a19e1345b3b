"""Does for the database of a stack what the image of PostgreSQL does at its first start."""

import os
import pwd
import time
from typing import NamedTuple

from relais.compose.servers.accounts import psql_as_postgres
from relais.contracts.stack_definition import DatabaseSetUp
from relais.system.files import write_file
from relais.system.process import Options, attempt

# The comment of the account while its database is made. No container starts before it is gone.
UNFINISHED = "relais: its database is not complete"


class NotNow(Exception):
    """The server does not accept writes here."""


class Wrong(Exception):
    """Something in compose.yaml or a script. Another try helps only after a change."""


class Database(NamedTuple):
    name: str
    user: str
    password: str
    set_up: DatabaseSetUp

    def prepare(self) -> None:
        """Visitors wait for this in each move, so the usual case asks only once."""
        is_marked = f"rolname = {text(self.user)} AND shobj_description(oid, 'pg_authid') = {text(UNFINISHED)}"
        is_standby, is_unfinished, is_there = ask(
            f"SELECT pg_is_in_recovery(), EXISTS (SELECT FROM pg_roles WHERE {is_marked}),"
            f" EXISTS (SELECT FROM pg_database WHERE datname = {text(self.name)})"
        ).split("|")
        if is_standby != "f":
            raise NotNow("PostgreSQL accepts no writes here")
        if is_unfinished == "t":
            self.set_aside()
            self.create()
        elif is_there == "t":
            self.create_extensions()
        else:
            self.create()

    def exists(self) -> bool:
        return ask(f"SELECT 1 FROM pg_database WHERE datname = {text(self.name)}") == "1"

    def set_aside(self) -> None:
        """A power cut has ended the scripts. Somebody may have worked on the database since, so it is kept."""
        if self.exists():
            kept = f"{self.name[:36]}_unfinished_{time.strftime('%Y%m%d_%H%M%S')}"
            ask(f"ALTER DATABASE {name(self.name)} RENAME TO {name(kept)}")
        self.end_creation()

    def create(self) -> None:
        role, database = name(self.user), name(self.name)
        if not ask(f"SELECT 1 FROM pg_roles WHERE rolname = {text(self.user)}"):
            ask(f"CREATE ROLE {role} LOGIN CREATEDB")
        if self.password:
            ask(f"ALTER ROLE {role} PASSWORD {text(self.password)}")
        ask(f"COMMENT ON ROLE {role} IS {text(UNFINISHED)}")
        options = "".join(f" {option} {text(value)}" for option, value in self.set_up["options"].items())
        try:
            ask(f"CREATE DATABASE {database} OWNER {role} TEMPLATE template0{options}")
        except Wrong:
            # With that comment, a database that is made in another way would be set aside later.
            self.end_creation()
            raise
        try:
            if zone := self.set_up.get("timeZone"):
                ask(f"ALTER DATABASE {database} SET timezone = {text(zone)}")
            self.create_extensions()
            self.run_scripts()
        except Wrong:
            # It was made a moment ago. The next try begins as this one did.
            ask(f"DROP DATABASE {database} WITH (FORCE)")
            self.end_creation()
            raise
        self.end_creation()

    def end_creation(self) -> None:
        role = name(self.user)
        ask(f"{'' if self.user == 'postgres' else f'ALTER ROLE {role} NOSUPERUSER;'} COMMENT ON ROLE {role} IS NULL")

    def create_extensions(self) -> None:
        for each in self.set_up["extensions"]:
            ask(f"CREATE EXTENSION IF NOT EXISTS {name(each)} CASCADE", self.name)

    def run_scripts(self) -> None:
        """As in the image, the account is a superuser for them. They run as nobody, and log in with its password."""
        if not self.set_up["scripts"]:
            return
        import tempfile

        ask(f"ALTER ROLE {name(self.user)} SUPERUSER")
        login = {"PGHOST": "127.0.0.1", "PGPORT": "5432", "PGPASSWORD": self.password}
        login |= {"PGUSER": self.user, "PGDATABASE": self.name}
        login |= {"POSTGRES_USER": self.user, "POSTGRES_DB": self.name, "POSTGRES_PASSWORD": self.password}
        nobody = pwd.getpwnam("nobody")
        with tempfile.TemporaryDirectory() as folder:
            for script in self.set_up["scripts"]:
                write_file(f"{folder}/{script['name']}", script["text"], mode=0o644, is_durable=False)
            os.chown(folder, nobody.pw_uid, nobody.pw_gid)
            variables = {**self.set_up["environment"], **login, "PATH": "/usr/bin:/bin", "HOME": folder}
            options = Options(user=nobody.pw_uid, group=nobody.pw_gid, env=variables, cwd=folder)
            for each in (script["name"] for script in self.set_up["scripts"]):
                program = ("bash", "-e") if each.endswith(".sh") else (*PSQL, "-f")
                done = attempt(*program, f"./{each}", options=options)
                if done.code != 0:
                    raise Wrong(f"{each} has failed: {done.error[-500:]}")


PSQL = ("psql", "-XAtq", "-v", "ON_ERROR_STOP=1")


def ask(statements: str, database: str = "postgres") -> str:
    """They stay out of the server's log, because one has the password."""
    quiet = "SET log_min_error_statement = panic; SET log_statement = none;"
    done = attempt(*psql_as_postgres(), "-d", database, stdin=f"{quiet}\n{statements};\n")
    if done.code != 0:
        # psql(1): 2 is for a connection that failed or was lost.
        raise (NotNow if done.code == 2 else Wrong)(done.error)
    return done.text.strip()


def name(word: str) -> str:
    return '"' + word.replace('"', '""') + '"'


def text(value: str) -> str:
    return "E'" + value.replace("\\", "\\\\").replace("'", "''") + "'"
