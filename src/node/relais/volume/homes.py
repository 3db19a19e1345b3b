"""`/home/*` under `sync:`. An account is made without relais, so each node finds these folders by itself."""

import fnmatch
import functools
import os
import re

from relais.contracts.volume import BoundFolder, Settings
from relais.system.accounts import list_homes
from relais.system.files import read_text

ACCOUNTS = ("/etc/passwd", "/etc/shadow", "/etc/group", "/etc/sudoers", "/etc/sudoers.d")
MOUNTS = "/proc/mounts"


def list_further_homes(settings: Settings) -> list[BoundFolder]:
    """Without those on a file server. If the settings name a folder in one, its rest belongs to the machine."""
    if (patterns := settings.get("homesExcept")) is None:
        return []
    listed = {each["path"] for each in settings.get("folders", [])}
    shared = re.findall(r"(?m)^\S+ (/home\S*) (?:nfs|cifs|smb|ceph|gluster|fuse\.|autofs)", read_text(MOUNTS))
    taken = {"/".join(path.split("/")[:3]) for path in (*listed, *shared)}
    homes = (path for path in read_homes(stamp_accounts()) if path not in taken and not os.path.islink(path))
    return [
        {"path": path, "except": []}
        for path in homes
        if "/home" not in taken and not any(fnmatch.fnmatch(f"{path}/", f"{each}/*") for each in patterns)
    ]


def stamp_accounts() -> tuple[int, ...]:
    return tuple(os.stat(path).st_ctime_ns for path in ACCOUNTS if os.path.exists(path))


@functools.lru_cache(1)
def read_homes(_stamp: tuple[int, ...]) -> list[str]:
    """The watcher asks several times a second."""
    return list_homes()
