"""The files that say which cluster this node belongs to, and where its server is."""

import re
from typing import Any, cast

from relais.contracts.postgresql import Settings
from relais.system.files import read_json
from relais.system.paths import PROGRAMS

SETTINGS = "/etc/relais/database/postgresql.json"
SERVICE_FILE = "/etc/relais/database/pg_service.conf"
PATRONI_FILE = "/etc/patroni/config.yml"
# Written on the node: see adopt.py.
ENVIRONMENT = "/etc/relais/database/patroni.env"
# Debian's files as they were before Patroni wrote its own.
FORMER = "/var/lib/relais/postgresql"

# An answer of Patroni or etcd, or Patroni's settings.
Json = dict[str, Any]


def read_object(path: str) -> Json:
    """Returns an empty one for a file that is missing, damaged or unreadable."""
    try:
        found: Json = read_json(path, {})
    except (OSError, ValueError):
        return {}
    return found


def read_settings() -> Settings:
    return cast(Settings, read_object(SETTINGS))


# Next to MariaDB, the names of this engine may end with "-postgresql".
NAME = "database" + read_settings().get("suffix", "")
PROGRAM, READY, WATCH_UNIT = f"{PROGRAMS}/{NAME}", f"{NAME}-ready", f"relais-{NAME}.service"


def server_setting(name: str) -> str:
    """DATA_DIR, CONFIG_DIR, BIN_DIR or LISTEN. Raises OSError where it was not written yet."""
    with open(ENVIRONMENT) as file:
        found = re.search(rf"^PATRONI_POSTGRESQL_{name}=(.+)$", file.read(), re.M)
    if found is None:
        raise OSError(f"{ENVIRONMENT} has no {name}")
    return found[1]


def data_folder() -> str:
    return server_setting("DATA_DIR")


def own_version() -> str:
    return server_setting("BIN_DIR").split("/")[-2]
