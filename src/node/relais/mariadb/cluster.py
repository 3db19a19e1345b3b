"""The nodes, their addresses, and the node attributes by which they report their state to each other."""

import re
from contextlib import suppress

from relais.contracts.mariadb import Settings
from relais.mariadb.machine import call, clock, modified_at, output_of
from relais.system.files import read_json
from relais.system.paths import address_leaving
from relais.system.process import DEVNULL

SETTINGS = "/etc/relais/database/mariadb.json"

# Values of the attribute database-ready besides 1.
# `leaving` asks Pacemaker for a planned move, while MariaDB still accepts writes.
AWAY = ("0", "leaving")

last_settings = Settings(node="", nodes=[], addresses=[])


def read_settings() -> Settings:
    """An apply may change them at any time. A rollback may remove them before the watcher ends: then the last hold."""
    global last_settings  # noqa: PLW0603
    with suppress(OSError, ValueError):
        last_settings = read_json(SETTINGS, last_settings)
    return last_settings


def own_name() -> str:
    return read_settings()["node"]


def ready_attribute() -> str:
    return f"database{read_settings().get('suffix', '')}-ready"


def set_attribute(name: str, value: str) -> bool:
    return call("attrd_updater", "--name", name, "--update", value, "--delay", "0", output=DEVNULL)


def read_attribute(name: str) -> dict[str, str]:
    """Returns the value of each node. Unlike system.pacemaker, it has empty ones, and none without an answer."""
    output = output_of("attrd_updater", "--name", name, "--query", "--all")
    return dict(re.findall(r'host="([^"]+)".* value="([^"]*)"', output))


def read_others(name: str) -> dict[str, str]:
    own = own_name()
    return {node: value for node, value in read_attribute(name).items() if node != own}


def ready_elsewhere() -> list[str]:
    """Returns the names of the other nodes that take writes."""
    return sorted(node for node, value in read_others(ready_attribute()).items() if value == "1")


def has_visitors() -> bool:
    """Whether this node has the address of a service, if only for its open connections."""
    from relais.system.addresses import find_present

    try:
        return bool(find_present(read_settings()["addresses"]))
    except OSError:
        return False


def is_address_leaving() -> bool:
    """The address agent makes these marks during a live move."""
    from glob import glob

    return any(clock() - modified_at(mark) < 300 for mark in glob(address_leaving("*")))
