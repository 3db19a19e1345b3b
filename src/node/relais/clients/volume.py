"""A snapshot of a mirrored volume, for backups and trials. volume/commands.py takes it."""

from collections.abc import Iterator
from contextlib import contextmanager

from relais.system.paths import PROGRAMS
from relais.system.process import PIPE, Failed, start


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
