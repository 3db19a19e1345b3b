"""Marks this node while it may lack rows, so that its sites show no older state."""

import os

from relais.mariadb.job import Job
from relais.mariadb.machine import call, delete, now, save
from relais.mariadb.places import AWAITS_ROWS, IS_BEHIND, JOINED
from relais.mariadb.server import IN_GROUP
from relais.system.paths import BEHIND, PROGRAMS


class Behind:
    def __init__(self) -> None:
        self.await_rows = Job()
        self.applies_since: float | None = None

    def mark(self, state: str, seconds: int, *, was_member: bool) -> None:
        """Until the first apply has made this node a member, its sites may not use the database yet."""
        is_late = self.measure_applying_s(state) > 20
        if state in (*IN_GROUP, "closed", "outside") and not is_late:
            if not os.path.exists(JOINED):
                save(JOINED)
            delete(IS_BEHIND)
            return
        lacks_majority = state in ("waiting", "dropped") and seconds > 10
        if not os.path.exists(IS_BEHIND) and (is_late or lacks_majority or (was_member and not os.path.exists(JOINED))):
            call("install", "-d", "-m", "755", BEHIND)
            save(IS_BEHIND)

    def measure_applying_s(self, state: str) -> float:
        """Returns for how long statements have waited for the rows of another node, after a move."""
        if self.await_rows.collect() is not None or state not in IN_GROUP:
            self.applies_since = None
        if not os.path.exists(AWAITS_ROWS) or state not in IN_GROUP:
            return 0
        self.await_rows.start(f"{PROGRAMS}/await-rows", "end")
        self.applies_since = self.applies_since or now()
        return now() - self.applies_since
