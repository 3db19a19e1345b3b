"""Carries files from one node to another. Each command reads its order as JSON from standard input.

pack        writes a tar archive to standard output
make-room   keeps a copy of the files that the archive will replace, and moves others there. Prints that folder
"""

import json
import os
import subprocess
import sys
import time
from collections.abc import Iterable
from typing import Any

ROOT = os.environ.get("RELAIS_ROOT", "")


def as_list(paths: Iterable[str]) -> bytes:
    return b"".join(os.fsencode(path[1:]) + b"\0" for path in paths)


def is_folder(path: str) -> bool:
    return os.path.isdir(ROOT + path) and not os.path.islink(ROOT + path)


def files_below(top: str) -> list[str]:
    found = [top]
    for folder, folders, files in os.walk(ROOT + top) if is_folder(top) else []:
        found.extend(f"{folder[len(ROOT) :]}/{name}" for name in (*folders, *files))
    return found


def pack(order: dict[str, Any]) -> None:
    """`paths` go without their content, `whole` with it. The folders above them go along, for their owners."""
    named = [*order["paths"], *(path for top in order["whole"] for path in files_below(top))]
    paths = {path for path in named if os.path.lexists(ROOT + path)}
    above = {path[:at] for path in paths for at, sign in enumerate(path) if sign == "/" and at > 0}
    tar = ["tar", "--create", f"--directory={ROOT}/", "--sparse", "--no-recursion", "--null", "--files-from=-"]
    listed = as_list(sorted(paths.union(filter(is_folder, above))))
    code = subprocess.run(["ionice", "-c", "3", "nice", "-n", "19", *tar], input=listed, check=False).returncode
    # 1: a file has changed while it was read. relais status will name it.
    sys.exit(code if code > 1 else 0)


def make_room(order: dict[str, Any]) -> None:
    """Looks again what is there. Nothing is removed before its copy is on the disk."""
    there = [path for path in (*order["replaced"], *order["removed"]) if os.path.lexists(ROOT + path)]
    files = [path for path in there if not is_folder(path)]
    if not files:
        return
    kept = f"{ROOT}/var/lib/relais-level.kept-{time.strftime('%F-%H%M%S')}"
    while os.path.lexists(kept):
        kept += "+"
    os.mkdir(kept, 0o700)
    copy = ["xargs", "-0", "cp", "--archive", "--parents", f"--target-directory={kept}", "--"]
    subprocess.run(copy, input=as_list(files), cwd=f"{ROOT}/", check=True)
    subprocess.run(["sync", "--file-system", kept], check=True)
    for path in set(order["removed"]).intersection(files):
        os.remove(ROOT + path)
    print(kept[len(ROOT) :])


if __name__ == "__main__":
    try:
        {"pack": pack, "make-room": make_room}[sys.argv[1]](json.load(sys.stdin))
    except (OSError, subprocess.CalledProcessError) as why:
        sys.exit(str(why))
