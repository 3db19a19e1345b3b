"""Copies the database of a stack from one server to another, as SQL, and compares the two.

One server is that of the node, the other a container of Docker. Their versions may differ in both directions.
"""

import contextlib
import os
import re
import tempfile
from abc import ABC, abstractmethod
from collections.abc import Iterator
from dataclasses import dataclass, replace

from relais.compose.servers.postgresql import PSQL, name, text
from relais.system.process import DEVNULL, PIPE, Failed, Options, run, start


@dataclass
class Server(ABC):
    user: str
    password: str
    database: str
    host: str
    port: int
    # Its id in Docker. Empty for the server of the node.
    container: str = ""

    @abstractmethod
    def client(self) -> list[str]: ...

    @abstractmethod
    def dump(self) -> list[str]: ...

    @abstractmethod
    def count_statements(self) -> str:
        """Each prints the name of a table, and the number of its rows."""

    @abstractmethod
    def loading(self, source: "Server") -> contextlib.AbstractContextManager[str]:
        """Empties the database, and gives the statements that come before the dump."""

    @abstractmethod
    def adapt(self, lines: Iterator[bytes]) -> Iterator[bytes]:
        """Leaves out what holds only for the server that has made the dump."""

    def options(self) -> Options:
        login = {"PGPASSWORD": self.password, "PGCONNECT_TIMEOUT": "5", "MYSQL_PWD": self.password}
        return Options(env={**os.environ, **login})

    def ask(self, statements: str) -> str:
        return run(*self.client(), stdin=statements, options=self.options()).strip()

    def counts(self) -> dict[str, int]:
        lines = (line.rpartition(" ") for line in self.ask(self.count_statements()).splitlines())
        return {table: int(count) for table, _, count in lines}


OWN_SCHEMAS = "nspname !~ '^pg_' AND nspname <> 'information_schema'"


class Postgresql(Server):
    def client(self) -> list[str]:
        if self.container:
            return [*PSQL, "-w", "-h", self.host, "-p", str(self.port), "-U", self.user, self.database]
        return ["runuser", "-u", "postgres", "--", *PSQL, self.database]

    def dump(self) -> list[str]:
        """pg_dump refuses a server that is newer than itself."""
        if self.container:
            login = ("-w", "-p", str(self.port), "-U", self.user)
            return ["docker", "exec", "--env=PGPASSWORD", self.container, "pg_dump", *login, self.database]
        return ["runuser", "-u", "postgres", "--", "pg_dump", self.database]

    def count_statements(self) -> str:
        """The tables of an extension differ with its version."""
        return f"""SELECT format('SELECT %L || count(*) FROM ONLY %I.%I', nspname || '.' || relname || ' ',
          nspname, relname) FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
          WHERE relkind = 'r' AND {OWN_SCHEMAS}
          AND NOT EXISTS (SELECT FROM pg_depend WHERE objid = pg_class.oid AND deptype = 'e') \\gexec\n"""

    def other_databases(self) -> list[str]:
        """Returns those that have tables."""
        names = self.ask(f"SELECT datname FROM pg_database WHERE datallowconn AND datname <> {text(self.database)}")
        others = (replace(self, database=each) for each in names.splitlines())
        return [each.database for each in others if each.counts()]

    @contextlib.contextmanager
    def loading(self, source: Server) -> Iterator[str]:
        """In the image, the account is a superuser. Only as one can it create its extensions, and own them."""
        role, is_raised = name(self.user), not self.container and self.user != "postgres"
        try:
            self.ask(f"""{f"ALTER ROLE {role} SUPERUSER;" * is_raised} SET client_min_messages = warning;
              SELECT format('DROP SCHEMA %I CASCADE', nspname) FROM pg_namespace WHERE {OWN_SCHEMAS} \\gexec
              SELECT count(lo_unlink(oid)) FROM pg_largeobject_metadata;
              CREATE SCHEMA public AUTHORIZATION {role}; GRANT USAGE ON SCHEMA public TO PUBLIC;""")
            yield f"SET ROLE {role};\n"
            self.ask("ANALYZE")
        finally:
            if is_raised:
                self.ask(f"ALTER ROLE {role} NOSUPERUSER")

    def adapt(self, lines: Iterator[bytes]) -> Iterator[bytes]:
        """Servers before 17 refuse that setting, which is among the first lines."""
        for at, line in enumerate(lines):
            if at > 30 or not line.startswith(b"SET transaction_timeout"):
                yield line


