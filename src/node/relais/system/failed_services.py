"""On a plain server, the database is there before the services that are ordered after it. Here it may take minutes.

Many end without one, and systemd gives them up after five starts. Others write at their start, which a standby refuses.
"""

import re
import threading
import time
from contextlib import suppress

from relais.system.output import log
from relais.system.process import attempt, run

OF_CLUSTER = re.compile(r"(relais.*|compose-.*|corosync.*|pacemaker|sbd|mariadb|patroni|postgresql.*)\.service")
# One may just be making its last start.
AGAIN_S = 10


def start_failed_services() -> None:
    """For a database that has just begun to answer, or to accept writes. Returns at once."""

    def work() -> None:
        for pause_s in (0, AGAIN_S):
            time.sleep(pause_s)
            with suppress(OSError):
                if units := list_failed():
                    log(f"The database answers, so these failed services start again: {', '.join(units)}")
                    run("systemctl", "reset-failed", "--", *units, limit_s=30)
                    run("systemctl", "start", "--no-block", "--", *units, limit_s=30)

    threading.Thread(target=work, daemon=True).start()


def list_failed() -> list[str]:
    """Only those that start at boot, and are meant to keep running. Pacemaker's services are not enabled."""
    listed = run("systemctl", "list-units", "--failed", "--type=service", "--plain", "--no-legend", limit_s=30)
    if not (names := [each for each in re.findall(r"(?m)^\S+", listed) if not OF_CLUSTER.fullmatch(each)]):
        return []
    shown = run("systemctl", "show", "--property=Id,Type,UnitFileState", "--", *names, limit_s=30)
    units = (dict(re.findall(r"(?m)^(\w+)=(.*)$", each)) for each in shown.split("\n\n"))
    lasting = (each["Id"] for each in units if each.get("UnitFileState") == "enabled" and each.get("Type") != "oneshot")
    return [unit for unit in lasting if not was_stopped(unit)]


def was_stopped(unit: str) -> bool:
    """One that answers `systemctl stop` with an error code has the same properties as one that has crashed.

    But systemd logs each job, and a crash causes no job `stop`. Without a journal, the service counts as crashed.
    """
    jobs = ("_PID=1", f"UNIT={unit}", "JOB_TYPE=start", "JOB_TYPE=stop")
    last = attempt("journalctl", "--boot", "--quiet", "--lines=1", "--output=json", *jobs, limit_s=30)
    return re.search(r'"JOB_TYPE" *: *"stop"', last.text) is not None
