"""Records the load, the memory and the troubles of the minute that has just ended, for `relais why --at`."""

import glob
import json
import os
import re
import time
from collections.abc import Iterable
from contextlib import suppress

from relais.contracts.look_back import MachineRecord, MachineRecordBusiest
from relais.freshness.notes import STATE, read_machine_time
from relais.system.files import read_or_empty, write_file
from relais.system.look_back import keep_record, minute_of

FOLDER = f"{STATE}/look-back"
# The time of the last record, and the processor time that each unit had used by then.
EARLIER = f"{FOLDER}/processor-times"
MOST_UNITS, MOST_TROUBLES = 3, 5


def record_minute(troubles: Iterable[str]) -> None:
    now = time.time()
    try:
        earlier_at, earlier = json.loads(read_or_empty(EARLIER))
    except ValueError:
        earlier_at, earlier = 0, {}
    # The timer also runs at a boot and after an apply. What it finds then says nothing of the minute before.
    if not now % 60 < min(45, read_machine_time()[1]) or minute_of(earlier_at) == minute_of(now):
        return
    used = read_processor_times()
    record: MachineRecord = {
        "minute": minute_of(now) - 60,
        "kind": "machine",
        "load": read_number("/proc/loadavg", "^") or 0,
        "processors": os.cpu_count() or 1,
        "totalMb": int(read_number("/proc/meminfo", "MemTotal:") or 0) // 1024,
        "availableMb": int(read_number("/proc/meminfo", "MemAvailable:") or 0) // 1024,
        "waitedPercent": {
            name: percent
            for name in ("cpu", "io", "memory")
            if (percent := read_number(f"/proc/pressure/{name}", "avg60=")) is not None
        },
        "busiest": find_busiest(earlier, used, now - earlier_at),
        "troubles": [each[:200] for each in troubles][:MOST_TROUBLES],
    }
    keep_record(record, FOLDER)
    with suppress(OSError):
        write_file(EARLIER, json.dumps([now, used]), is_durable=False)


def read_number(path: str, before: str) -> float | None:
    found = re.search(rf"{before} *(\d+\.?\d*)", read_or_empty(path))
    return float(found[1]) if found else None


def read_processor_times() -> dict[str, float]:
    """Returns microseconds by unit: cpu.stat in the kernel's admin-guide/cgroup-v2."""
    # The second place is that of systemd's hybrid layout.
    paths = glob.glob("/sys/fs/cgroup/*.slice/*/cpu.stat") or glob.glob("/sys/fs/cgroup/unified/*.slice/*/cpu.stat")
    return {path.split("/")[-2]: read_number(path, "usage_usec") or 0 for path in paths}


def find_busiest(earlier: dict[str, float], used: dict[str, float], seconds: float) -> list[MachineRecordBusiest]:
    if not 0 < seconds < 120:
        return []
    # A unit that has less than before was started again.
    since = {unit: time - earlier.get(unit, 0) if time >= earlier.get(unit, 0) else time for unit, time in used.items()}
    most = sorted(since, key=lambda unit: -since[unit])[:MOST_UNITS]
    return [{"unit": unit[:80], "percent": percent} for unit in most if (percent := round(since[unit] / seconds / 1e4))]
