"""Ends mirrored volumes. relais sends this module, and each verb is safe to repeat.

    dissolve check NAME…     for `relais leave`: fails unless this node can keep just these volumes
    dissolve prepare NAME…   their stacks no longer start while their data are in an image
    dissolve keep NAME…      makes a plain folder of each, and starts its stack on that
    dissolve abandon NAME…   on another node: ends the mirror, and sets the images aside
"""

import glob
import os
import shutil
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from relais.system import answer_queue
from relais.system.files import remove, sync_path, write_file
from relais.system.paths import PROGRAMS
from relais.system.process import Failed, run, succeeds
from relais.volume import disks, fill, mount
from relais.volume.bound import folders, mounts, spare
from relais.volume.drbd import TUNNEL, TUNNEL_UNIT, Drbd, configuration_file, read_drbd
from relais.volume.places import HOME, Volume
from relais.volume.record import load_own
from relais.volume.rsync import copy_changing_files, copy_files

SETTINGS, UNITS = "/etc/relais/volumes", "/etc/systemd/system"
# `relais leave` deletes this folder last.
MARKS = "/var/lib/relais"


def main() -> None:
    verb, *names = sys.argv[1:]
    try:
        {"check": check, "prepare": prepare, "keep": keep, "abandon": abandon}[verb](names)
    except OSError as error:
        sys.exit(str(error))


# ---- Before the cluster ends ----
def check(names: list[str]) -> None:
    """Each message has its remedy in the second line."""
    present = {os.path.basename(path).removesuffix(".json") for path in glob.glob(f"{SETTINGS}/*.json")}
    if differing := sorted(present ^ set(names)):
        where = "cluster" if differing[0] in present else "file"
        raise Failed(f"Only in the {where}, {differing[0]} has a mirrored volume.\nUse the file that was applied.")
    waiting = [volume for volume in map(Volume, names) if not is_copied(volume)]
    for volume in waiting:
        if fill.is_replicated_folder(volume) or any(each.get("isCopied") for each in volume.bound):
            raise Failed(f"{volume.folder} is on its way to a mirrored volume.\nFinish that first: relais apply")
        refuse_incomplete(volume)
    # The draft of a run that was cut off is deleted first.
    refuse_without_room([each for each in waiting if not each.bound and not os.path.exists(draft_of(each))])


def refuse_incomplete(volume: Volume) -> None:
    """After `prepare`, the watcher may be gone. No other node can have gone on: they are in standby, or off."""
    own, state = load_own(volume), volume.read_state()
    is_confirmed = os.path.exists(guard_of(volume)) or (state is not None and state["isComplete"])
    if not is_confirmed or volume.node not in own.record.complete or own.is_doubtful:
        remedy = f"Wait until relais status shows a complete copy, or type: relais leave --keep {volume.peer}"
        raise Failed(f"It may lack the newest data of {volume.folder}.\n{remedy}")


def refuse_without_room(volumes: list[Volume]) -> None:
    """Where a volume is not mounted, only the size of its image is known."""
    if not volumes:
        return
    used = (
        shutil.disk_usage(each.folder).used if each.is_mounted() else os.path.getsize(disks.image_of(each, "data"))
        for each in volumes
    )
    top = os.path.dirname(volumes[0].folder)
    needed = sum(used) + disks.RESERVE
    free = shutil.disk_usage(top if os.path.exists(top) else os.path.dirname(top)).free
    if free < needed:
        sizes = f"{needed / disks.GIB:.1f} GiB free, and has {free / disks.GIB:.1f} GiB"
        raise Failed(f"For plain copies of the volumes, {top} needs {sizes}.\nMake room there.")


def prepare(names: list[str]) -> None:
    """After a boot, the unit of the plain server would start a stack on empty folders."""
    check(names)
    for volume in map(Volume, names):
        os.makedirs(os.path.dirname(guard_of(volume)), exist_ok=True)
        text = f"""# Made by relais leave, until it has copied the volume. Visitors wait meanwhile.
[Unit]
ConditionPathExists=!{volume.home}
[Service]
ExecStopPost=
ExecStopPost={PROGRAMS}/stack down {volume.name}
"""
        write_file(guard_of(volume), text, mode=0o644)
    run("systemctl", "daemon-reload")


def guard_of(volume: Volume) -> str:
    return f"{UNITS}/compose-{volume.name}.service.d/relais-volume.conf"


