"""Identifies the present boot of this machine."""

import os
import time
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Boot:
    """One run of the machine, from power on to power off."""

    name: str
    # Seconds since 1970.
    began_at: float

    def includes(self, moment: float) -> bool:
        """Returns whether a file's time lies in this boot. A clock that was set back gives times in the future."""
        return self.began_at <= moment <= time.time() + 1


def current_boot() -> Boot:
    """Containers share the kernel's boot_id, so the start of the first process is part of the name."""
    kernel = Path("/proc/sys/kernel/random/boot_id").read_text(encoding="ascii").strip()
    try:
        # proc_pid_stat(5), field 22.
        ticks = int(Path("/proc/1/stat").read_bytes().rpartition(b")")[2].split()[19])
    except OSError:
        ticks = 0  # /proc is mounted with hidepid.
    age_s = time.clock_gettime(time.CLOCK_BOOTTIME) - ticks / os.sysconf("SC_CLK_TCK")
    return Boot(f"{kernel}-{ticks}", time.time() - age_s)
