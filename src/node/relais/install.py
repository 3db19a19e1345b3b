"""Installs a version of this package. relais sends this file alone, so it imports nothing of the package.

    install FOLDER DIGEST   standard input has the texts by their paths, as JSON
    compile                 compiles the own version for a new Python, as after an upgrade of Debian

FOLDER has a folder for each version, and the link `current`. A rollback restores only links.
A version has the modules in relais/, and the programs in programs/. Each program has a link beside FOLDER.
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

# For rollbacks. Those that share their modules count once. A version that a process still runs stays, too.
KEPT_VERSIONS = 10


def install(top: str, digest: str) -> None:
    texts: dict[str, str] = json.load(sys.stdin.buffer)
    programs = {name: texts.pop(name) for name in list(texts) if name.startswith("programs/")}
    os.makedirs(top, exist_ok=True)
    former, links = os.path.realpath(f"{top}/current"), os.path.dirname(top)
    version = tempfile.mkdtemp(prefix=f"{digest[:12]}-", dir=top)
    try:
        os.chmod(version, 0o755)
        add_modules(version, former, texts)
        add_programs(version, former, programs, links)
        sync(*(f"{folder}/{name}" for folder, _, names in os.walk(version) for name in (*names, ".")))
    except BaseException:
        shutil.rmtree(version, ignore_errors=True)
        raise
    put_link(f"{top}/current", os.path.basename(version), f"{version}.link")
    sync(top, links)
    for name in programs:
        put_link(f"{links}/{os.path.basename(name)}", f"{os.path.basename(top)}/current/{name}", f"{version}.link")
    sync(links)
    remove_old(top, {os.path.realpath(version), former})


def add_modules(version: str, former: str, texts: dict[str, str]) -> None:
    """A daemon ends when its modules or its program are other files than at its start. So equal ones are shared."""
    names = glob.glob("relais/**/*.py", root_dir=former, recursive=True)
    if {name: read(f"{former}/{name}") for name in names} == texts:
        shutil.copytree(f"{former}/relais", f"{version}/relais", copy_function=os.link)
    else:
        for name, text in texts.items():
            write(f"{version}/{name}", text, 0o644)
    compile_missing(version)


def add_programs(version: str, former: str, texts: dict[str, str], links: str) -> None:
    """One that is no longer needed stays while it has a link: the apply first stops what uses it."""
    os.mkdir(f"{version}/programs")
    for name in {*texts, *glob.glob("programs/*", root_dir=former)}:
        old, new = f"{former}/{name}", f"{version}/{name}"
        if name not in texts:
            if os.path.islink(f"{links}/{os.path.basename(name)}"):
                os.link(old, new)
        elif read(old) == texts[name] and is_own_program(os.stat(old)):
            os.link(old, new)
        else:
            write(new, texts[name], 0o755)


def is_own_program(found: os.stat_result) -> bool:
    return (found.st_mode & 0o7777, found.st_uid, found.st_gid) == (0o755, os.geteuid(), os.getegid())


def read(path: str) -> str | None:
    with suppress(OSError, ValueError), open(path, encoding="utf-8", newline="") as file:
        return file.read()
    return None


def write(path: str, text: str, mode: int) -> None:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
        # A folder above may hand its group down.
        os.fchown(file.fileno(), -1, os.getegid())
        os.fchmod(file.fileno(), mode)


def put_link(path: str, target: str, temporary: str) -> None:
    os.symlink(target, temporary)
    os.replace(temporary, path)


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
    kept = list(dict.fromkeys(identify_modules(each.path) for each in reversed(versions)))[:KEPT_VERSIONS]
    for each in versions:
        if identify_modules(each.path) not in kept and os.path.realpath(each) not in needed:
            with suppress(OSError):
                fcntl.flock(os.open(each, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
                shutil.rmtree(each)


def identify_modules(version: str) -> int:
    first = f"{version}/relais/__init__.py"
    return os.stat(first if os.path.exists(first) else version).st_ino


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
