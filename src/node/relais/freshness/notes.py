"""A note has six lines: the time, the boot, the seconds since that, and SECONDS, WHAT and REMEDY of main.py."""

import os
import re
import time
from contextlib import suppress

from relais.system.files import read_or_empty, write_file

STATE = "/var/lib/relais"
# The notes of root, as NAME, and those of other users, as UID.NAME.
OF_ROOT, OF_OTHERS = f"{STATE}/due", "/var/lib/relais-due"


def write_note(name: str, allowed_s: int, what: str, remedy: str, *, keeps_earlier: bool) -> None:
    # Under `as-owner`, a user sees itself as root.
    user = os.geteuid() or int(os.environ.get("RELAIS_OWNER") or 0)
    path = f"{OF_OTHERS}/{user}.{name}" if user else f"{OF_ROOT}/{name}"
    if keeps_earlier and os.path.exists(path) and os.path.getsize(path):
        return
    if not user:
        with suppress(OSError):
            os.makedirs(OF_ROOT)
    texts = (re.sub(r"(?a)\s+", " ", each) for each in (what, remedy))
    lines = (int(time.time()), *read_machine_time(), allowed_s, *texts)
    try:
        # Work whose note is empty after a power cut would never be late.
        write_file(path, os.fsencode("".join(f"{line}\n" for line in lines)))
    except PermissionError as error:
        # The note is written and synced. Only root may open this folder, to sync its names.
        if error.filename != OF_OTHERS:
            raise


def read_machine_time() -> tuple[str, int]:
    """Returns which boot this is, and for how many seconds the machine runs.

    In a container both are those of its first process.
    """
    boot, uptime, first = map(read_or_empty, ("/proc/sys/kernel/random/boot_id", "/proc/uptime", "/proc/1/stat"))
    began_s = int(first.rpartition(") ")[2].split(" ")[19]) / 100 if first else 0
    return f"{boot.strip()}/{began_s:.15g}", int(float(uptime.partition(" ")[0] or 0) - began_s)
