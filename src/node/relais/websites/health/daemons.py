"""Pacemaker's own daemons.

pacemakerd never restarts a daemon that ended while Corosync was busy ("Not respawning subdaemon"). Without attrd, no
attribute can be set, and a node that has to decide alone stops its cluster. Without fenced, no lost node is switched
off. When pacemakerd is killed, systemd starts it again. It then keeps the daemons that run, and starts the missing
one. A daemon that somebody else had started would keep it from ever stopping.
"""

import os
import signal
from contextlib import suppress

from relais.websites.health.machine import PROC, age_s, first_line, list_processes, log_notice, now, overwrite


class Daemons:
    def __init__(self, run: str) -> None:
        self.mark = f"{run}/relais-revived"
        self.pids: dict[str, str | None] = dict.fromkeys(("pacemaker-attrd", "pacemaker-fenced"))
        self.missing_since: dict[str, float] = {}

    def revive(self) -> None:
        for daemon, pid in self.pids.items():
            if pid and is_process(pid, daemon):
                continue
            self.pids[daemon] = find_process(daemon)
            if self.pids[daemon]:
                self.missing_since.pop(daemon, None)
            # If the cluster is being stopped, the controller has ended before.
            elif now() - self.missing_since.setdefault(daemon, now()) >= 3 and find_process("pacemaker-controld"):
                self.restart_pacemakerd(daemon)

    def restart_pacemakerd(self, missing: str) -> None:
        """There is a program like this one for each server. Only one of them acts."""
        if age_s(self.mark) >= 20 and (pid := find_process("pacemakerd")):
            overwrite(self.mark, "")
            log_notice(f"{missing} is missing, so pacemakerd is started again")
            with suppress(OSError):
                os.kill(int(pid), signal.SIGKILL)


def is_process(pid: str, name: str) -> bool:
    """The kernel keeps 15 characters of a name."""
    return first_line(f"{PROC}/{pid}/comm") == name[:15]


def find_process(name: str) -> str | None:
    return next((pid for pid in list_processes() if is_process(pid, name)), None)
