"""For `relais apply`. Each node runs the same command.

    volume settle NAME           the node that serves has the folders of the settings on the volume, and no others
    volume adopt NAME            it also moves those there that Syncthing has copied so far
    volume adopted NAME          fails if that has not happened
    volume borrow|return NAME    around a migration, for which the address may be on no node yet
    volume lend NAME COMMAND…    runs it on one node, with the folders
"""

import os
import time
from collections.abc import Callable
from contextlib import suppress

from relais.system.files import remove, touch
from relais.system.process import Failed, start, succeeds
from relais.system.waiting import wait_until
from relais.volume import fill, syncthing
from relais.volume.bound import folders, following, spare, users
from relais.volume.drbd import read_drbd
from relais.volume.places import Volume
from relais.volume.record import load_own
from relais.volume.switch import is_mirrored

# In a first apply, the nodes may still make the volume.
PATIENCE_S = 120


def await_complete(volume: Volume) -> None:
    if not wait_until(lambda: (state := volume.read_state()) is not None and state["isComplete"], PATIENCE_S, 0.2):
        raise Failed(f"This node has no complete copy of the volume {volume.name}. To see why: relais status")


def settle(volume: Volume) -> None:
    if not load_own(volume).record.is_in_use:
        await_complete(volume)
    if folders.needs_work(volume):
        await_complete(volume)
        following.follow(volume, folders.list_wanted(volume))


def adopt(volume: Volume) -> None:
    if not folders.is_serving(volume):
        return
    if not wait_until(lambda: is_mirrored(volume), PATIENCE_S, 0.5):
        raise Failed(f"The volume {volume.name} is not complete on both nodes. To see why: relais status")
    owners = {user for each in volume.bound for user in syncthing.list_users(each["path"])}
    units = [f"relais-files@{user}.service" for user in owners]

    def stop_copies() -> None:
        if units and not succeeds("systemctl", "stop", *units):
            raise Failed("Syncthing does not stop.")

    try:
        following.follow(volume, volume.bound, stop_copies)
    finally:
        syncthing.end_for(spare.list_copies(volume))
        for user in (each for each in owners if os.path.exists(f"/etc/relais/files/{each}.xml")):
            succeeds("systemctl", "start", f"relais-files@{user}.service")
    if unbound := folders.list_unbound(volume.bound):
        raise Failed(f"{unbound[0]} is not on the volume, because the address has moved. Nothing is lost.")


def confirm(volume: Volume) -> None:
    """Syncthing goes next. If no node has served during `adopt`, that would end the only replication."""
    if not fill.is_in_use(volume) or (folders.is_serving(volume) and folders.list_unbound(volume.bound)):
        raise Failed(f"{volume.name} still uses its plain folders. Nothing is lost. To see why: relais status")


def borrow(volume: Volume) -> None:
    """Before the volume's unit runs, the plain folders count."""
    if volume.read_state() is None and folders.is_unused(volume):
        return
    if folders.is_serving(volume):
        settle(volume)
    elif folders.list_unbound(folders.list_wanted(volume)):
        await_complete(volume)
        with volume.lock("folders"):
            if not volume.is_mounted():
                touch(f"{volume.run}/borrowed")
            folders.mount_for(volume, folders.list_wanted(volume))
            folders.bind(volume, folders.list_wanted(volume))
            users.start_stopped(volume, 30)


def give_up(volume: Volume) -> None:
    """Unless the address has taken it meanwhile."""
    with volume.lock("loan"):
        if os.path.exists(f"{volume.run}/borrowed") and not folders.is_serving(volume):
            folders.finish(volume)
        remove(f"{volume.run}/borrowed")


def lend(volume: Volume, *command: str) -> None:
    """On the node that has the volume. If none has, the first one takes it."""
    until = time.monotonic() + PATIENCE_S
    wait_until(lambda: volume.read_state() is not None, PATIENCE_S)
    while read_drbd(volume).peer_role != "Primary" and time.monotonic() < until:
        if volume.settings["tunnel"]["end"] == 1 or folders.is_serving(volume):
            with suppress(Failed):
                borrow(volume)
            try:
                if not folders.list_unbound(volume.bound) and volume.is_mounted():
                    if start(*command, stdin=None).wait() != 0:
                        raise SystemExit(1)
                    return
            finally:
                give_up(volume)
        time.sleep(0.1)


VERBS: dict[str, Callable[..., None]] = {
    "settle": settle,
    "adopt": adopt,
    "adopted": confirm,
    "borrow": borrow,
    "return": give_up,
    "lend": lend,
}
