"""Files, programs and the clock. A file or a program that fails must not end the health check, so nothing raises."""

import os
import time
from contextlib import suppress

from relais.system.process import Failed, attempt, start
from relais.system.volume_load import VolumeLoad

PROC = "/proc"
PRESSURE = "/proc/pressure/cpu"
# The watch looks each second.
VOLUME_LOAD = VolumeLoad()


def now() -> float:
    """Returns the seconds since the boot, which do not jump when the clock is set."""
    return time.clock_gettime(time.CLOCK_BOOTTIME)


def read_uptime() -> float:
    """The clock of the agent's monitor. In a container, it may begin later than `now`."""
    return float(first_line("/proc/uptime").split()[0])


def is_busy() -> bool:
    """Whether processes waited for a processor most of the last 10 seconds (kernel: accounting/psi), or for a volume.

    Pages are slow then, and visitors would take that load along to another node.
    """
    return float(first_line(PRESSURE).partition("avg10=")[2].partition(" ")[0] or 0) > 60 or is_volume_slow()


def is_volume_slow() -> bool:
    """The requests that have queued up meanwhile need some seconds more."""
    return VOLUME_LOAD.was_saturated(within_s=5)


def read_recent_words(path: str) -> list[str]:
    """The file has a time, and words that count for 10 seconds."""
    at, *words = first_line(path).split() or ["0"]
    return words if at.isdecimal() and now() - int(at) < 10 else []


# ---- Files ----
def first_line(path: str) -> str:
    return os.fsdecode(read_bytes(path).partition(b"\n")[0])


def read_bytes(path: str) -> bytes:
    try:
        with open(path, "rb", buffering=0) as file:
            return file.readall()
    except OSError:
        return b""


def overwrite(path: str, text: str) -> bool:
    """In place, which also works when /run is full."""
    try:
        with open(path, "wb") as file:
            file.write(os.fsencode(text))
    except OSError:
        return False
    return True


def list_names(folder: str) -> list[str]:
    try:
        return os.listdir(folder)
    except OSError:
        return []


def find_files(folder: str, prefix: str) -> list[str]:
    """glob(3) would cost more, each second."""
    return [f"{folder}/{name}" for name in list_names(folder) if name.startswith(prefix)]


def list_processes() -> list[str]:
    return [name for name in list_names(PROC) if name.isdecimal()]


def changed_at(path: str) -> int:
    """Returns 0 for a file that is not there."""
    try:
        return int(os.stat(path).st_mtime)
    except OSError:
        return 0


def age_s(path: str) -> int:
    return int(time.time()) - changed_at(path)


# ---- Programs ----
def read_output(*words: str, limit_s: float | None = None) -> str:
    """Returns what it prints, whatever its exit code; nothing if it is missing or late."""
    try:
        return attempt(*words, limit_s=limit_s).text
    except Failed:
        return ""


def call(*words: str) -> bool:
    """Its messages go where those of this program go: Pacemaker logs them for an action."""
    with suppress(Failed):
        return start(*words).wait() == 0
    return False


def log_notice(text: str) -> None:
    call("logger", "-t", "relais", text)


def set_attribute(name: str, value: int) -> bool:
    return call("attrd_updater", "--name", name, "--update", str(value), "--delay", "0")
