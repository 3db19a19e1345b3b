"""Recognises embedded stores by their content. Their files belong together, but Syncthing copies them one by one."""

import fcntl
import hashlib
import os
import re
import stat
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from relais.uploads.disk import inspect, walk
from relais.uploads.settings import Folder

GIT, SUBVERSION = "git", "Subversion"
# A folder that gets one of these names may have become a store.
_SIGN = re.compile(r"CURRENT|MANIFEST-\d+|IDENTITY|index_meta\.json|segments_[0-9a-z]+|HEAD|objects|refs|fs-type")
# They follow the header of the first page: `magic` of bbolt, MDB_MAGIC of LMDB.
_PAGE_MAGIC = {bytes.fromhex("edda0ced"): "bbolt", bytes.fromhex("dec0efbe"): "LMDB"}
# CodecUtil.CODEC_MAGIC, and the name of the codec.
_LUCENE = bytes.fromhex("3fd76c17") + b"\x08segments"


def find_stores(folder: Folder, names: set[str]) -> dict[str, str]:
    """Returns name → kind of the stores that these names are, or are a sign of. The top of the folder is ''."""
    found = {}
    for name in names:
        parent, _, base = name.rpartition("/")
        with suppress(PermissionError):
            if _SIGN.fullmatch(base) and (kind := kind_of(folder.path / parent)):
                found[parent] = kind
            elif kind := _kind_of_file(folder.path / name):
                found[name] = kind
    return found


def kind_of(path: Path) -> str | None:
    """Returns the name of the library that wrote this folder or file."""
    if not path.is_dir():
        return _kind_of_file(path)
    if re.match(rb"ref: refs/|[0-9a-f]{40}", _head(path / "HEAD")) and (path / "objects").is_dir():
        return GIT
    if _head(path / "fs-type") == b"fsfs\n":
        return SUBVERSION
    if re.match(rb'\{"storage":"\w*","index_type":', _head(path / "index_meta.json")):
        return "bleve"
    if re.fullmatch(rb"MANIFEST-\d+\n", _head(path / "CURRENT")):
        return "RocksDB" if (path / "IDENTITY").exists() else "LevelDB"
    return "Lucene" if any(_head(each).startswith(_LUCENE) for each in path.glob("segments_*")) else None


def _kind_of_file(path: Path) -> str | None:
    """Both kinds consist of whole pages, so hardly any other file is opened."""
    found = inspect(path)
    if found is None or found.st_size < 8192 or found.st_size % 4096:
        return None
    return _PAGE_MAGIC.get(_head(path)[16:20])


def _head(path: Path) -> bytes:
    found = inspect(path)
    if found is not None and stat.S_ISREG(found.st_mode):
        with suppress(FileNotFoundError), path.open("rb", buffering=0) as file:
            return file.read(64)
    return b""


def store_above(name: str, stores: dict[str, str]) -> str | None:
    """Returns the nearest store that has this name in it."""
    while name:
        name = name.rpartition("/")[0]
        if name in stores:
            return name
    return None


def is_within(name: str, stores: Iterable[str]) -> bool:
    """Returns whether the name is one of these stores, or is in one."""
    return any(not store or f"{name}/".startswith(f"{store}/") for store in stores)


def lock_of(name: str) -> str:
    """Returns the lock file of an LMDB. It lists the processes of one node, and is made again if it is missing."""
    return re.sub(r"(\A|/)data\.mdb-lock\Z", r"\1lock.mdb", f"{name}-lock")


def list_rebuilt(folder: Folder, stores: dict[str, str]) -> list[str]:
    """Returns those that a program makes again if they are missing. relais.yaml may name a store of any kind."""
    named = {name: answer for name, answer in folder.answers.items() if answer == "rebuilt"}
    known = [name for name, kind in stores.items() if _is_of_gitea(folder, name, kind)]
    return sorted(name for name in [*named, *known] if name and store_above(name, named) is None)


def _is_of_gitea(folder: Folder, name: str, kind: str) -> bool:
    """Gitea and Forgejo begin their search indexes and their queue again."""
    path = folder.path / name
    if name in folder.answers:
        return False
    if kind == "bleve":
        return path.name in {"issues.bleve", "repos.bleve"} and (path / "rupture_meta.json").exists()
    signs = ("indexers/issues.bleve", "jwt/private.pem")
    is_queue = kind == "LevelDB" and path.parts[-2:] == ("queues", "common")
    return is_queue and any((path.parent.parent / sign).exists() for sign in signs)


def fingerprint(folder: Folder, name: str) -> str:
    """Is the same on two nodes if all files have arrived, and no others are there."""
    files = sorted((each, found.st_size, found.st_mtime_ns) for each, found in _list_files(folder, name))
    locks = {lock_of(each) for each, _, _ in files}
    return hashlib.sha256(ascii([each for each in files if each[0] not in locks]).encode()).hexdigest()


def is_open(folder: Folder, name: str) -> bool:
    """Returns whether a program writes the store. Each of these libraries locks a file for that, in one of two ways."""
    for each, _ in _list_files(folder, name) + _list_files(folder, lock_of(name)):
        try:
            with suppress(FileNotFoundError), (folder.path / each).open("rb") as file:
                fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
                fcntl.lockf(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
    return False


def _list_files(folder: Folder, name: str) -> list[tuple[str, os.stat_result]]:
    states = ((each, inspect(folder.path / each)) for each in [name, *(each for each, _ in walk(folder, name))])
    return [(each, found) for each, found in states if found is not None and stat.S_ISREG(found.st_mode)]
