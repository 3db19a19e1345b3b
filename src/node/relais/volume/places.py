"""The settings of one volume, and where its files are."""

import json
import os
from contextlib import AbstractContextManager

from relais.contracts.volume import BoundFolder, Settings, State
from relais.system.files import read_json, read_text
from relais.system.locks import locked
from relais.system.paths import VOLUMES
from relais.system.process import Failed
from relais.volume.homes import list_further_homes

HOME = "/var/lib/relais-volumes"
# The texts of the mark `muted`, with which no answer leaves.
RELEASED, CUT_OFF = "released", "cut off"


class Volume:
    def __init__(self, name: str) -> None:
        self.name, self.settings_file = name, f"/etc/relais/volumes/{name}.json"
        if not (text := read_text(self.settings_file)):
            raise Failed(f"This node has no volume {name}.")
        self.settings: Settings = json.loads(text)
        self.node, self.peer, self.folder = self.settings["node"], self.settings["peer"], self.settings["folder"]
        # For DRBD and the device mapper.
        self.resource, self.device = f"relais-{name}", f"/dev/drbd{self.settings['number']}"
        self.home, self.run = f"{HOME}/{name}", f"{VOLUMES}/{name}"
        self.muted, self.state_file = f"{self.run}/muted", f"{self.run}/state"
        # A new file system is mounted there while it is filled.
        self.draft = f"{self.run}/draft"
        # Has the time at which this node mounted it.
        self.mounted_file = f"{self.run}/mounted"
        # Has the folder in which a snapshot is mounted.
        self.shown_file = f"{self.run}/shown"
        # While a snapshot begins, and no write passes.
        self.suspended_file = f"{self.run}/suspended"
        os.makedirs(self.run, mode=0o700, exist_ok=True)

    @property
    def bound(self) -> list[BoundFolder]:
        """For the volume of a service. A stack's has none."""
        return [*self.settings.get("folders", []), *list_further_homes(self.settings)]

    def lock(self, what: str, *, waits: bool = True) -> AbstractContextManager[None]:
        return locked(f"{self.run}/{what}.lock", waits=waits)

    def is_mounted(self) -> bool:
        """Does not touch the file system, which may be frozen."""
        return any(line.split()[4] == self.mount_point() for line in read_text("/proc/self/mountinfo").splitlines())

    def mount_point(self) -> str:
        return os.path.join(os.path.realpath(os.path.dirname(self.folder)), os.path.basename(self.folder))

    def read_state(self) -> State | None:
        """Returns None until its watcher has looked."""
        state: State | None = read_json(self.state_file)
        return state
