"""Finds the files of a folder that this node must not announce after a boot, before it has heard another node.

Syncthing takes every difference between a folder and its index for the newest change, and sends it. After a power cut
such a difference may be an empty or a missing file. On a restored machine it may be a week old.
"""

import os
import stat
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace

from relais.clients.syncthing import Indexed
from relais.uploads.aside import set_aside
from relais.uploads.boot import Boot
from relais.uploads.checkpoint import CLEAN, read_checkpoint
from relais.uploads.decide import is_same
from relais.uploads.disk import inspect, walk
from relais.uploads.record import MAX_HELD, FolderRecord
from relais.uploads.settings import Folder, Settings
from relais.uploads.sqlite import is_sqlite_file

# Linux writes a file to the disk after 30 s. This bounds the doubt if the checkpoint is old or missing.
MAX_UNWRITTEN_S = 120


def examine(
    settings: Settings, folder: Folder, boot: Boot, before: FolderRecord | None, index: dict[str, Indexed] | None
) -> FolderRecord:
    """Returns what is to be held. Without an index the differences are unknown, so that is everything."""
    record = replace(before or FolderRecord(boot.name), boot=boot.name, is_behind=True, is_learning=True)
    checkpoint = CLEAN if before is None or folder.has_snapshots else read_checkpoint(settings.state, before.boot)
    record.had_visitors = checkpoint.had_visitors or (record.is_holding and record.had_visitors)
    unseen = dict(index or {})
    differing, late, empty = set(record.held), {}, []
    for name, found in _list_files(folder):
        indexed = unseen.pop(name, None)
        if stat.S_ISDIR(found.st_mode) and (indexed is None or indexed.kind == "folder"):
            continue  # It has no content to lose.
        # SQLite's files are never in the index, and have their own protection.
        if indexed is None and not folder.has_snapshots and is_sqlite_file(folder.path / name):
            continue
        if found.st_size == 0:
            empty.append((found.st_ctime, name))
        if boot.includes(found.st_ctime):
            continue
        if not _matches(found, indexed):
            differing.add(name)
        if stat.S_ISREG(found.st_mode) and checkpoint.doubts(found):
            late[name] = found.st_ctime_ns
    record.suspects = {**record.suspects, **_newest(late, max(boot.began_at, checkpoint.flushed_until))}
    names = differing | record.suspects.keys() | {name for name in unseen if folder.is_copied(name)}
    if before is None and not folder.has_snapshots:
        # Under a relais without these programs, a power cut left empty files that the other nodes never heard of.
        names |= {name for _, name in sorted(empty, reverse=True)[: max(MAX_HELD - len(names), 0)]}
    record.holds_all = record.holds_all or index is None or len(names) > MAX_HELD
    record.held = [] if record.holds_all else sorted(names)
    return record


def remove_empty_suspects(settings: Settings, folder: Folder, record: FolderRecord) -> None:
    """Visitors must not get these while the other nodes are away. Their names are held, so this is no deletion."""
    for name in record.held:
        found = inspect(folder.path / name)
        if found is not None and found.st_size == 0 and record.suspects.get(name) == found.st_ctime_ns:
            set_aside(settings, folder.path / name, found)


def _list_files(folder: Folder) -> Iterator[tuple[str, os.stat_result]]:
    """Yields files, links and folders. Syncthing copies nothing else."""
    for name, entry in walk(folder):
        if entry.is_symlink() or entry.is_file() or entry.is_dir():
            with suppress(FileNotFoundError, PermissionError):
                yield name, entry.stat(follow_symlinks=False)


def _matches(found: os.stat_result, indexed: Indexed | None) -> bool:
    if indexed is None or stat.S_ISDIR(found.st_mode):
        return False
    if stat.S_ISLNK(found.st_mode):
        return indexed.kind == "link"
    return indexed.kind == "file" and is_same(found.st_size, found.st_mtime, indexed)


def _newest(ctimes_ns: dict[str, int], latest_at: float) -> dict[str, int]:
    """Returns the files of the last minutes. A file from a time when the clock was ahead does not count for the end."""
    ended_at = min(max(ctimes_ns.values(), default=0) / 1e9, latest_at)
    return {name: at for name, at in ctimes_ns.items() if at / 1e9 > ended_at - MAX_UNWRITTEN_S}
