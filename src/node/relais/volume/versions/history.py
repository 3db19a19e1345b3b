"""The folders with the versions of one volume, and their expiry."""

import calendar
import json
import os
import shutil
import time
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import suppress

from relais.system.files import read_json, write_file

TIME = "%Y-%m-%dT%H-%M-%SZ"
MOST_VERSIONS = 50


class History:
    def __init__(self, folder: str) -> None:
        self.folder, self.present, self.draft = folder, f"{folder}/present", f"{folder}/draft"
        self.clock = f"{folder}/clock.json"
        os.makedirs(folder, 0o700, exist_ok=True)

    def folder_at(self, at: int) -> str:
        return f"{self.folder}/{time.strftime(TIME, time.gmtime(at))}"

    def new_folder(self) -> str:
        """Returns a name that is free. The caller makes the folder if it has anything to keep."""
        while os.path.exists(folder := self.folder_at(int(time.time()))):
            time.sleep(0.2)
        return folder

    def times(self) -> list[int]:
        found = []
        for name in os.listdir(self.folder):
            with suppress(ValueError):
                found.append(calendar.timegm(time.strptime(name, TIME)))
        return sorted(found)

    def paths_at(self, at: int) -> Iterator[str]:
        """Those of files and links. Raises OSError for a folder that it can't read."""
        waiting = [""]
        while waiting:
            folder = waiting.pop()
            for entry in list(os.scandir(f"{self.folder_at(at)}/{folder}")):
                if entry.is_dir(follow_symlinks=False):
                    waiting.append(f"{folder}{entry.name}/")
                else:
                    yield folder + entry.name

    def expire(self, keep_days: int, shorter: Mapping[str, int]) -> None:
        """`shorter` has the days for some folders, by their paths from the top."""
        now, counts = self.advance_clock(), Counter[str]()
        for at in reversed(self.times()):
            is_needed = False
            for path in self.paths_at(at) if at >= now - keep_days * 86400 else ():
                counts[path] += 1
                days = next((days for top, days in shorter.items() if f"/{path}".startswith(f"{top}/")), keep_days)
                if counts[path] > MOST_VERSIONS or at < now - days * 86400:
                    os.unlink(f"{self.folder_at(at)}/{path}")
                else:
                    is_needed = True
            if not is_needed:
                shutil.rmtree(self.folder_at(at))

    def advance_clock(self) -> float:
        """It follows the node's clock at twice the speed at most. So one that jumps ahead deletes no versions."""
        now, uptime = time.time(), time.monotonic()
        last = read_json(self.clock, {"at": now, "uptime": uptime})
        passed = uptime - last["uptime"] if uptime >= last["uptime"] else uptime
        at: float = min(now, last["at"] + 2 * passed)
        write_file(self.clock, json.dumps({"format": 1, "at": at, "uptime": uptime}))
        return at
