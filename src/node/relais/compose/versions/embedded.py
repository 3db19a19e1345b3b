"""Finds an embedded database in the volumes of containers. Two versions must not open the same one."""

import os
import re
import stat
import threading
from collections.abc import Iterable, Iterator
from contextlib import suppress

from relais.compose.container import Container

# The first bytes of files that consist of whole pages. So hardly any other file is opened.
PAGE_BYTES = 512
HEADS = {
    "SQLite": rb"SQLite format 3\0",
    "bbolt": rb".{16}\xed\xda\x0c\xed",
    "LMDB": rb".{16}\xde\xc0\xef\xbe",
    "DuckDB": rb".{8}DUCK",
    "H2": rb"H:2,",
}
NAMES = {
    "LevelDB or RocksDB": re.compile(r"MANIFEST-\d{6,}"),
    "Lucene": re.compile(r"segments_[0-9a-z]+"),
    "Redis": re.compile(r"dump\.rdb|appendonly\.aof.*"),
    "a database server": re.compile(r"PG_VERSION|ibdata1|WiredTiger"),
}


def find_embedded(containers: Iterable[Container], ending: threading.Event) -> str:
    """Returns the beginning of a sentence about the first one, or nothing. It gives up when the stack ends."""
    written = {
        os.path.normpath(os.path.join(each.path_of(mount), mount.get("below", ""))): mount["kind"]
        for each in containers
        for mount in each.facts["mounts"]
        if not mount["isReadOnly"]
    }
    for top, kind in sorted(written.items()):
        for path in list_files(os.path.realpath(top) if kind == "node" else top):
            if ending.is_set():
                return f"{top} may have a database"
            with suppress(FileNotFoundError):
                found = os.lstat(path)
                # The new version would replace it, and the old one would delete it at its end.
                if stat.S_ISSOCK(found.st_mode) and kind != "node":
                    return f"{path} is a socket"
                if stat.S_ISREG(found.st_mode) and (engine := engine_of(path, found.st_size)):
                    return f"{path} is a file of {engine}"
    return ""


def list_files(top: str) -> Iterator[str]:
    yield top
    for folder, _, names in os.walk(top):
        yield from (f"{folder}/{name}" for name in names)


def engine_of(path: str, size: int) -> str:
    named = next((engine for engine, name in NAMES.items() if name.fullmatch(os.path.basename(path))), "")
    if named or not size or size % PAGE_BYTES:
        return named
    # A container may have put a link or a pipe there meanwhile.
    with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb", buffering=0) as file:
        head = file.read(32) or b""
    return next((engine for engine, start in HEADS.items() if re.match(start, head, re.DOTALL)), "")
