"""The mirrored volumes of a migration. Without the mount, it would find no data, and its backup neither."""

import glob
import os
import time
from collections.abc import Collection, Iterator
from contextlib import ExitStack, contextmanager

from relais.contracts.volume import Settings
from relais.system.addresses import find_present
from relais.system.files import read_json
from relais.system.paths import PROGRAMS
from relais.system.process import run, succeeds

SETTINGS = "/etc/relais/volumes"
VOLUME = f"{PROGRAMS}/volume"
# In a first apply, the nodes may still make the volume.
PATIENCE_S = 120


@contextmanager
def with_volumes(folders: Collection[str]) -> Iterator[list[str]]:
    """Yields those of the folders that are volumes, mounted. Raises Failed if this node may be behind."""
    with ExitStack() as taken:
        found = []
        for path in sorted(glob.glob(f"{SETTINGS}/*.json")):
            name = os.path.basename(path).removesuffix(".json")
            settings: Settings = read_json(path)
            if any(each["path"] in folders for each in settings.get("folders", [])):
                taken.callback(run, VOLUME, "return", name)
                run(VOLUME, "borrow", name)
                found += [settings["folder"]] if os.path.ismount(settings["folder"]) else []
            if (folder := settings["folder"]) not in folders:
                continue
            if not (was_mounted := os.path.ismount(folder)):
                take(name)
            # It stays a plain folder while Syncthing still copies it.
            if os.path.ismount(folder):
                found.append(folder)
                if not was_mounted:
                    taken.callback(give_back, name, settings["address"])
        yield found


def take(name: str) -> None:
    until = time.monotonic() + PATIENCE_S
    while time.monotonic() < until:
        if succeeds(VOLUME, "take", name):
            return
        time.sleep(1)
    run(VOLUME, "take", name)


def give_back(name: str, address: str) -> None:
    """A site without its tables may have its address on no node. The other node may be the one to get it."""
    if not find_present([address]):
        run(VOLUME, "release", name)
