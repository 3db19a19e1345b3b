"""The owner of a folder runs the Syncthing that copies it."""

import glob
import os
import pwd
import re
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import NamedTuple

from relais.clients.replicated_folders import list_replicated
from relais.system import paths
from relais.system.files import read_text
from relais.system.process import Options, Process, start
from relais.system.sqlite_files import NOTICED

STATES = "/var/lib/relais-files"
DATABASES = f"{paths.PROGRAMS}/databases"
ON_VOLUMES = "/var/lib/relais-volumes/*/folders"


class Owned(NamedTuple):
    """The folders of one user in one service."""

    service: str
    ip: str
    user: str
    folders: tuple[str, ...]

    @property
    def state(self) -> str:
        return f"{STATES}/{self.user}"

    def keeps_owners(self) -> bool:
        return os.path.exists(f"/etc/relais/files/{self.user}.owners")

    def as_user(self, *command: str) -> Sequence[str]:
        if self.keeps_owners():
            return (f"{paths.PROGRAMS}/as-owner", self.user, *command)
        group = str(pwd.getpwnam(self.user).pw_gid)
        return ("setpriv", "--reuid", self.user, "--regid", group, "--init-groups", "--", *command)

    def start(self, *command: str) -> Process:
        return start(*self.as_user(*command), options=Options(env={**os.environ, "STATE_DIRECTORY": self.state}))

    def run_databases(self, *words: str, limit_s: int = 60) -> bool:
        """Returns whether it has succeeded."""
        return self.start("timeout", str(limit_s), DATABASES, *words, *self.folders).wait() == 0

    def may_have_databases(self) -> bool:
        """Most users have none, and visitors wait while the program starts."""
        patterns = (f"{self.state}/{each}" for each in ("databases/*/list", "writes-held-*", f"{NOTICED}/*"))
        with suppress(OSError):
            return any(os.path.getsize(file) for pattern in patterns for file in glob.glob(pattern))
        return True


def list_owned(is_wanted: Callable[[str, str, str], bool] = lambda *_: True) -> list[Owned]:
    """`is_wanted` gets a service, its address and a folder."""
    on_volumes = {path for file in glob.glob(ON_VOLUMES) for path in read_text(file).split("\n")}
    found: dict[tuple[str, str, str], list[str]] = {}
    for name, ip, folder in ((each["service"], each["address"], each["path"]) for each in list_replicated()):
        if folder not in on_volumes and is_wanted(name, ip, folder) and (user := find_owner(folder)):
            found.setdefault((name, ip, user), []).append(folder)
    return [Owned(*key, tuple(folders)) for key, folders in sorted(found.items())]


def find_owner(folder: str) -> str | None:
    """The user of containers may have the number of another account. Root has their folder once it is mirrored."""
    with suppress(OSError, KeyError):
        uid, stack = os.stat(folder).st_uid, re.match(r"/srv/volumes/([^/]{1,24})", folder)
        if stack and uid == 0:
            return None
        with suppress(KeyError):
            if stack and (own := pwd.getpwnam(f"compose-{stack[1].lower()}")).pw_uid == uid:
                return own.pw_name
        return pwd.getpwuid(uid).pw_name
    return None
