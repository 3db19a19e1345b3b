"""Tables that are not InnoDB. Each node sees a new one in its own files, and starts `tables auto`.

That program waits for the other nodes.
"""

import os

from relais.clients.mariadb_tables import list_unconverted
from relais.mariadb.cluster import ready_elsewhere
from relais.mariadb.data_folder import folder_of_this_start
from relais.mariadb.job import Job
from relais.mariadb.machine import clock, modified_at, now
from relais.system.paths import PROGRAMS


class Conversion:
    def __init__(self) -> None:
        self.job = Job()
        # By another node: see entries.py.
        self.is_asked = False
        # The versions of the tables that were not tried yet.
        self.unconverted: list[str] = []
        self.listed_at = 0
        self.next_at = 0.0
        self.pause_s = 0

    def needs_others(self) -> bool:
        return bool(self.unconverted) and self.job.is_started

    def convert(self, state: str, ready_since: int) -> None:
        if (code := self.job.collect()) is not None:
            if code == 0:
                self.pause_s = 1
            elif self.pause_s < 1800:
                self.pause_s = 2 * self.pause_s + 2
            self.listed_at, self.next_at, self.is_asked = 0, now() + self.pause_s, False
        if state != "ready" or self.job.is_started:
            return
        self.list_tables()
        if not self.is_asked and (not self.unconverted or now() < self.next_at):
            return
        self.next_at = now() + 3
        if self.is_asked or ready_elsewhere():
            self.job.start(f"{PROGRAMS}/tables", "auto", str(ready_since))

    def list_tables(self) -> None:
        """Reads the folders only after a change. An installer that still makes or alters tables has its turn first."""
        data = folder_of_this_start()
        if data is None:
            return
        try:
            folders = [data, *(f"{data}/{name}" for name in os.listdir(data) if "." not in name)]
        except OSError:
            return
        has_changed = any(modified_at(folder) >= self.listed_at and os.path.isdir(folder) for folder in folders)
        if not has_changed and not self.unconverted and self.listed_at <= clock():
            return
        self.listed_at = clock() - 1
        try:
            present = [table.version for table in list_unconverted(data)]
        except OSError:
            present = []
        if present != self.unconverted:
            self.unconverted, self.next_at, self.pause_s = present, now() + 0.5, 0