# ---- The kept node ----
def keep(names: list[str]) -> None:
    for volume in map(Volume, names):
        if volume.bound:
            keep_folders(volume)
            continue
        unit = f"compose-{volume.name}.service"
        if not is_copied(volume):
            refuse_incomplete(volume)
            if os.path.exists(draft_of(volume)):
                shutil.rmtree(draft_of(volume))
            refuse_without_room([volume])
            # Programs whose writes wait can't be stopped.
            if drbd_of(volume).is_suspended:
                mount.release(volume)
            if volume.is_mounted():
                copy_changing_files(volume.folder, draft_of(volume))
            run("systemctl", "stop", unit)
            try:
                end_mirror(volume)
                copy_image(volume)
            except OSError as error:
                raise Failed(f"{error}\n{volume.name} is stopped. Its data are safe in {volume.home}.") from error
            for mark in copied_marks(volume):
                write_file(mark, "")
        if os.path.exists(draft_of(volume)):
            fill.set_folder_aside(volume)
            os.rename(draft_of(volume), volume.folder)
            sync_path(os.path.dirname(volume.folder))
        answer_queue.end(volume.settings["number"])
        set_home_aside(volume.name)
        remove_guard(volume)
        run("systemctl", "daemon-reload")
        run("systemctl", "start", unit)
    end_tunnel()
    # `relais leave` names a stack that gives no page at its end.
    for name in (each for each in names if not Volume(each).bound):
        succeeds(f"{PROGRAMS}/stack", "await", name, limit_s=300)


def keep_folders(volume: Volume) -> None:
    """The watcher gives them back when it is disabled. After a boot, they are still in the image."""
    if os.path.exists(volume.home):
        refuse_incomplete(volume)
        end_mirror(volume)
        with opened_image(volume) as top:
            for folder in (each for each in volume.bound if top and os.path.isdir(top + each["path"])):
                os.makedirs(folder["path"], exist_ok=True)
                spare.refresh_folder(volume, {"path": folder["path"], "except": []}, top + folder["path"])
                # The site may write there before the image is set aside.
                os.rename(top + folder["path"], f"{top}/.left-{mounts.name_of(folder['path'])}")
        mounts.close_plain(volume)
        set_home_aside(volume.name)
    remove_guard(volume)


def remove_guard(volume: Volume) -> None:
    remove(guard_of(volume))
    with suppress(OSError):
        os.rmdir(os.path.dirname(guard_of(volume)))


def draft_of(volume: Volume) -> str:
    return f"{os.path.dirname(volume.folder)}/.{volume.name}.leaving"


def copied_marks(volume: Volume) -> tuple[str, str]:
    """The first one outlasts the image. The second one is never that of an earlier image."""
    return f"{MARKS}/volume-{volume.name}.copied", f"{volume.home}/copied"


def is_copied(volume: Volume) -> bool:
    """The draft is complete, or is the folder already. The stack may have written there since."""
    of_node, of_image = copied_marks(volume)
    if volume.bound:
        return not os.path.exists(volume.home)
    return os.path.exists(of_image if os.path.exists(volume.home) else of_node)


def copy_image(volume: Volume) -> None:
    with opened_image(volume) as top:
        if top:
            os.makedirs(os.path.dirname(draft_of(volume)), exist_ok=True)
            copy_files(top, draft_of(volume))


@contextmanager
def opened_image(volume: Volume) -> Iterator[str]:
    """Yields nothing for a volume that was never in use."""
    image, top = disks.image_of(volume, "data"), f"{volume.run}/image"
    if fill.read_label(image) in (None, fill.UNFINISHED) and not load_own(volume).record.is_in_use:
        yield ""
        return
    os.makedirs(top, exist_ok=True)
    run("mount", "-t", "ext4", "-o", "loop,noatime,nodev", image, top)
    try:
        yield top
    finally:
        succeeds("umount", "--lazy", top)


# ---- Each node ----
def abandon(names: list[str]) -> None:
    """An apply that removes a node has ended the mirror there, and deleted its settings."""
    for name in names:
        if os.path.exists(f"{SETTINGS}/{name}.json"):
            end_mirror(Volume(name))
        set_home_aside(name)
    end_tunnel()


def end_mirror(volume: Volume) -> None:
    """The watcher does most of it when it stops, but it may not run, and reports no failure."""
    # The backups may have a snapshot, and a run that was cut off the image itself.
    succeeds("systemctl", "stop", "relais-offsite.service", "relais-offsite-test.service")
    succeeds("umount", "--lazy", f"{volume.run}/image")
    run("systemctl", "disable", "--now", f"relais-volume-{volume.name}.service")
    if drbd_of(volume).role:
        (folders.finish if volume.bound else mount.release)(volume)
        run("drbdsetup", "down", volume.resource, limit_s=120)
    mounts.close_plain(volume)
    disks.detach(volume)
    remove(configuration_file(volume))


def drbd_of(volume: Volume) -> Drbd:
    """After a boot without the watcher, the kernel has no DRBD."""
    run("modprobe", "drbd")
    return read_drbd(volume)


def set_home_aside(name: str) -> None:
    """No later cluster takes it for current, because no volume has a dot in its name."""
    if os.path.exists(f"{HOME}/{name}"):
        os.rename(f"{HOME}/{name}", f"{HOME}/{name}.left-{time.strftime('%Y%m%d-%H%M%S')}")
        sync_path(HOME)


def end_tunnel() -> None:
    succeeds("systemctl", "stop", TUNNEL_UNIT)
    if os.path.exists(f"/sys/class/net/{TUNNEL}"):
        run("ip", "link", "delete", TUNNEL)
