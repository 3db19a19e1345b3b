"""Replaces and deletes files of live, unless somebody has written to them since they were judged."""

import errno
import os
from contextlib import suppress
from typing import Literal, NamedTuple

from relais.site_content.folders import (
    explained,
    inspect,
    is_folder,
    make,
    move,
    remove,
    run_tool,
    try_rmdir,
    try_unlink,
    written_at,
)
from relais.site_content.live import BLOCK_BYTES, Live, give_like
from relais.site_content.site import Site
from relais.system.output import report


class Change(NamedTuple):
    kind: Literal["bring", "keep and bring", "delete"]
    path: str
    # What was there when it was judged.
    found: os.stat_result | None


def carry_out(site: Site, wanted: str, changes: list[Change]) -> None:
    if not changes:
        return
    remove(site.stage)
    make(site.stage)
    with suppress(OSError):
        os.chmod(site.stage, 0o700)
    staged = {each.path: f"{site.stage}/{number}" for number, each in enumerate(changes) if each.kind != "delete"}
    for path, draft in staged.items():
        copy(f"{wanted}/{path}", draft)
    if staged:
        # Renamed before its bytes are on the disk, a file may be empty after a loss of power.
        run_tool("sync", "-f", site.stage)
    for change in changes:
        folder, name = os.path.split(change.path)
        if not site.live.enter(folder, makes=change.kind != "delete"):
            report(f"stays {change.path}")
            continue
        present = inspect(name, site.live.here)
        # Written to since it was looked at: it is somebody else's by now.
        if stamp_of(present) != stamp_of(change.found):
            continue
        if change.kind == "delete":
            delete(site.live, wanted, change.path)
        else:
            bring(site, change, staged[change.path], present)


def stamp_of(found: os.stat_result | None) -> tuple[int, ...]:
    return () if found is None else (found.st_ino, found.st_size, found.st_mtime_ns, found.st_ctime_ns)


def bring(site: Site, change: Change, draft: str, present: os.stat_result | None) -> None:
    name, here = os.path.basename(change.path), site.live.here
    like = os.fstat(here) if present is None else present
    give_like(draft, like)
    if present is not None:
        # PHP's cache knows a file by its time.
        if (time := written_at(present)) == written_at(os.lstat(draft)):
            set_time(draft, time + 1)
        site.has_replaced_php |= name.endswith((".php", ".phtml", ".inc"))
    if change.kind == "keep and bring":
        kept = site.make_room_to_keep(change.path)
        with explained(kept):
            os.link(name, kept, src_dir_fd=here, follow_symlinks=False)
        report(f"kept {kept}")
    with explained(change.path):
        try:
            os.rename(draft, name, dst_dir_fd=here)
            return
        except OSError as error:
            if error.errno != errno.EXDEV:
                raise
    # Another disk is mounted there.
    beside = f".{name}.relais-new"
    try_unlink(beside, here)
    copy(draft, beside, (here, like))
    move(beside, name, here)


def copy(source: str, target: str, in_live: tuple[int, os.stat_result] | None = None) -> None:
    """With mode and time. In a folder of live, the copy gets the owner of another file, and is on the disk at once."""
    folder, like = in_live or (None, None)
    with explained(source):
        original = open(source, "rb")  # noqa: SIM115
    with original, explained(target):
        found = os.fstat(original.fileno())
        flags = os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW
        with open(os.open(target, flags, found.st_mode & 0o777, dir_fd=folder), "wb") as file:
            while block := original.read(BLOCK_BYTES):
                file.write(block)
            file.flush()
            set_time(file.fileno(), written_at(found))
            if like is not None:
                give_like(file.fileno(), like)
                os.fsync(file.fileno())


def set_time(file: int | str, time: int) -> None:
    with suppress(OSError):
        os.utime(file, (time, time))


def delete(live: Live, wanted: str, path: str) -> None:
    """With the folders above it that relais brought and nobody uses."""
    folder, name = os.path.split(path)
    try_unlink(name, live.here)
    while folder and not is_folder(f"{wanted}/{folder}"):
        folder, name = os.path.split(folder)
        if not (live.enter(folder) and try_rmdir(name, live.here)):
            return
