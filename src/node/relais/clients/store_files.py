"""Recognises the files of databases and embedded stores."""

import os
import re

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


def engine_of(path: str, size: int) -> str:
    named = next((engine for engine, name in NAMES.items() if name.fullmatch(os.path.basename(path))), "")
    if named or not size or size % PAGE_BYTES:
        return named
    # A container may have put a link or a pipe there meanwhile.
    with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb", buffering=0) as file:
        head = file.read(32) or b""
    return next((engine for engine, start in HEADS.items() if re.match(start, head, re.DOTALL)), "")
