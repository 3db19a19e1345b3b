"""Folders come onto the volume of a node that serves, and leave it, while its visitors wait."""

import os
import shutil
from collections.abc import Callable, Collection, Iterator
from contextlib import ExitStack, contextmanager

from relais.contracts.volume import BoundFolder
from relais.system.files import read_text, sync_path
from relais.system.held_visitors import Visitors
from relais.system.process import Failed, run
from relais.volume import direct
from relais.volume.bound import folders, mounts, owners, spare, users
from relais.volume.places import RELEASED, Volume
from relais.volume.rsync import copy_changing_files, copy_files, measure

# A request that outlasts this finds its folder read-only. A folder moves only once, so it may be longer than in a move.
PATIENCE_S = 20
# For the homes of `/home/*`, which come and go at any time, and into which no page writes.
HOMES_PATIENCE_S = 1


@contextmanager
def visitors_held(volume: Volume, paths: Collection[str]) -> Iterator[None]:
    """Has the lock `folders`. Raises Failed if the address has left meanwhile."""
    # After `relais twin`, they come to the node's own address until the DNS is changed.
    ports = ["80", "443"] if volume.settings.get("hasWebServer") else []
    visitors = Visitors([*folders.addresses_of(volume), *ports], f"volume{volume.settings['number']}")
    listed = {each["path"] for each in volume.settings.get("folders", [])}
    are_homes = "homesExcept" in volume.settings and all(
        path.startswith("/home/") and path not in listed for path in paths
    )
    with ExitStack() as stack:
        stack.callback(visitors.release)
        if not os.path.exists(folders.mark_of(volume)):
            visitors.end_keep_alive()
            if visitors.hold(has_moved=False):
                visitors.finish_requests(HOMES_PATIENCE_S if are_homes else PATIENCE_S)
        stack.enter_context(volume.lock("folders"))
        if not volume.is_mounted() or read_text(folders.mark_of(volume)) == RELEASED:
            raise Failed(f"The volume {volume.name} has left this node.")
        stack.callback(users.start_stopped, volume, 120)
        yield


def follow(volume: Volume, wanted: Collection[BoundFolder], before_pause: Callable[[], None] = lambda: None) -> None:
    """On a node that serves: the volume gets these folders, and gives back those that its settings have no more."""
    with volume.lock("fill"):
        with volume.lock("folders"):
            unbound = folders.list_unbound(wanted)
            if not folders.is_serving(volume) or not (unbound or folders.needs_work(volume)):
                return
            if wanted or not folders.is_before_volume(volume):
                folders.mount_for(volume, wanted)
            elif not folders.list_dropped(volume):
                folders.admit(volume)
                return
            new = [path for path in unbound if not folders.has_folder(volume, path)]
            views = {path: mounts.open_plain(volume, path) for path in new}
        give_back(volume, folders.list_dropped(volume))
        if views:
            shutil.rmtree(volume.folder + folders.ARRIVING, ignore_errors=True)
            direct.make_room(volume, shutil.disk_usage(volume.folder).used + measure(*views.values()))
        for path, plain in views.items():
            copy_changing_files(plain, folders.make_draft(volume, path))
        if unbound or os.path.exists(folders.mark_of(volume)):
            before_pause()
            with visitors_held(volume, unbound):
                folders.bind(volume, wanted)
                folders.admit(volume)


def give_back(volume: Volume, paths: Collection[str]) -> None:
    """Each becomes a plain folder again, with all its files. The volume is mounted."""
    if not paths:
        return
    with volume.lock("plain"):
        with volume.lock("folders"):
            for path in paths:
                if folders.has_folder(volume, path):
                    os.makedirs(path, exist_ok=True)
            views = {path: mounts.open_plain(volume, path) for path in paths if os.path.isdir(path)}
        moving = {path: plain for path, plain in views.items() if folders.has_folder(volume, path)}
        for path, plain in moving.items():
            owners.renumber(volume.folder + path)
            spare.save_changes(volume, {"path": path, "except": []}, plain, volume.folder + path)
            try:
                copy_changing_files(volume.folder + path, plain)
            finally:
                spare.note_equal(volume, path)
        with visitors_held(volume, paths):
            users.pause_checks(volume)
            users.end_users(volume, list(moving), spares_logins=False)
            try:
                for path, plain in moving.items():
                    mounts.change_to(volume, path, mounts.COVERED)
                    copy_files(volume.folder + path, plain)
                    run("rm", "-rf", volume.folder + folders.LEAVING)
                    os.rename(volume.folder + path, volume.folder + folders.LEAVING)
                    direct.commit(volume)
            finally:
                for path in paths:
                    if folders.has_folder(volume, path):
                        spare.note_equal(volume, path)
                        mounts.change_to(volume, path, mounts.BOUND)
                    else:
                        spare.forget(volume, path)
                        mounts.change_to(volume, path, mounts.PLAIN)
        run("rm", "-rf", volume.folder + folders.LEAVING)
        sync_path(volume.folder)


VERBS: dict[str, Callable[[Volume], None]] = {
    "take": folders.take,
    "release": folders.release,
    "finish": folders.finish,
    "follow": lambda volume: follow(volume, folders.list_wanted(volume)),
}
