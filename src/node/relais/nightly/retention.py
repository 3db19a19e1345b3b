"""Decides which backups are deleted: by their age, for room, and after new versions of a stack."""

import time

from relais.nightly.folder import Folder
from relais.system.output import log
from relais.system.process import Failed

# Never taken from the disk: a full one stops the database.
SPARE_BYTES = 1 << 30
# A backup may be that much larger than the one before it.
GROWTH = 1.3
MOST_OF_STACK = 2


def delete_old(folder: Folder, keep_days: int) -> None:
    """There is one backup a night: as many good ones as it keeps days stay, so that a wrong clock deletes none."""
    backups = folder.list_backups()
    good = [each for each in backups if each["isGood"]]
    if not good:
        return
    nightly = [each for each in good if not each.get("stack")]
    staying = {each["name"] for each in (good[0], *nightly[:keep_days])}
    for each in backups:
        is_old = each["at"] < int(time.time()) - keep_days * 86400
        if is_old and each["name"] not in staying and folder.is_own(each["name"]):
            folder.delete(each["name"])


def delete_older_of_stack(folder: Folder, stack: str, newest: str) -> None:
    good = [each for each in folder.list_good() if folder.is_own(each["name"])]
    others = [each for each in good if each.get("stack") == stack and each["name"] != newest]
    for each in others[MOST_OF_STACK - 1 :]:
        # Point-in-time recovery begins at the oldest backup.
        if each is not good[-1]:
            folder.delete(each["name"])


def make_room(folder: Folder, data_bytes: int) -> list[str]:
    """Deletes the oldest backups if that makes enough room; else none. The last good one always stays.

    Those before new versions of stacks go first. Returns their names.
    """
    backups = folder.list_backups()
    last = next((each for each in backups if each["isGood"]), None)
    # A database that was backed up here before takes about as much as then; else as much as its data.
    needed = data_bytes
    if last and last.get("dataBytes"):
        needed = int(GROWTH * last["bytes"] * data_bytes / last["dataBytes"])
    free = folder.measure_free()
    old = [each for each in reversed(backups) if each is not last and folder.is_own(each["name"])]
    lacking = needed + SPARE_BYTES - free
    names = []
    for each in sorted(old, key=lambda each: not each.get("stack")):
        if lacking > 0:
            names.append(each["name"])
            lacking -= folder.measure(each["name"])
    if lacking > 0:
        raise Failed(
            f"{folder.path} has {format_size(free)} free, and a backup needs {format_size(needed)} "
            f"beside the {format_size(SPARE_BYTES)} that stay free for the database."
        )
    for name in names:
        folder.delete(name)
        log(f"{name} is deleted: {folder.path} has no room for another backup beside it.")
    return names


def format_size(size: int) -> str:
    return f"{size / 1e9:.1f} GB" if size >= 1e9 else f"{size / 1e6:.0f} MB"
