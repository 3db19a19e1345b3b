"""Each node's plain folder follows the volume, so that the spare's programs run on recent files, and can be checked.

What is written there reaches no visitor. It is saved before it is replaced, in the volume's home:

    folders                    those that are only a copy on this node. `relais plan` and `hand-over` read it
    copied/HASH                has the time of a folder's last copy
    before-volume-DATE/PATH    what differed when a folder became a copy
    changed-on-spare/PATH      the last content of each file that was written there since
"""

import glob
import os
import shutil
import time
from collections.abc import Collection
from contextlib import suppress

from relais.contracts.volume import BoundFolder
from relais.system.files import read_text, remove, sync_path, write_file
from relais.system.patterns import matcher, patterns_in
from relais.system.process import find, run
from relais.volume import syncthing
from relais.volume.bound import mounts, owners
from relais.volume.places import Volume
from relais.volume.rsync import LEFT_OUT, VANISHED, copy_files

OF_SYNCTHING = (".stfolder", ".stignore", ".stversions")
KEEP_DAYS = 30
# One folder for all that this process sets aside.
BEGAN = time.strftime("%Y%m%d-%H%M%S")


def list_copies(volume: Volume) -> list[str]:
    return read_text(f"{volume.home}/folders").splitlines()


def note_copies(volume: Volume, paths: Collection[str]) -> None:
    if sorted(paths) != list_copies(volume):
        write_file(f"{volume.home}/folders", "".join(f"{path}\n" for path in sorted(paths)))


def stamp_of(volume: Volume, path: str) -> str:
    return f"{volume.home}/copied/{mounts.name_of(path)}"


def note_equal(volume: Volume, path: str) -> None:
    """What changes there from now on is not from the volume."""
    os.makedirs(f"{volume.home}/copied", 0o700, exist_ok=True)
    write_file(stamp_of(volume, path), "")


def forget(volume: Volume, path: str) -> None:
    """The plain folder counts again."""
    note_copies(volume, set(list_copies(volume)) - {path})
    remove(stamp_of(volume, path))


def refresh(name: str, snapshot: str) -> None:
    """Raises Failed."""
    for path in (each["path"] for each in Volume(name).bound):
        with Volume(name).lock("plain"):
            volume = Volume(name)
            folder = next((each for each in volume.bound if each["path"] == path), None)
            if folder and os.path.isdir(snapshot + path) and os.path.isdir(path):
                refresh_folder(volume, folder, snapshot + path)


def refresh_folder(volume: Volume, folder: BoundFolder, source: str) -> None:
    """It needs the lock `plain`."""
    with volume.lock("folders"):
        note_copies(volume, {*list_copies(volume), folder["path"]})
        plain = mounts.open_plain(volume, folder["path"])
    # What this deletes, Syncthing would delete on the other node. The watcher ends it.
    if syncthing.list_users(folder["path"]):
        return
    save_changes(volume, folder, plain, source)
    numbers = owners.find_renumberings(source)
    maps = {kind: ",".join(f"{old}:{new}" for of, old, new in numbers if of == kind) for kind, _, _ in numbers}
    words = [*(f"--{kind}map={text}" for kind, text in maps.items()), *excluding(folder)]
    try:
        copy_files(source, plain, (0, VANISHED), words)
    finally:
        note_equal(volume, folder["path"])


def excluding(folder: BoundFolder) -> list[str]:
    return [f"--exclude={each}" for each in folder["except"]]


def save_changes(volume: Volume, folder: BoundFolder, plain: str, source: str) -> None:
    """Saves the files of the plain folder that neither are in `source`, nor came from the volume."""
    stamp, first = stamp_of(volume, folder["path"]), f"{volume.home}/before-volume-{BEGAN}"
    is_first = not os.path.exists(stamp)
    # Syncthing's marker has only lists of names, unless it has a folder.
    if os.path.isdir(marker := f"{plain}/.stfolder") and not glob.glob(f"{glob.escape(marker)}/*/"):
        run("rm", "-rf", "--one-file-system", f"{plain}/.stignore", marker)
    for name in (each for each in OF_SYNCTHING if os.path.lexists(f"{plain}/{each}")):
        os.makedirs(first + folder["path"], exist_ok=True)
        shutil.move(f"{plain}/{name}", f"{first}{folder['path']}/{name}")
    newer = [] if is_first else ["-cnewer", stamp]
    found = find(plain, "!", "-type", "d", *newer, "-printf", "%P\\0")
    patterns = patterns_in("", [*folder["except"], *LEFT_OUT])
    is_excepted = matcher([*patterns, *(f"{each}/**" for each in patterns)])
    paths = [each for each in map(os.fsdecode, found.split(b"\0")[:-1]) if not is_excepted(f"/{each}")]
    changed = [each for each in paths if describe(f"{plain}/{each}") not in (None, describe(f"{source}/{each}"))]
    later = f"{volume.home}/changed-on-spare"
    if changed:
        os.makedirs(kept := (first if is_first else later) + folder["path"], exist_ok=True)
        how = ("-a", "--force", "--numeric-ids", "--fsync", "--ignore-missing-args", "--from0", "--files-from=-")
        run("rsync", *how, f"{plain}/", kept, stdin="\0".join(changed), codes=(0, VANISHED))
        sync_path(kept)
        if not is_first:
            run("find", later, "!", "-type", "d", "-ctime", f"+{KEEP_DAYS}", "-delete")


def describe(path: str) -> tuple[int, int] | None:
    with suppress(FileNotFoundError, NotADirectoryError):
        found = os.lstat(path)
        return found.st_size, found.st_mtime_ns
    return None
