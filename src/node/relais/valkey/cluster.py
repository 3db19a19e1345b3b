"""Asks Corosync for the quorum, and reports to Pacemaker whether this node is ready."""

import glob
import os
import re
import threading
import time

from relais.system.process import attempt

# The address prefers nodes on which it is 1: src/subjects/valkey/valkey.ts.
ATTRIBUTE = "valkey-ready"
# Pacemaker has stopped the address by then. If it has not, somebody wants it to stay.
UNSETTLED_S = 60


class Cluster:
    def __init__(self) -> None:
        self.is_ready = False
        self.has_news = threading.Event()
        self.reporter: threading.Thread | None = None
        self.membership, self.changed_at = read_membership(), time.monotonic()

    def is_unsettled(self) -> bool:
        """Whether nodes have lost or found each other lately."""
        membership = read_membership()
        if membership != self.membership:
            self.membership, self.changed_at = membership, time.monotonic()
        return time.monotonic() < self.changed_at + UNSETTLED_S

    def is_cut_off(self) -> bool:
        """Whether Pacemaker is about to stop the address here. It first stops the programs, which takes its time."""
        if not self.is_unsettled() or not re.search(r"^Quorate: *No", output("corosync-quorumtool", "-s"), re.M):
            return False
        properties = output("cibadmin", "--query", "--scope", "crm_config")
        stays = r'name="(no-quorum-policy" value="(ignore|freeze)|maintenance-mode" value="(true|yes|on|y|1))"'
        return bool(properties) and not re.search(stays, properties, re.I)

    def report(self, *, is_ready: bool) -> None:
        """Returns at once: Pacemaker's programs wait for seconds where it does not run."""
        if is_ready != self.is_ready:
            self.is_ready = is_ready
            self.has_news.set()
        if self.reporter is None:
            self.reporter = threading.Thread(target=self.keep_attribute, daemon=True)
            self.reporter.start()

    def keep_attribute(self) -> None:
        """Pacemaker forgets it at a restart, and the CIB may have an older value: see docs/decisions/address.md."""
        while True:
            self.has_news.clear()
            value = str(int(self.is_ready))
            is_set = read_attribute() == value
            if not is_set:
                output("attrd_updater", "--name", ATTRIBUTE, "--update", value, "--delay", "0")
                # A value that has not changed is written only by a refresh.
                if read_attribute() != value:
                    output("attrd_updater", "--refresh")
            for _ in range(10):
                if self.has_news.wait(2) or not is_set or self.is_unsettled():
                    break


def read_attribute() -> str:
    return output("crm_attribute", "--quiet", "--query", "--lifetime", "reboot", "--name", ATTRIBUTE)


def read_membership() -> list[int]:
    """Corosync stores the id of each new membership."""
    try:
        return [os.stat(file).st_mtime_ns for file in sorted(glob.glob("/var/lib/corosync/ringid_*"))]
    except OSError:
        return []


def output(*command: str) -> str:
    """Returns '' if the program does not answer."""
    try:
        return attempt(*command, limit_s=5).text.strip()
    except OSError:
        return ""
