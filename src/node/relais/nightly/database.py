"""Asks the database. The program "backup-database" knows its server."""

import json
import re
from typing import NamedTuple

from relais.nightly.programs import call
from relais.nightly.settings import SUFFIX, read_settings
from relais.system.paths import PROGRAMS
from relais.system.process import Failed

ENGINE = f"{PROGRAMS}/backup-database{SUFFIX}"


class Database(NamedTuple):
    """The one on this node."""

    state: str
    is_serving: bool = False

    @property
    def has_all_data(self) -> bool:
        """Whether visitors' entries go to this node or to another one."""
        return self.state in ("ready", "standby")


def read_database() -> Database:
    if read_settings()["isSingle"]:
        return Database("stopped" if sql("SELECT 1") is None else "ready")
    try:
        answer = json.loads(call(f"{PROGRAMS}/database{SUFFIX}", "state")[1])
    except ValueError:
        answer = {}
    return Database(answer.get("state", "absent"), bool(answer.get("serving")))


def sql(text: str, limit_s: int = 30) -> str | None:
    """Returns None if it fails. timeout(1) also ends the client that the program has started."""
    is_done, output = call("timeout", "-s", "KILL", str(limit_s), ENGINE, "sql", text)
    return output if is_done else None


def measure_data() -> int:
    found = re.match(r"[0-9]+", call(ENGINE, "size")[1])
    if found is None:
        raise Failed("The database does not answer.")
    return int(found[0])
