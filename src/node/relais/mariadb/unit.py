"""MariaDB's systemd unit, its journal, and its settings."""

from relais.mariadb.machine import (
    call,
    clock,
    find,
    first_line,
    modified_at,
    note,
    output_of,
    read,
)
from relais.mariadb.places import CONFIGURATION, LEAVING, STARTED
from relais.system.files import read_link

UNIT = "mariadb.service"
PRINT_OPTIONS = ("my_print_defaults", "--mysqld", "galera")


def read_property(name: str) -> str:
    return output_of("systemctl", "show", f"--property={name}", "--value", UNIT).removesuffix("\n")


def this_start() -> str:
    """Names the present start of MariaDB. It is empty while there is none."""
    return read_link("/run/systemd/units/invocation:mariadb.service")


def is_started_as_member() -> bool:
    """Whether the server that runs now was started with relais's configuration."""
    return (first_line(STARTED) or "").split()[-1:] == [this_start() or "none"]


def is_leaving() -> bool:
    return clock() - modified_at(LEAVING) < 90


def systemctl(*words: str) -> bool:
    return call("systemctl", *words, UNIT)


def send_kill() -> bool:
    return systemctl("kill", "--signal=KILL")


def kill_server(why: str) -> bool:
    """Ends a server that can't be stopped; systemd starts it again.

    One that stops in order is left alone: it writes its pages for as long as it needs.
    """
    if is_leaving() or read_property("ActiveState") == "deactivating":
        return False
    note(why)
    return send_kill()


def read_journal(since: str) -> str:
    return output_of("journalctl", "--quiet", f"--unit={UNIT}", "--output=cat", f"--since={since}")


def read_journal_of_this_start(*options: str) -> str:
    start = this_start()
    return start and output_of("journalctl", "--quiet", "--output=cat", *options, f"_SYSTEMD_INVOCATION_ID={start}")


def read_options() -> str:
    """Returns a line for each that the server would get: --name=value"""
    return output_of(*PRINT_OPTIONS)


def until_noticed_s() -> int:
    """After this time, the others have a group without a member that died."""
    return 2 * int(find(r"evs\.suspect_timeout=PT(\d+)S", read(CONFIGURATION)) or 5)
