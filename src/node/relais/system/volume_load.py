"""Whether writes queue up on a mirrored volume, as behind a large upload.

Its programs are late then, and not at fault. Each write waits for both nodes' disks, so another node would not help.
"""

import os
import time

from relais.system.files import read_text
from relais.system.paths import VOLUMES

MOUNTS, DEVICES = "/proc/self/mountinfo", "/sys/dev/block"
# Only volume/mount.py mounts with it.
OPTION = "journal_async_commit"
SHORTEST_LOOK_S, SATURATED_SHARE = 0.1, 0.8


class VolumeLoad:
    """Compares each look with the one before."""

    def __init__(self) -> None:
        self.looked_at, self.busy_s = time.monotonic(), read_busy_s()
        self.saturated_at = float("-inf")
        # The sum of all such times.
        self.saturated_s = 0.0

    def look(self) -> None:
        if (passed_s := time.monotonic() - self.looked_at) < SHORTEST_LOOK_S:
            return
        before, self.busy_s, self.looked_at = self.busy_s, read_busy_s(), self.looked_at + passed_s
        if any(self.busy_s[each] - before[each] > SATURATED_SHARE * passed_s for each in before.keys() & self.busy_s):
            self.saturated_at, self.saturated_s = self.looked_at, self.saturated_s + passed_s

    def was_saturated(self, within_s: float) -> bool:
        self.look()
        return time.monotonic() < self.saturated_at + within_s

    def await_relief(self, until: float) -> None:
        while self.busy_s and time.monotonic() < until:
            time.sleep(2 * SHORTEST_LOOK_S)
            if not self.was_saturated(SHORTEST_LOOK_S):
                return


def read_busy_s() -> dict[str, float]:
    """By device, the time in which it had requests: io_ticks in the kernel's block/stat.rst."""
    if not os.path.isdir(VOLUMES):
        return {}
    devices = {line.split()[2] for line in read_text(MOUNTS).splitlines() if OPTION in line}
    counts = {each: read_text(f"{DEVICES}/{each}/stat").split() for each in devices}
    return {each: int(fields[9]) / 1000 for each, fields in counts.items() if fields}
