"""Installs a version of this package. relais sends this file alone, so it imports nothing of the package.

    install FOLDER DIGEST   standard input has the texts by their paths, as JSON
    compile                 compiles the own version for a new Python, as after an upgrade of Debian

FOLDER has a folder for each version, and the link `current`. A rollback restores only that link.
"""

import fcntl
import glob
import json
import os
import py_compile
import shutil
import sys
import tempfile
from contextlib import suppress
from importlib.util import cache_from_source

# For rollbacks. A version that a process still runs stays, too.
KEPT_VERSIONS = 10


def install(top: str, digest: str) -> None:
    texts: dict[str, str] = json.load(sys.stdin.buffer)
    os.makedirs(top, exist_ok=True)
    version = tempfile.mkdtemp(prefix=f"{digest[:12]}-", dir=top)
    try:
        os.chmod(version, 0o755)
        for name, text in texts.items():
            os.makedirs(os.path.dirname(f"{version}/{name}"), exist_ok=True)
            with open(f"{version}/{name}", "w", encoding="utf-8") as file:
                file.write(text)
        compile_missing(version)
        sync(*(f"{folder}/{name}" for folder, _, names in os.walk(version) for name in (*names, ".")))
    except BaseException:
        shutil.rmtree(version, ignore_errors=True)
        raise
    former = os.path.realpath(f"{top}/current")
    os.symlink(os.path.basename(version), f"{version}.link")
    os.replace(f"{version}.link", f"{top}/current")
    sync(top, os.path.dirname(top))
    remove_old(top, {os.path.realpath(version), former})


def compile_missing(version: str) -> None:
    """Programs write no compiled files: Python would not sync them, and half of one fails each later import."""
    sources = glob.glob(f"{glob.escape(version)}/**/*.py", recursive=True)
    missing = {cache_from_source(each): each for each in sources if not os.path.exists(cache_from_source(each))}
    for compiled, source in missing.items():
        py_compile.compile(source, f"{compiled}.new", doraise=True)
    sync(*(f"{each}.new" for each in missing))
    for compiled in missing:
        os.replace(f"{compiled}.new", compiled)


def remove_old(top: str, needed: set[str]) -> None:
    versions = sorted((each for each in os.scandir(top) if not each.is_symlink()), key=lambda one: one.stat().st_mtime)
    for each in versions[:-KEPT_VERSIONS]:
        if os.path.realpath(each) not in needed:
            with suppress(OSError):
                fcntl.flock(os.open(each, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
                shutil.rmtree(each)


def sync(*paths: str) -> None:
    for path in paths:
        descriptor = os.open(path, os.O_RDONLY)
        os.fsync(descriptor)
        os.close(descriptor)


if __name__ == "__main__":
    os.umask(0o022)
    try:
        if sys.argv[1] == "install":
            install(*sys.argv[2:])
        else:
            compile_missing(os.path.dirname(os.path.realpath(__file__)))
    except (OSError, ValueError, py_compile.PyCompileError) as error:
        sys.exit(f"relais: its programs can't be installed: {error}")
