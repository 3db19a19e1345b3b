"""Takes and releases the folders of a service with its address. Each function is safe to repeat.

While they may be missing, a mark in paths.BEHIND lets the web server answer 503, and keeps jobs from starting.
"""

import os
from collections.abc import Collection
from contextlib import suppress

from relais.contracts.volume import BoundFolder
from relais.system import answer_queue
from relais.system.addresses import find_held
from relais.system.files import read_text, remove, write_file
from relais.system.nftables import refuse_visitors
from relais.system.paths import BEHIND
from relais.volume import direct, fill, mount
from relais.volume.bound import mounts, owners, spare, users
from relais.volume.drbd import read_drbd
from relais.volume.places import RELEASED, Volume
from relais.volume.record import load_own
from relais.volume.rsync import copy_files, measure

# On the volume: files on their way onto it, and off it.
ARRIVING, LEAVING = "/.arriving", "/.leaving"
# site_content/site.py
VERSIONS_OF_SITE = "trusted.relais.from"


def mark_of(volume: Volume) -> str:
    return f"{BEHIND}/volume-{volume.name}"


def refuse(volume: Volume, why: str) -> None:
    os.makedirs(BEHIND, mode=0o755, exist_ok=True)
    write_file(mark_of(volume), why, mode=0o644, is_durable=False)


def admit(volume: Volume) -> None:
    if os.path.exists(closed := f"{volume.run}/closed"):
        refuse_visitors(f"inet relais_volume_{volume.settings['number']}", [])
        remove(closed)
    remove(mark_of(volume))


# ---- The steps of a hand-over ----
def take(volume: Volume) -> None:
    """Raises Failed if this node may be behind. The watcher then tries again."""
    with volume.lock("loan"), volume.lock("folders"):
        remove(f"{volume.run}/borrowed")
        try:
            # A server that `relais twin` has copied serves at its own address meanwhile.
            if not is_before_volume(volume):
                refuse(volume, "waits")
                mount_for(volume, list_wanted(volume))
                bind(volume, list_wanted(volume))
        except OSError:
            if not is_unused(volume):
                refuse(volume, "waits")
                write_file(f"{volume.run}/closed", "", is_durable=False)
                # The web server and ssh read the mark. A server such as Dovecot would use the old files.
                ports = (22, 80, 443) if volume.settings.get("hasWebServer") else ()
                refuse_visitors(f"inet relais_volume_{volume.settings['number']}", addresses_of(volume), ports)
                raise
        finally:
            users.start_stopped(volume, 120)
        admit(volume)


def release(volume: Volume) -> None:
    """The covers stay, because a late request may still write. Downloads go on if no write can have been lost."""
    with volume.lock("folders"):
        if not volume.is_mounted():
            mount.release(volume)
            return
        refuse(volume, RELEASED)
        users.pause_checks(volume)
        was_muted = os.path.exists(volume.muted)
        mount.release(volume)
        drbd = read_drbd(volume)
        if not was_muted and drbd.is_connected() and drbd.peer_disk == "UpToDate":
            answer_queue.end(volume.settings["number"])
            remove(f"{volume.run}/queues")


def finish(volume: Volume) -> None:
    """When the address is gone."""
    try:
        release(volume)
    finally:
        with volume.lock("folders"):
            if os.path.exists(f"{volume.run}/queues"):
                answer_queue.end_connections(addresses_of(volume))
                answer_queue.end(volume.settings["number"])
                remove(f"{volume.run}/queues")
            for path in {*spare.list_copies(volume), *(each["path"] for each in volume.bound)}:
                mounts.change_to(volume, path, mounts.PLAIN)
            admit(volume)
            users.start_stopped(volume, 30)


def addresses_of(volume: Volume) -> list[str]:
    return [volume.settings["address"], *volume.settings.get("moreAddresses", [])]


def list_wanted(volume: Volume) -> list[BoundFolder]:
    return [each for each in volume.bound if not each.get("isCopied")]


def is_before_volume(volume: Volume) -> bool:
    """Syncthing still copies all its folders."""
    return not list_wanted(volume) and not volume.is_mounted() and fill.confirm_folder(volume)


