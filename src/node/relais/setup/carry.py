"""Carries files from one node to another. Each command reads its order as JSON from standard input.

look        prints the state of each file, and of the disk for it
pack        writes a tar archive to standard output
make-room   keeps a copy of the files that the archive will replace, and moves others there. Prints that folder
"""

import functools
import glob
import json
import os
import re
import shutil
import stat
import sys
import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Any

from relais.contracts.carry import FileRow, KeepOrder, LookOrder, PackOrder
from relais.setup.machine import ROOT
from relais.system.process import PIPE, Failed, Options, Stream, run, start


def as_list(paths: Iterable[str]) -> bytes:
    return b"".join(os.fsencode(path[1:]) + b"\0" for path in paths)


def is_folder(path: str) -> bool:
    return os.path.isdir(ROOT + path) and not os.path.islink(ROOT + path)


def files_below(top: str) -> list[str]:
    found = [top]
    for folder, folders, files in os.walk(ROOT + top) if is_folder(top) else []:
        found.extend(f"{folder[len(ROOT) :]}/{name}" for name in (*folders, *files))
    return found


def database_of(path: str) -> str:
    """SQLite has changes in files beside the database: they belong together."""
    return re.sub(r"-(wal|shm|journal)$", "", path)


@functools.cache
def written_now() -> set[tuple[int, int]]:
    """The mode of such a link tells how its file was opened: proc_pid_fd(5). Containers have other paths for it."""
    found = set()
    for link in glob.glob("/proc/[0-9]*/fd/*"):
        with suppress(OSError):
            if os.lstat(link).st_mode & stat.S_IWUSR:
                file = os.stat(link)
                found.add((file.st_dev, file.st_ino))
    return found


def is_open(path: str) -> bool:
    found = (os.lstat(ROOT + each) for each in {path, database_of(path)} if os.path.lexists(ROOT + each))
    return any((each.st_dev, each.st_ino) in written_now() for each in found)


@functools.cache
def disk_of(folder: str) -> tuple[str, int]:
    real = os.path.realpath(folder)
    return (real, shutil.disk_usage(real).free) if os.path.ismount(real) else disk_of(os.path.dirname(real))


def look(order: LookOrder) -> None:
    rows: list[FileRow] = []
    for path in order["paths"]:
        file = (0, 0, 0)
        with suppress(FileNotFoundError, NotADirectoryError):
            found = os.lstat(ROOT + path)
            if not stat.S_ISDIR(found.st_mode):
                file = (found.st_blocks * 512, max(1, int(found.st_mtime)), found.st_uid)
        rows.append((*file, is_folder(path), is_open(path), *disk_of(os.path.dirname(ROOT + path))))
    json.dump(rows, sys.stdout, separators=(",", ":"))


def pack(order: PackOrder) -> None:
    # 1: a file has changed while it was read. relais status will name it.
    sys.exit(code if (code := pack_into(order, None)) > 1 else 0)


def pack_into(order: PackOrder, output: Stream) -> int:
    """Returns the exit code of tar."""
    named = [*order["paths"], *(path for top in order["whole"] for path in files_below(top))]
    paths = {path for path in named if os.path.lexists(ROOT + path)}
    above = {path[:at] for path in paths for at, sign in enumerate(path) if sign == "/" and at > 0}
    tar = ["tar", "--create", f"--directory={ROOT}/", "--sparse", "--acls", "--xattrs"]
    tar += ["--no-recursion", "--null", "--files-from=-"]
    listed = as_list(sorted(paths if order.get("isAlone") else paths.union(filter(is_folder, above))))
    with start("ionice", "-c", "3", "nice", "-n", "19", *tar, stdin=PIPE, stdout=output) as packing:
        packing.communicate(listed)
    return packing.returncode


def make_room(order: KeepOrder) -> None:
    if kept := keep_files(order, "/var/lib/relais-level.kept"):
        print(kept)
    for folder in sorted(filter(is_folder, order["removed"]), reverse=True):
        if not os.listdir(ROOT + folder) and not os.path.ismount(ROOT + folder):
            os.rmdir(ROOT + folder)


def keep_files(order: KeepOrder, prefix: str) -> str:
    """Returns their folder, if any. It looks again what is there. Nothing is removed before its copy is on the disk."""
    there = [path for path in (*order["replaced"], *order["removed"]) if os.path.lexists(ROOT + path)]
    files = [path for path in there if not is_folder(path)]
    if not files:
        return ""
    for path in filter(is_open, files):
        raise Failed(f"a program has just opened {path}")
    kept = f"{ROOT}{prefix}-{time.strftime('%F-%H%M%S')}"
    while os.path.lexists(kept):
        kept += "+"
    os.mkdir(kept, 0o700)
    copy = ["xargs", "-0", "cp", "--archive", "--parents", f"--target-directory={kept}", "--"]
    run(*copy, stdin=as_list(files), options=Options(cwd=f"{ROOT}/"))
    run("sync", "--file-system", kept)
    for path in set(order["removed"]).intersection(files):
        os.remove(ROOT + path)
    return kept[len(ROOT) :]


def main() -> None:
    verbs: dict[str, Callable[[Any], None]] = {"look": look, "pack": pack, "make-room": make_room}
    try:
        verbs[sys.argv[1]](json.load(sys.stdin))
    except OSError as why:
        sys.exit(str(why))
