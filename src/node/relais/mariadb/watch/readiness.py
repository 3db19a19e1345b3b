"""Keeps the node attributes database-ready and database-history."""

from glob import glob

from relais.mariadb.cluster import AWAY, is_address_leaving, ready_attribute, ready_elsewhere, set_attribute
from relais.mariadb.machine import call, clock, modified_at, now, output_of
from relais.mariadb.server import Status
from relais.mariadb.unit import is_leaving, this_start
from relais.system.process import DEVNULL


class Readiness:
    def __init__(self) -> None:
        # What Pacemaker has; empty where that is not known.
        self.value, self.history = "", ""
        self.confirmed_at = 0.0
        # The start of the server that took writes when relais last could see that.
        self.ready_start = ""

    def tell(self, status: Status) -> None:
        value = self.choose(status)
        if value != self.value:
            self.value = value if set_attribute(ready_attribute(), value) else ""
        is_new_history = status.state == "ready" and status.has_answered and status.history != self.history
        if is_new_history and set_attribute("database-history", status.history):
            self.history = status.history
        if now() - self.confirmed_at > (3 if is_unsettled() else 60) and self.value:
            self.confirmed_at = now()
            if not confirm(self.value):
                self.value, self.history = "", ""

    def choose(self, status: Status) -> str:
        start = this_start()
        if status.state == "ready":
            self.ready_start = start
        # A server that lets relais in no more goes on as it was: its visitors have accounts of their own.
        # Nor is there a better one while the rows of all nodes wait.
        elif not ((status.state == "closed" or status.why == "stalled") and self.ready_start == start):
            return "0"
        is_about_to_stop = is_leaving()
        if is_about_to_stop and self.value == "0":
            return "0"
        # Pacemaker gives up a move half-way when its reason is gone. Then no node has the address for a while.
        if self.value in AWAY and is_address_leaving() and ready_elsewhere():
            return self.value
        return "leaving" if is_about_to_stop else "1"


def is_unsettled() -> bool:
    """Whether nodes have lost or found each other in the last half minute.

    Corosync stores the id of each new membership.
    """
    return any(abs(clock() - modified_at(path)) < 30 for path in glob("/var/lib/corosync/ringid_*"))


def confirm(value: str) -> bool:
    """The CIB may lack the attribute, or have an older value: see docs/decisions/address.md.

    A Pacemaker that was started again has none at all.
    """
    name = ready_attribute()
    in_cib = output_of("crm_attribute", "--quiet", "--query", "--lifetime", "reboot", "--name", name)
    if set_attribute(name, value) and in_cib.removesuffix("\n") == value:
        return True
    call("attrd_updater", "--refresh", output=DEVNULL)
    return False
