"""The folder of the backups. A backup is a folder in it, with the data and about.json.

Others may keep their files in the same folder: only one whose about.json has its name is ever deleted.
The clock may be wrong after a boot, by years: it never decides alone what is deleted,
and a backup with a date in the future counts as an old one.
"""

import fcntl
import json
import os
import re
import stat
import time
from contextlib import suppress
from typing import Any, NotRequired, cast

from relais.contracts.nightly import Backup
from relais.nightly.programs import call
from relais.system.files import read_text, write_file
from relais.system.process import Failed

BACKUP_NAME = re.compile(r"\d{4}-\d\d-\d\d-\d{4}(?:-\d\d)?", re.ASCII)
# With two dots: the draft of a file.
OWN_FILE = re.compile(r"\.(?:lock|log|\.?failure|making-)|lost\+found\Z")
# A clock is set back by less than that in daily use.
CLOCK_SLACK_S = 3600


class Stored(Backup):
    # It was made before a new version of this stack, which has passed its trial.
    stack: NotRequired[str]


class Folder:
    def __init__(self, path: str) -> None:
        self.path = path
        self.lock_file: int | None = None

    def list_backups(self) -> list[Stored]:
        """Newest first. One with a date in the future comes last: nobody knows when it was made."""
        found = []
        for name in filter(BACKUP_NAME.fullmatch, list_names(self.path)):
            # Another process may delete it meanwhile.
            with suppress(OSError):
                if stat.S_ISDIR((status := os.lstat(f"{self.path}/{name}")).st_mode):
                    found.append(self.read_backup(name, int(status.st_mtime)))
        return sorted(found, key=lambda each: (not each["isInFuture"], each["at"], each["name"]), reverse=True)

    def list_good(self) -> list[Stored]:
        return [each for each in self.list_backups() if each["isGood"]]

    def read_backup(self, name: str, changed_at: int) -> Stored:
        """One whose data is not as long as it was then is not good."""
        about, length = self.read_about(name), self.measure(name)
        at = about["at"] if isinstance(about.get("at"), int | float) else changed_at
        for stack in read_lines(f"{self.path}/{name}/.stack"):
            about["stack"] = stack
        is_good = length > 0 and length == about.get("bytes")
        return cast(Stored, {**about, "name": name, "at": at, "isGood": is_good, "isInFuture": is_in_future(at)})

    def read_about(self, name: str) -> dict[str, Any]:
        return read_note(f"{self.path}/{name}/about.json")

    def is_own(self, name: str) -> bool:
        return self.read_about(name).get("name") == name

    def measure(self, name: str) -> int:
        """Returns the bytes of all that belongs to a backup, but for the notes about it."""
        length = 0
        for each in list_names(f"{self.path}/{name}"):
            if each != "about.json" and not each.startswith("."):
                with suppress(OSError):
                    length += os.path.getsize(f"{self.path}/{name}/{each}")
        return length

    def measure_free(self) -> int:
        try:
            disk = os.statvfs(self.path)
        except OSError:
            return 0
        return disk.f_bavail * disk.f_frsize

    def delete(self, name: str) -> None:
        call("rm", "-rf", "--", f"{self.path}/{name}")

    def prepare(self) -> None:
        """Makes it if necessary. Raises OSError if backups are not safe there."""
        with suppress(FileExistsError):
            os.makedirs(self.path, 0o700)
        status = os.lstat(self.path)
        if not stat.S_ISDIR(status.st_mode) or status.st_uid != 0:
            raise Failed(f"{self.path} is not a folder of root.")
        if not status.st_mode & 0o077:
            return
        if all(BACKUP_NAME.fullmatch(each) or OWN_FILE.match(each) for each in os.listdir(self.path)):
            with suppress(OSError):
                os.chmod(self.path, 0o700)
        # Each backup is closed to others by itself, so they may read a folder that they share.
        elif status.st_mode & 0o022:
            raise Failed(
                f"Others may write to {self.path}, and so replace backups. "
                f"Write in relais.yaml: folder: {self.path}/relais"
            )

    def lock(self) -> bool:
        """Lasts until `unlock`, or the end of this process. Raises OSError if the folder can't be used."""
        if self.lock_file is not None:
            return True
        self.prepare()
        # NFS gives an exclusive lock only on a file that is open for writing: flock(2).
        file = os.open(f"{self.path}/.lock", os.O_WRONLY | os.O_CREAT, 0o600)
        # `backups state` holds it for a moment, so one try is not enough.
        for _ in range(3):
            if try_lock(file, fcntl.LOCK_EX):
                self.lock_file = file
                return True
            time.sleep(0.1)
        os.close(file)
        return False

    def unlock(self) -> None:
        if self.lock_file is not None:
            os.close(self.lock_file)
        self.lock_file = None

    def is_locked(self) -> bool:
        try:
            with open(f"{self.path}/.lock", "rb") as file:
                return not try_lock(file.fileno(), fcntl.LOCK_SH)
        except OSError:
            return False


def try_lock(file: int, kind: int) -> bool:
    try:
        fcntl.flock(file, kind | fcntl.LOCK_NB)
    except OSError:
        return False
    return True


def is_in_future(at: float) -> bool:
    return at > int(time.time()) + CLOCK_SLACK_S


def list_names(path: str) -> list[str]:
    try:
        return os.listdir(path)
    except OSError:
        return []


def read_lines(path: str) -> list[str]:
    """Returns none if it can't be read."""
    try:
        text = read_text(path)
    except OSError:
        return []
    return text.removesuffix("\n").split("\n") if text else []


def read_note(path: str) -> dict[str, Any]:
    """Returns an empty one if it is missing or damaged."""
    try:
        note = json.loads(read_text(path))
    except (OSError, ValueError):
        return {}
    return note if isinstance(note, dict) else {}


def write_note(path: str, note: object) -> None:
    write_file(path, json.dumps(note, sort_keys=True, separators=(",", ":"), ensure_ascii=False) + "\n")
