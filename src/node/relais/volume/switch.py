"""An apply moves a running stack from its replicated folder onto its volume.

    volume fill NAME     on the node with the address: copies the files while the stack serves
    volume switch NAME   at the next start of the stack: copies the rest, and records that the volume counts
    volume filled NAME   on each node: fails unless the volume counts

Each watcher then ends Syncthing's copies, also if the apply is cut off or undone.
"""

import os
import time

from relais.system.files import remove, touch
from relais.system.output import log
from relais.system.process import Failed
from relais.system.waiting import wait_until
from relais.volume import fill, mount
from relais.volume.drbd import read_drbd
from relais.volume.places import Volume
from relais.volume.rsync import copy_changing_files

# A later start of the stack is not that of the apply, and may have much to copy.
FRESH_S = 120


def fill_while_serving(volume: Volume) -> None:
    with volume.lock("fill"):
        if not wait_until(lambda: is_mirrored(volume), 120, 0.5):
            raise Failed(f"The volume {volume.name} is not complete on both nodes. To see why: relais status")
        try:
            with volume.lock("mount"):
                if fill.is_in_use(volume):
                    return
                mount.finish_release(volume)
                mount.promote(volume)
                fill.begin(volume)
                # If the address moves, `release` finds this process there, and ends it.
                os.chdir(volume.draft)
            took_s = copy_changing_files(volume.folder, volume.draft)
        except OSError:
            os.chdir("/")
            mount.release(volume)
            raise
        touch(mark_of(volume))
    log(f"{volume.folder} is copied. The last pass took {took_s:.1f} s.")


def mark_of(volume: Volume) -> str:
    return f"{volume.run}/filled"


def is_mirrored(volume: Volume) -> bool:
    state, drbd = volume.read_state(), read_drbd(volume)
    return state is not None and len(state["record"]["complete"]) == 2 and drbd.is_connected()


def switch(volume: Volume) -> None:
    """Does nothing unless `fill` has ended here. After a failure, `volume take` finds out which of the two counts."""
    with volume.lock("fill", waits=False), volume.lock("mount"):
        mark = mark_of(volume)
        is_fresh = os.path.exists(mark) and time.time() < os.path.getmtime(mark) + FRESH_S
        remove(mark)
        if not is_fresh or not os.path.ismount(volume.draft):
            return
        try:
            fill.finish(volume)
        except OSError:
            mount.finish_release(volume)
            raise


def confirm(volume: Volume) -> None:
    if not fill.is_in_use(volume):
        mount.release(volume)
        raise Failed(f"{volume.name} still uses its folder. Nothing is lost. To see why: relais logs {volume.name}")


VERBS = {"fill": fill_while_serving, "switch": switch, "filled": confirm}
