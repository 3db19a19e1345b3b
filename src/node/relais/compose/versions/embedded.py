"""Finds an embedded database in the volumes of containers. Two versions must not open the same one."""

import os
import stat
import threading
from collections.abc import Iterable, Iterator
from contextlib import suppress

from relais.clients.store_files import engine_of
from relais.compose.container import Container


def find_embedded(containers: Iterable[Container], ending: threading.Event) -> str:
    """Returns the beginning of a sentence about the first one, or nothing. It gives up when the stack ends."""
    written = {
        os.path.normpath(os.path.join(each.path_of(mount), mount.get("below", ""))): mount["kind"]
        for each in containers
        for mount in each.facts["mounts"]
        if not mount["isReadOnly"]
    }
    for top, kind in sorted(written.items()):
        for path in list_files(os.path.realpath(top) if kind == "node" else top):
            if ending.is_set():
                return f"{top} may have a database"
            with suppress(FileNotFoundError):
                found = os.lstat(path)
                # The new version would replace it, and the old one would delete it at its end.
                if stat.S_ISSOCK(found.st_mode) and kind != "node":
                    return f"{path} is a socket"
                if stat.S_ISREG(found.st_mode) and (engine := engine_of(path, found.st_size)):
                    return f"{path} is a file of {engine}"
    return ""


def list_files(top: str) -> Iterator[str]:
    yield top
    for folder, _, names in os.walk(top):
        yield from (f"{folder}/{name}" for name in names)