def is_unused(volume: Volume) -> bool:
    """The arbiter says that no node has had the volume yet. So the plain folders are all that there is."""
    with suppress(OSError):
        return not spare.list_copies(volume) and not fill.is_in_use(volume)
    return False


def mount_for(volume: Volume, folders: Collection[BoundFolder]) -> None:
    if volume.is_mounted() or load_own(volume).record.is_in_use:
        mount.take(volume)
    else:
        mount.take(volume, measure(*(each["path"] for each in folders if os.path.isdir(each["path"]))))


def has_folder(volume: Volume, path: str) -> bool:
    """Raises OSError if the volume does not answer."""
    with suppress(FileNotFoundError):
        return bool(os.lstat(volume.folder + path))
    return False


def bind(volume: Volume, wanted: Collection[BoundFolder]) -> None:
    """Binds those that the volume has. It gets the `wanted` ones that it lacks. No visitor may be served meanwhile."""
    known = {*spare.list_copies(volume), *(each["path"] for each in volume.bound)}
    paths = [path for path in sorted(known) if has_folder(volume, path)]
    new = [each["path"] for each in wanted if each["path"] not in paths and os.path.isdir(each["path"])]
    missing = [path for path in (*paths, *new) if mounts.state_of(path) != mounts.BOUND]
    for path in missing:
        os.makedirs(path, exist_ok=True)
        if path not in new:
            owners.renumber(volume.folder + path)
    if new:
        users.pause_checks(volume)
    queue_answers(volume)
    users.end_users(volume, missing, spares_logins=True)
    if new:
        move_onto_volume(volume, new)
    # Before the mount, so that no snapshot of SQLite ever replaces a database on the volume.
    spare.note_copies(volume, {*spare.list_copies(volume), *missing})
    for path in missing:
        mounts.change_to(volume, path, mounts.BOUND)
        if VERSIONS_OF_SITE in os.listxattr(path) and (names := os.getxattr(path, VERSIONS_OF_SITE)):
            write_file(f"{path}.from", names, mode=0o644)


def queue_answers(volume: Volume) -> None:
    write_file(f"{volume.run}/queues", "", is_durable=False)
    answer_queue.keep(volume.settings["number"], answer_queue.of_addresses(addresses_of(volume)))


# ---- Onto the volume ----
def move_onto_volume(volume: Volume, paths: Collection[str]) -> None:
    try:
        for path in paths:
            mounts.change_to(volume, path, mounts.COVERED)
        for path in paths:
            plain, draft = mounts.open_plain(volume, path), make_draft(volume, path)
            copy_files(plain, draft)
            owners.note_owner(draft)
            spare.note_equal(volume, path)
        for path in paths:
            os.makedirs(os.path.dirname(volume.folder + path), 0o755, exist_ok=True)
            os.rename(volume.folder + ARRIVING + path, volume.folder + path)
        direct.commit(volume)
    except OSError:
        for path in (each for each in paths if not has_folder(volume, each)):
            spare.forget(volume, path)
            mounts.change_to(volume, path, mounts.PLAIN)
        raise


def make_draft(volume: Volume, path: str) -> str:
    os.makedirs(draft := volume.folder + ARRIVING + path, exist_ok=True)
    return draft


def is_serving(volume: Volume) -> bool:
    return bool(find_held([volume.settings["address"]])) and read_text(mark_of(volume)) != RELEASED


def list_unbound(folders: Collection[BoundFolder]) -> list[str]:
    states = mounts.read_states(each["path"] for each in folders)
    return [path for path, state in states.items() if state != mounts.BOUND and os.path.isdir(path)]


def list_dropped(volume: Volume) -> list[str]:
    return sorted(set(spare.list_copies(volume)) - {each["path"] for each in volume.bound})


def needs_work(volume: Volume) -> bool:
    is_behind = os.path.exists(mark_of(volume))
    return is_serving(volume) and bool(is_behind or list_dropped(volume) or list_unbound(list_wanted(volume)))
