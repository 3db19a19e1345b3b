"""Saves a live file before it is replaced or deleted. Each function raises OSError."""

import os
import time
from contextlib import suppress
from itertools import count

from relais.sqlite import live, snapshots
from relais.sqlite.home import Home, key_of, run_beside, version_in
from relais.sqlite.snapshots import Snapshot
from relais.system.files import remove, sync_path
from relais.system.output import log
from relais.system.process import Failed, run


def keep(home: Home, path: str, best: Snapshot) -> str:
    """For one with changes that no snapshot has. Those from a time when another node had the visitors lie apart."""
    notes = home.known[path]
    own = version_in(notes)
    went_back = bool(own.numbers) and own.went_back(best.version, home.node)
    has_served = notes.get("served_in") == home.boot or os.path.exists(home.file("at-boot", path))
    # All of it is from before later snapshots of this node, so rows that only it has were deleted since.
    if went_back and not has_served and best.version.covers(own):
        return save(home, path, outdated_name(home, path))
    folder = home.kept if notes.get("served") or not own.numbers else f"{home.kept}/without-address"
    for each in (folder, f"{home.kept}/before"):
        live.make_folder(each)
    file = new_name(f"{folder}/", path)
    keep_former(home, path, best, former_of(home, file), went_back=went_back)
    return save(home, path, file)


def keep_former(home: Home, path: str, best: Snapshot, to: str, *, went_back: bool) -> None:
    """Writes the last state that both nodes had: only what was written since is missing."""
    last = snapshots.own_files(home, path)[-1:] if best.version.covers(version_in(home.known[path])) else []
    known = (*snapshots.list_history(home, path), *filter(None, map(snapshots.read_snapshot, last)))
    common = next((one for one in known if best.version.covers(one.version) and is_usable(one)), None)
    if os.path.exists(at_boot := home.file("at-boot", path)) and (went_back or common is None):
        content = (at_boot, "")
    elif common is None:
        return
    else:
        content = (common.base, common.part)
    try:
        run_beside(600, "copy-database", "place", *content, to, "- - -")
    except Failed as error:
        log(f"{path}: {error}")


def is_usable(snapshot: Snapshot) -> bool:
    return not snapshot.is_gone and snapshots.is_sound(snapshot)


def former_of(home: Home, file: str) -> str:
    return f"{home.kept}/before/{os.path.basename(file)}"


def list_of(home: Home, file: str) -> str:
    """Where all nodes get the rows that only this copy has."""
    return f"{home.own}/entries/{os.path.basename(file)}.sql"


def discard(home: Home, file: str) -> None:
    for each in (file, f"{file}.sql", list_of(home, file), former_of(home, file)):
        remove(each)


def new_name(start: str, path: str) -> str:
    return free_name(start + time.strftime("%Y-%m-%dT%H-%M-%S"), f".{key_of(path)}")


def outdated_name(home: Home, path: str) -> str:
    """For a live file that is older than a snapshot. Nothing in it is missing on the site."""
    live.make_folder(f"{home.kept}/outdated")
    return new_name(f"{home.kept}/outdated/", path)


def free_name(start: str, end: str) -> str:
    return next(filter(live.is_absent, (f"{start}{f'-{n}' if n > 1 else ''}{end}" for n in count(1))))


def copy_whole(home: Home, path: str, to: str, limit_s: int) -> None:
    remove(draft := home.file("drafts", path))
    try:
        run_beside(limit_s, "copy-database", "keep", path, draft)
        os.rename(draft, to)
    finally:
        remove(draft)
    sync_path(os.path.dirname(to))


def save(home: Home, path: str, to: str) -> str:
    """A file that SQLite can't read is copied as it is, with its log."""
    try:
        copy_whole(home, path, to, 600)
    except OSError:
        for ending in ("", *(each for each in ("-wal", "-journal") if live.size_of(path + each))):
            run("cp", "-p", "--", path + ending, to + ending)
            sync_path(to + ending)
        sync_path(os.path.dirname(to))
    return to


def set_aside_deleted(home: Home, path: str, seen: str) -> None:
    """For one that was deleted on another node. `relais files restore` finds it where Syncthing puts such files."""
    if live.is_absent(path):
        return
    if live.look(path) != seen:
        raise Failed(f"{path}: written just now")
    folder, name = os.path.split(path)
    stem, ending = (name[: name.rindex(".")], name[name.rindex(".") :]) if "." in name else (name, "")
    os.makedirs(versions := f"{home.state}/versions{folder}", exist_ok=True)
    save(home, path, free_name(f"{versions}/{stem}~{time.strftime('%Y%m%d-%H%M%S')}", ending))
    for each in ("", "-wal", "-shm", "-journal"):
        remove(path + each)
    sync_path(folder)


def copy_at_boot(home: Home, path: str) -> None:
    """Visitors come before this node has heard from another one. If its data are old, only what follows is new."""
    if not home.has_learned() and live.size_of(path) and not os.path.exists(to := home.file("at-boot", path)):
        with suppress(Failed):
            copy_whole(home, path, to, 20)
