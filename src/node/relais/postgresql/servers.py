"""PostgreSQL's servers as Debian has them: pg_lsclusters(1)."""

import glob
import os
import re
import struct

from relais.postgresql.queries import PSQL
from relais.postgresql.settings import data_folder
from relais.postgresql.steps import as_postgres, read_output, run_or_exit


class Server:
    def __init__(self, version: str, name: str, port: str, status: str, _owner: str, folder: str, *_log: str) -> None:
        self.version, self.name, self.port, self.folder = version, name, port, folder
        self.is_running = status.startswith("online")
        self.unit = f"postgresql@{version}-{name}.service"
        self.configuration = f"/etc/postgresql/{version}/{name}"

    def system(self) -> int:
        """By which PostgreSQL knows copies of the same data; the first field of pg_control."""
        try:
            with open(f"{self.folder}/global/pg_control", "rb") as file:
                return int(struct.unpack("<Q", file.read(8))[0])
        except (OSError, struct.error):
            return 0

    def has_data(self) -> bool:
        """Somebody's: what every new server has got numbers below 16384 (FirstNormalObjectId)."""
        databases = [*glob.glob(f"{self.folder}/base/*"), *glob.glob(f"{self.folder}/pg_tblspc/*/*/*")]
        return any(is_own(each) for each in databases) or any(
            is_own(file) for each in databases for file in glob.glob(f"{each}/[0-9]*")
        )

    def sql(self, text: str) -> str:
        return run_or_exit(*as_postgres(*PSQL, "-p", self.port, "postgres"), stdin=text)


def is_own(path: str) -> bool:
    number = re.match(r"\d+", os.path.basename(path))
    return number is not None and int(number.group()) >= 16384


def servers() -> list[Server]:
    return [Server(*line.split()) for line in read_output("pg_lsclusters", "--no-header").splitlines()]


def own_server() -> Server:
    """Returns the server of Debian whose data Patroni uses."""
    return next(each for each in servers() if os.path.realpath(each.folder) == os.path.realpath(data_folder()))


def find_server(version: str, name: str) -> Server | None:
    return next((each for each in servers() if (each.version, each.name) == (version, name)), None)


def require_server(version: str, name: str) -> Server:
    found = find_server(version, name)
    if found is None:
        raise LookupError(f"pg_lsclusters does not list the server {version}/{name}")
    return found


def choose_server() -> Server:
    """The one with data, the one that runs, or the newest; made where there is none."""
    if not servers():
        versions = sorted((int(each) for each in os.listdir("/usr/lib/postgresql") if each.isdigit()), reverse=True)
        run_or_exit("pg_createcluster", "--start-conf=manual", str(versions[0]), "main")
    return max(servers(), key=lambda each: (each.has_data(), each.is_running, float(each.version)))
