"""A snapshot of a mirrored volume, for backups and trials, and the owners of its folders."""

import json
import os
from collections.abc import Iterator
from contextlib import contextmanager

from relais.system.paths import PROGRAMS
from relais.system.process import PIPE, Failed, start

# Of a service's folder: {"user": [NAME, NUMBER…], "group": […]}. While its files get another number, it has both.
OWNER = "trusted.relais.owner"


def read_owner(folder: str) -> dict[str, list[str]]:
    """The numbers are those of the node that has served last. Only root can write them."""
    return dict(json.loads(os.getxattr(folder, OWNER))) if OWNER in os.listxattr(folder) else {}


@contextmanager
def volume_snapshot(name: str, folder: str) -> Iterator[None]:
    """`folder` must not exist, or be empty. It shows the volume as after a power cut, and changes are discarded.

    Raises Failed at the start if this node may be behind, and at the end if what was read may be wrong.
    """
    with start(f"{PROGRAMS}/volume", "snapshot", name, folder, stdin=PIPE, stdout=PIPE, stderr=PIPE) as process:
        assert process.stdout is not None
        is_shown = bool(process.stdout.readline())
        try:
            if is_shown:
                yield
        finally:
            error = process.communicate()[1].decode(errors="replace").strip()
    if process.returncode != 0 or not is_shown:
        raise Failed(error or f"The snapshot of the volume {name} has failed.")
