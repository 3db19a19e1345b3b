"""Sets a store aside whole, within its folder: on the same disk, a store of any size moves in one step.

A web server may serve the folder, so nobody must guess the name of a copy.
"""

import hashlib
import json
import os
import secrets
import shutil
import time
from pathlib import Path

from relais.system.files import sync_path
from relais.uploads.disk import inspect, make_folders, replace_text
from relais.uploads.settings import Folder
from relais.uploads.sqlite import is_sqlite_file
from relais.uploads.stores import is_open, kind_of

# Of each store, so many spare copies stay.
MAX_KEPT = 3
# Syncthing never copies this folder. Unlike the marker, it outlasts `relais leave` and a change of the disk.
UNMERGED = ".stversions"
# Has the name of the store, for `relais status`.
LABEL = ".relais-store.json"


def keep_spare(folder: Folder, name: str) -> Path | None:
    """For a copy without entries of its own. Returns its new path, or None if there is no such store."""
    path = folder.path / name
    if not _list_parts(folder, name):
        return None
    kept = folder.marker / "kept" / f"{path.name[:50]}-{hashlib.sha256(os.fsencode(name)).hexdigest()[:8]}"
    former = sorted(kept.glob("[0-9]" * 6 + "-*"))
    target = kept / f"{int(former[-1].name[:6]) + 1 if former else 1:06}-{secrets.token_hex(8)}"
    _move_out(folder, name, target / path.name)
    print(f"{path} may be incomplete or old after a takeover. It was moved to {target}.", flush=True)
    for each in former[: 1 - MAX_KEPT]:
        shutil.rmtree(each, ignore_errors=True)
    return target / path.name


def keep_unmerged(folder: Folder, name: str) -> Path | None:
    """Like `keep_spare`, for a copy that may have the only record of an order. Only the admin deletes it."""
    if not _list_parts(folder, name):
        return None
    top = folder.path / UNMERGED / f"{time.strftime('%Y-%m-%d-%H%M%S')}-{secrets.token_hex(8)}"
    make_folders(top)
    try:
        replace_text(top / LABEL, json.dumps({"name": name}))
        _move_out(folder, name, top / name)
    finally:
        if inspect(top / name) is None:
            shutil.rmtree(top)
    print(f"{folder.path / name} may have entries that the other node lacks. It was moved to {top}.", flush=True)
    return top / name


def restore_copy(folder: Folder, name: str, copy: Path) -> None:
    """Uses the former copy again, if the other node has failed before its store arrived."""
    path = folder.path / name
    if kind_of(path) is not None or kind_of(copy) is None:
        return
    keep_unmerged(folder, name)
    for part in [copy] if name else [each for each in copy.iterdir() if each.name != LABEL]:
        _rename(part, path / part.relative_to(copy))
    if not name:
        (copy / LABEL).unlink(missing_ok=True)
    print(f"{path} has not arrived from the other node. This node's older copy is used again.", flush=True)


def _list_parts(folder: Folder, name: str) -> list[Path]:
    """A store at the top of the folder can't move as one."""
    if name:
        return [folder.path / name] if inspect(folder.path / name) else []
    return [each for each in folder.path.iterdir() if folder.is_copied(each.name) and not is_sqlite_file(each)]


def _move_out(folder: Folder, name: str, target: Path) -> None:
    if is_open(folder, name):
        message = f"a program has {folder.path / name} open"
        raise OSError(message)
    for part in _list_parts(folder, name):
        _rename(part, target / part.relative_to(folder.path / name))


def _rename(source: Path, target: Path) -> None:
    make_folders(target.parent)
    if inspect(target) is not None:
        raise FileExistsError(target)
    shutil.move(source, target)
    sync_path(target.parent)
    sync_path(source.parent)
