"""The commands of /usr/local/lib/relais/volume-versions.

  volume-versions keep NAME             for its timer: keeps what was deleted or replaced since the last time
  volume-versions list NAME SINCE       does the same, and prints `mounted` on the active node. The other lines,
  volume-versions list-at NAME SINCE    and those that `restore` reads, are as in program_data/deleted_files.py
  volume-versions restore NAME
"""

import os
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from urllib.parse import quote, unquote_to_bytes

from relais.clients.volume import volume_snapshot
from relais.contracts.volume_versions import Settings
from relais.system.files import read_json, remove, sync_path, touch
from relais.system.output import log, report
from relais.system.paths import PROGRAMS
from relais.system.patterns import matcher, patterns_in
from relais.system.process import Failed, succeeds
from relais.volume.bound import spare
from relais.volume.disks import RESERVE
from relais.volume.places import Volume
from relais.volume.versions.history import History
from relais.volume.versions.inherit import inherit_versions
from relais.volume.versions.keep import Keeper
from relais.volume.versions.restore import Restorer

PLAIN = bytes(range(0x21, 0x7F)).replace(b"%", b"")
HOUR_S = 3600
LONGEST_PAUSE_S = 600


def main() -> None:
    try:
        match sys.argv[1:]:
            case ["keep", name]:
                Versions(name).keep()
            case ["list" | "list-at" as verb, name, since]:
                Versions(name).print_list(float(since), is_at_time=verb == "list-at")
            case ["restore", name]:
                Versions(name).restore()
            case _:
                sys.exit(__doc__)
    except OSError as error:
        log(str(error))
        sys.exit(1)


class Versions:
    def __init__(self, name: str) -> None:
        self.volume = volume = Volume(name)
        self.settings: Settings = read_json(f"/etc/relais/volume-versions/{name}.json")
        if self.settings is None or not os.path.isdir(volume.home):
            raise Failed(f"This node keeps no versions of {volume.folder} yet. Run relais apply")
        self.history = History(f"{volume.home}/versions")
        self.is_excepted = matcher(patterns_in("", ["/lost+found", *self.settings["except"]]))

    @contextmanager
    def snapshot(self) -> Iterator[Keeper]:
        """The node keeps room for the growth of the volume, and for the snapshots of the backups."""
        top, state = f"{self.volume.run}/versions-snapshot", self.volume.read_state()
        with volume_snapshot(self.volume.name, top):
            yield Keeper(self.history, top, self.is_excepted, RESERVE + int(state["size"] if state else 0) // 3)

    def compare(self, keeper: Keeper) -> None:
        keeper.run()
        folders = {each["path"]: f"{each['path'][1:]}/" for each in self.volume.bound} or {self.volume.folder: ""}
        for folder, inside in folders.items():
            inherit_versions(self.history, keeper.top, folder, inside)

    # ---- For the timer ----
    def keep(self) -> None:
        """The unit starts only if the volume's state is newer than `seen`."""
        state, began = self.volume.read_state(), time.time()
        # `relais status` names a copy that is behind.
        if state is None or not state["isComplete"] or not state["record"]["isInUse"]:
            return
        keeper = None
        try:
            with self.volume.lock("versions"), self.reporting(), self.snapshot() as keeper:
                spare.refresh(self.volume.name, keeper.top)
                try:
                    self.compare(keeper)
                finally:
                    self.remove_git_locks(keeper.git_locks)
            if keeper.is_complete:
                touch(seen := f"{self.volume.run}/versions-seen")
                os.utime(seen, (began, began))
        finally:
            # The timer waits for this process. So the comparison gets a tenth of the time.
            if keeper and keeper.took_s > 6:
                time.sleep(min(9 * keeper.took_s, LONGEST_PAUSE_S))

    def remove_git_locks(self, paths: list[str]) -> None:
        """No program has outlasted the mount, so an older lock is that of a git that was killed."""
        if paths and self.volume.is_mounted() and os.path.exists(self.volume.mounted_file):
            restorer = Restorer(self.history, self.volume.folder, self.is_excepted)
            for path in paths:
                if restorer.remove_older(path, os.path.getmtime(self.volume.mounted_file)):
                    log(f"{self.volume.folder}/{path} is from before the takeover, and was removed.")

    @contextmanager
    def reporting(self) -> Iterator[None]:
        """Versions expire each hour, and at once if there may be no room."""
        failing = f"{self.volume.run}/versions-failing"
        was_failing = os.path.exists(failing)
        is_due = was_failing or not is_within(HOUR_S, self.history.clock)
        try:
            if is_due:
                self.history.expire(self.settings["keepDays"], self.settings.get("keepDaysIn", {}))
            yield
        except OSError:
            if not was_failing:
                self.note_due(HOUR_S // 2)
                touch(failing)
            raise
        if is_due:
            self.note_due(72 * HOUR_S)
            remove(failing)

    def note_due(self, limit_s: int) -> None:
        unit, what = f"relais-volume-{self.volume.name}.versions", f"The copy of the files in {self.volume.folder}"
        remedy = f"relais files restore needs it. See why it fails: journalctl -u {unit}.service -n 20"
        succeeds(f"{PROGRAMS}/due", f"{unit}.timer", str(limit_s), what, remedy)

    # ---- For `relais files` ----
    def print_list(self, since: float, *, is_at_time: bool) -> None:
        """Prints what it has even if the last look fails, and fails afterwards."""

        def print_lines(top: str) -> None:
            restorer = Restorer(self.history, top, self.is_excepted)
            for kind, at, size, path in restorer.find(since, is_at_time=is_at_time):
                print(kind, at, size, quote(os.fsencode(path), PLAIN))

        is_mounted = self.volume.is_mounted()
        with self.volume.lock("versions"):
            try:
                with self.snapshot() as keeper:
                    try:
                        self.compare(keeper)
                    finally:
                        if not is_mounted:
                            print_lines(keeper.top)
            finally:
                if is_mounted:
                    print("mounted")
                    print_lines(self.volume.folder)

    def restore(self) -> None:
        count = 0
        with self.volume.lock("versions"):
            restorer = Restorer(self.history, self.volume.folder, self.is_excepted)
            for kind, at, path in map(str.split, sys.stdin):
                if not self.volume.is_mounted():
                    raise Failed(f"{self.volume.folder} has left this node.")
                try:
                    restorer.restore(os.fsdecode(unquote_to_bytes(path)), int(at), replaces=kind == "replaced")
                    count += 1
                except OSError as error:
                    report(f"failed {path} {error.strerror or error}")
        sync_path(self.volume.folder)
        report(f"back {count}")


def is_within(seconds: int, path: str) -> bool:
    return os.path.exists(path) and 0 <= time.time() - os.path.getmtime(path) < seconds
