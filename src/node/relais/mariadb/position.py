"""How far the data of this node go. `relais recover` sends this module along."""

import sys
import time

from relais.mariadb.data_folder import GROUP, find_data_folder, find_saved, history_of, is_half_copied
from relais.mariadb.machine import find, first_line, now
from relais.mariadb.server import Server, Status, format_json
from relais.mariadb.unit import read_property
from relais.system.output import log, report


def main() -> None:
    server, until = Server(), now() + 60
    # A server that finds no group ends, and has a position again with its next start.
    while now() < until:
        if position := find_position(server.look()):
            history, write = position.split(":")
            report(format_json({"history": history, "write": int(write)}))
            return
        time.sleep(1)
    log("MariaDB does not run, or has no data of the group: journalctl -u mariadb -n 30")
    sys.exit(1)


def find_position(status: Status) -> str | None:
    """Returns HISTORY:WRITE. A server that answers may have written for days since its start.

    Before that, it has what galera_recovery found in the tables.
    """
    data = find_data_folder()
    if data is None:
        return None
    # Half a copy of another node's data: that one has more.
    if is_half_copied(data):
        return f"{history}:0" if (history := history_of(data)) else None
    if status.position > 0 and (group := find_saved(data, rf"^uuid:\s*({GROUP})")):
        return f"{group}:{status.position}"
    pid = read_property("MainPID")
    if pid in ("", "0"):
        return None
    return find(r"wsrep_start_position=([\da-f-]{36}:\d+)", first_line(f"/proc/{pid}/cmdline") or "")