DEFINER = re.compile(rb"DEFINER=`(?:[^`]|``)*`@`(?:[^`]|``)*`")


class Mariadb(Server):
    def login(self) -> list[str]:
        """Both servers are on this machine, and a container has no certificate that anybody has signed."""
        where = [f"--host={self.host}", f"--port={self.port}", "--skip-ssl-verify-server-cert"]
        return ["--no-defaults", *where, f"--user={self.user}", "--max-allowed-packet=1G"]

    def client(self) -> list[str]:
        return ["mariadb", *self.login(), "--default-character-set=utf8mb4", "--binary-mode", "-NB", self.database]

    def dump(self) -> list[str]:
        what = ["--single-transaction", "--routines", "--events", "--hex-blob", "--no-tablespaces", "--skip-add-locks"]
        return ["mariadb-dump", *self.login(), "--default-character-set=utf8mb4", *what, self.database]

    def count_statements(self) -> str:
        tables = self.ask("""SELECT HEX(TABLE_NAME) FROM information_schema.TABLES
          WHERE TABLE_SCHEMA = DATABASE() AND TABLE_TYPE IN ('BASE TABLE', 'SYSTEM VERSIONED')""")
        return "".join(
            f"SELECT CONCAT(_utf8mb4 X'{each}', ' ', COUNT(*)) FROM {quoted(bytes.fromhex(each).decode())};\n"
            for each in tables.split()
        )

    @contextlib.contextmanager
    def loading(self, source: Server) -> Iterator[str]:
        database, collation = quoted(self.database), source.ask("SELECT @@collation_database")
        self.ask(f"DROP DATABASE {database}; CREATE DATABASE {database};")
        # Each table names its own collation. This one is for later tables, and another version may lack it.
        with contextlib.suppress(Failed):
            self.ask(f"ALTER DATABASE {database} COLLATE {quoted(collation)}")
        yield ""

    def adapt(self, lines: Iterator[bytes]) -> Iterator[bytes]:
        """The account has another host on each server. Views and triggers then belong to the one that loads them."""
        for line in lines:
            yield DEFINER.sub(b"", line, 1) if line.startswith((b"/*!50", b"CREATE DEFINER=")) else line


def quoted(word: str) -> str:
    return "`" + word.replace("`", "``") + "`"


ENGINES: dict[str, type[Postgresql] | type[Mariadb]] = {"postgresql": Postgresql, "mariadb": Mariadb}


def copy_tables(source: Server, target: Server) -> None:
    """Replaces all that the database of `target` has."""
    with target.loading(source) as head, tempfile.TemporaryFile() as errors:
        with (
            start(*source.dump(), stdout=PIPE, stderr=errors, options=source.options()) as dump,
            start(*target.client(), stdin=PIPE, stdout=DEVNULL, stderr=errors, options=target.options()) as load,
        ):
            if dump.stdout is None or load.stdin is None:
                raise Failed("no pipe")
            with contextlib.suppress(BrokenPipeError), load.stdin:
                load.stdin.write(head.encode())
                load.stdin.writelines(target.adapt(dump.stdout))
        if dump.returncode != 0 or load.returncode != 0:
            errors.seek(0)
            why = errors.read(1000).decode(errors="replace")
            raise Failed(f"The database {source.database} can't be copied: {why}")


def compare_tables(source: Server, target: Server) -> int:
    """Returns the number of all rows."""
    wanted, found = source.counts(), target.counts()
    for table, count in wanted.items():
        if found.get(table) != count:
            raise Failed(f"{table} has {count} rows, and its copy {found.get(table, 'none')}. Something still writes")
    return sum(wanted.values())
