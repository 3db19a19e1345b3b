"""Decides for each file how live becomes another version, but for what others changed."""

import os
import stat
from typing import NamedTuple

from relais.site_content.changes import Change, carry_out
from relais.site_content.folders import (
    inspect,
    is_folder,
    list_files,
    list_names,
    read_lines,
    written_at,
)
from relais.site_content.live import Live, has_same_bytes
from relais.site_content.site import Site
from relais.system.output import report


class Versions(NamedTuple):
    """Folders in brought."""

    wanted: str
    # The one that live has been completely.
    base: str | None
    # Those whose files may be in live.
    known: list[str]


def merge(site: Site, to: str, *, is_program: bool) -> None:
    lines = read_lines(site.live_from)
    complete = lines[0] if lines else "-"
    # An empty disk in its place is no program that deletes.
    is_whole = any(os.path.lexists(f"{site.live.path}/{name}") for name in list_names(f"{site.brought}/{complete}"))
    first = complete if is_whole else "-"
    site.note_versions(first, *(name for name in lines if name not in ("-", first, to)), to)
    base = f"{site.brought}/{complete}" if is_whole else None
    versions = Versions(f"{site.brought}/{to}", base, list_known(site, lines))
    paths = sorted(list_files(versions.wanted), key=by_folder)
    changes = [change for path in paths if (change := judge(site.live, path, versions, is_program=is_program))]
    carry_out(site, versions.wanted, changes + find_gone(site.live, versions.wanted, versions.known))
    site.note_versions(to)


def take_out(site: Site) -> None:
    """Deletes all files that relais brought, and that nobody has changed."""
    nothing = f"{site.folder}/.nothing"
    carry_out(site, nothing, find_gone(site.live, nothing, list_known(site, read_lines(site.live_from))))


def list_known(site: Site, names: list[str]) -> list[str]:
    return [folder for name in names if is_folder(folder := f"{site.brought}/{name}")]


def by_folder(path: str) -> tuple[bytes, bytes]:
    return os.path.split(os.fsencode(path))


def judge(live: Live, path: str, versions: Versions, *, is_program: bool) -> Change | None:
    """Returns nothing where the file of live stays as it is."""
    folder, name = os.path.split(path)
    wanted, base = f"{versions.wanted}/{path}", f"{versions.base}/{path}"
    is_unchanged = versions.base is not None and (base == wanted or has_same_bytes(base, wanted))
    # Others may have deleted the whole folder, or have something else at its place. Then the one above counts.
    found = inspect(name, live.here) if live.enter(folder) else None
    is_by_hand = not is_program and is_roots_own(os.fstat(live.here)) and (found is None or is_roots_own(found))
    if found is None:
        return None if is_unchanged and not is_by_hand else Change("bring", path, None)
    brought = inspect(base) if is_unchanged else None
    if brought is not None and (brought.st_size, written_at(brought)) == (found.st_size, written_at(found)):
        return None
    if has_same_bytes(name, wanted, live.here):
        return None
    if any(has_same_bytes(name, f"{each}/{path}", live.here) for each in versions.known):
        return Change("bring", path, found)
    if is_unchanged and not is_by_hand:
        return None
    if not is_by_hand and (not stat.S_ISREG(found.st_mode) or written_at(found) >= written_at(os.lstat(wanted))):
        report(f"stays {path}")
        return None
    return None if stat.S_ISDIR(found.st_mode) else Change("keep and bring", path, found)


def is_roots_own(found: os.stat_result) -> bool:
    """Nobody but root can have written there."""
    return found.st_uid == 0 and not found.st_mode & 0o022


def find_gone(live: Live, wanted: str, known: list[str]) -> list[Change]:
    """Finds the files that relais brought, and that the new version has no more."""
    changes: dict[str, Change] = {}
    unknown = set(read_lines(f"{wanted}.unknown"))
    for version in known:
        for path in list_files(version):
            if path in changes or path in unknown or os.path.lexists(f"{wanted}/{path}"):
                continue
            folder, name = os.path.split(path)
            # Before the comparison, so that a write during it is noticed.
            found = inspect(name, live.here) if live.enter(folder) else None
            if found is not None and has_same_bytes(name, f"{version}/{path}", live.here):
                changes[path] = Change("delete", path, found)
    return [changes[path] for path in sorted(changes, key=by_folder)]
