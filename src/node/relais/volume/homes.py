"""`/home/*` under `sync:`. An account is made without relais, so each node finds these folders by itself."""

import fnmatch
import functools
import os

from relais.contracts.volume import BoundFolder, Settings
from relais.system.accounts import list_homes

ACCOUNTS = ("/etc/passwd", "/etc/shadow", "/etc/group", "/etc/sudoers", "/etc/sudoers.d")


def list_further_homes(settings: Settings) -> list[BoundFolder]:
    """Without those in which the settings name a folder: the rest of such a home belongs to its machine."""
    if (patterns := settings.get("homesExcept")) is None:
        return []
    listed = {each["path"] for each in settings.get("folders", [])}
    taken = {"/".join(path.split("/")[:3]) for path in listed}
    homes = (path for path in read_homes(stamp_accounts()) if path not in taken and not os.path.islink(path))
    return [
        {"path": path, "except": []}
        for path in homes
        if "/home" not in listed and not any(fnmatch.fnmatch(f"{path}/", f"{each}/*") for each in patterns)
    ]


def stamp_accounts() -> tuple[int, ...]:
    return tuple(os.stat(path).st_ctime_ns for path in ACCOUNTS if os.path.exists(path))


@functools.lru_cache(1)
def read_homes(_stamp: tuple[int, ...]) -> list[str]:
    """The watcher asks several times a second."""
    return list_homes()
