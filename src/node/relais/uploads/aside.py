"""Takes files out of a copied folder without losing them."""

import os
import re
import time
from collections.abc import Callable
from contextlib import suppress
from itertools import count
from pathlib import Path

from relais.clients.syncthing import Announced
from relais.uploads.decide import is_same
from relais.uploads.disk import inspect, move_file
from relais.uploads.settings import Settings

# Syncthing's names for a conflict copy, with the beginning of a node's id, and for a file that it is fetching.
CONFLICT = re.compile(r"\.sync-conflict-\d{8}-\d{6}-([A-Z2-7]{7})")
DRAFT = re.compile(r"\.syncthing\..*\.tmp", re.DOTALL)
_BEGAN = time.strftime("%Y-%m-%d-%H%M%S")
_BLOCK = 1 << 20


def set_aside(settings: Settings, path: Path, found: os.stat_result) -> bool:
    """Moves a file to where `relais status` names it. Returns False if it has changed since `found`."""
    below = path.relative_to("/")
    target = _first_free(lambda n: settings.state / "kept" / f"files.kept-{_BEGAN}{f'-{n + 1}' if n else ''}" / below)
    return move_file(path, target, found)


def keep_as(settings: Settings, kind: str, path: Path) -> None:
    """Moves a file to `kept_path`, unless it changes meanwhile."""
    if found := inspect(path):
        move_file(path, kept_path(settings, kind, path), found)


def kept_path(settings: Settings, kind: str, path: Path) -> Path:
    """Returns a free name in the folder of this minute. The kinds are those of kept-files.ts."""
    top = f"{kind}.kept-{time.strftime('%Y-%m-%d-%H%M00')}"
    return _first_free(lambda n: settings.state / "kept" / f"{top}{f'-{n + 1}' if n else ''}" / path.relative_to("/"))


def keep_as_version(settings: Settings, path: Path, found: os.stat_result, name: str = "") -> bool:
    """Moves a file to where Syncthing keeps old files, for `relais files restore`, under its name or the given one."""
    folder = settings.state / "versions" / path.parent.relative_to("/")
    stem, ending = split_ending(name or path.name)
    now = time.time()
    target = _first_free(lambda n: folder / f"{stem}~{time.strftime('%Y%m%d-%H%M%S', time.localtime(now - n))}{ending}")
    # A name has at most 255 bytes.
    return move_file(path, target, found) if len(os.fsencode(target.name)) < 256 else set_aside(settings, path, found)


def split_ending(name: str) -> tuple[str, str]:
    """Splits at the last dot, as Syncthing does."""
    stem, dot, ending = name.rpartition(".")
    return (stem, dot + ending) if dot else (name, "")


def drop_conflict_copies(settings: Settings, outdated: dict[Path, Announced]) -> None:
    """Syncthing sees a conflict between a released file and another state of it, and keeps both.

    A copy of the outdated state becomes an old version, and its name leaves `outdated`.
    """
    for parent in {path.parent for path in outdated}:
        for copy in parent.glob("*.sync-conflict-*"):
            stem, _, rest = copy.name.rpartition(".sync-conflict-")
            path = parent / (stem + split_ending(rest)[1])
            known, found = outdated.get(path), inspect(copy)
            if known is None or found is None or not is_same(found.st_size, found.st_mtime, known):
                continue
            if keep_as_version(settings, copy, found, path.name):
                del outdated[path]


def drop_redundant(settings: Settings) -> bool:
    """Deletes each file set aside whose content is in the copied folder again. Returns whether others are left."""
    for top in settings.state.glob("kept/files.kept-*"):
        for parent, folders, files in os.walk(top, topdown=False):
            for kept in (Path(parent, name) for name in files + folders):
                with suppress(OSError):
                    if kept.is_dir() and not kept.is_symlink():
                        kept.rmdir()
                    elif _is_contained(kept, "/" / kept.relative_to(top)):
                        kept.unlink()
        with suppress(OSError):
            top.rmdir()
    return any(settings.state.glob("kept/files.kept-*"))


def _is_contained(kept: Path, live: Path) -> bool:
    """Returns whether the live file begins with all that the kept one has. A power cut leaves zeros for lost data."""
    if kept.is_symlink() or live.is_symlink():
        return kept.readlink() == live.readlink()
    if not live.is_file() or live.stat().st_size < kept.stat().st_size:
        return False
    with kept.open("rb") as ours, live.open("rb") as theirs:
        is_at_end = False
        while block := ours.read(_BLOCK):
            other, data = theirs.read(len(block)), block.rstrip(b"\0")
            if (is_at_end and data) or not other.startswith(data):
                return False
            is_at_end = is_at_end or block != other
    return True


def _first_free(path_of: Callable[[int], Path]) -> Path:
    return next(path for path in map(path_of, count()) if not os.path.lexists(path))
