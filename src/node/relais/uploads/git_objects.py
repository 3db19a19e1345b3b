"""Reads the objects of a git repository: gitformat-pack(5). A node that runs git in a container has none itself."""

import hashlib
import mmap
import re
import struct
import time
import zlib
from bisect import bisect_left
from collections import deque
from collections.abc import Iterator
from pathlib import Path

from relais.uploads.disk import inspect

OBJECT_FILE = re.compile(r"(?:\A|/)objects/(?:([0-9a-f]{2}/[0-9a-f]{38,62})|pack/pack-([0-9a-f]{40,64})\.\w+)\Z")
_TYPES = {1: b"commit", 2: b"tree", 3: b"blob", 4: b"tag"}
_OFFSET_DELTA, _REF_DELTA = 6, 7
# In an index, the names follow the header and 256 counts.
_NAMES_AT = 8 + 4 * 256
_BLOCK = 1 << 14


class Objects:
    """An object that arrived before `since` is trusted to have all that it refers to."""

    def __init__(self, repository: Path, since: float, deadline: float) -> None:
        self._top, self._since, self._deadline = repository / "objects", since, deadline
        indexes = sorted(self._top.glob("pack/*.idx"))
        self._packs = [Pack(each, each.with_suffix(".pack")) for each in indexes if each.with_suffix(".pack").exists()]
        shallow = repository / "shallow"
        self._shallow = set(shallow.read_text(encoding="ascii").split()) if shallow.exists() else set()
        self._complete: set[str] = set()

    def is_complete(self, tip: str) -> bool:
        """Returns whether all that it refers to is here. Raises TimeoutError at the deadline of the monotonic clock."""
        seen, waiting = set(), deque([(tip, False)])
        while waiting:
            name, is_blob = waiting.popleft()
            if name in seen or name in self._complete:
                continue
            if time.monotonic() > self._deadline:
                message = "there was not enough time"
                raise TimeoutError(message)
            seen.add(name)
            arrived_at = self.arrived_at(name)
            if arrived_at is None:
                return False
            if not is_blob and arrived_at >= self._since:
                waiting.extend(self._links(name))
        self._complete |= seen
        return True

    def arrived_at(self, name: str) -> float | None:
        """Returns None for a missing object."""
        if found := inspect(self._top / name[:2] / name[2:]):
            return found.st_ctime
        return next((pack.arrived_at for pack in self._packs if pack.find(name) is not None), None)

    def read(self, name: str) -> tuple[bytes, bytes]:
        """Returns its type and its content."""
        for pack in self._packs:
            if (offset := pack.find(name)) is not None:
                return pack.read(offset)
        head, _, content = zlib.decompress((self._top / name[:2] / name[2:]).read_bytes()).partition(b"\0")
        return head.partition(b" ")[0], content

    def _links(self, name: str) -> Iterator[tuple[str, bool]]:
        kind, content = self.read(name)
        if kind == b"tree":
            for mode, link in re.findall(rb"(?s)(\d+) [^\0]+\0(.{%d})" % (len(name) // 2), content):
                # The commit of a submodule is in another repository.
                if mode != b"160000":
                    yield link.hex(), int(mode, 8) != 0o40000
        elif kind != b"blob":
            for word, link in re.findall(rb"(?m)^(tree|parent|object) ([0-9a-f]+)$", content.partition(b"\n\n")[0]):
                if word != b"parent" or name not in self._shallow:
                    yield link.decode(), False


class Pack:
    """Raises ValueError for an index that is not of version 2."""

    def __init__(self, index: Path, pack: Path) -> None:
        self._index, self._pack = _map(index), _map(pack)
        if self._index[:8] != b"\xfftOc\0\0\0\2":
            message = f"{index} has an unknown format"
            raise ValueError(message)
        self._width = 32 if re.search(r"[0-9a-f]{64}", index.name) else 20
        self.count = self._number(_NAMES_AT - 4)
        self.arrived_at = pack.stat().st_ctime

    def name_at(self, position: int) -> str:
        """The names are sorted."""
        start = _NAMES_AT + position * self._width
        return self._index[start : start + self._width].hex()

    def find(self, name: str) -> int | None:
        """Returns its offset in the pack."""
        position = bisect_left(range(self.count), name, key=self.name_at)
        if position == self.count or self.name_at(position) != name:
            return None
        offsets_at = _NAMES_AT + self.count * (self._width + 4)
        offset = self._number(offsets_at + 4 * position)
        return offset if offset < 1 << 31 else self._number(offsets_at + 4 * self.count + 8 * (offset - (1 << 31)), 8)

    def read(self, offset: int) -> tuple[bytes, bytes]:
        """Returns the type and the content. A pack on the disk has the bases of all its deltas."""
        kind, at = self._pack[offset] >> 4 & 7, _skip_number(self._pack, offset)
        if kind == _OFFSET_DELTA:
            end, distance = _skip_number(self._pack, at), -1
            for byte in self._pack[at:end]:
                distance = (distance + 1) << 7 | byte & 127
            base: int | None = offset - distance
        elif kind == _REF_DELTA:
            end = at + self._width
            base = self.find(self._pack[at:end].hex())
        else:
            return _TYPES[kind], self._inflate(at)
        if base is None:
            message = "a delta has no base"
            raise ValueError(message)
        name, content = self.read(base)
        return name, _apply_delta(content, self._inflate(end))

    def _inflate(self, start: int) -> bytes:
        stream, parts = zlib.decompressobj(), []
        for at in range(start, len(self._pack), _BLOCK):
            parts.append(stream.decompress(self._pack[at : at + _BLOCK]))
            if stream.eof:
                return b"".join(parts)
        message = "a pack ends too early"
        raise ValueError(message)

    def _number(self, at: int, size: int = 4) -> int:
        return int.from_bytes(self._index[at : at + size])


def _map(path: Path) -> mmap.mmap:
    with path.open("rb") as file:
        return mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ)


def _skip_number(data: bytes | mmap.mmap, at: int) -> int:
    while data[at] & 128:
        at += 1
    return at + 1


def _apply_delta(base: bytes, delta: bytes) -> bytes:
    at, parts = _skip_number(delta, _skip_number(delta, 0)), []
    while at < len(delta):
        command, at = delta[at], at + 1
        if command < 128:
            parts.append(delta[at : at + command])
            at += command
            continue
        numbers = bytearray(8)
        for bit in range(7):
            if command >> bit & 1:
                numbers[bit], at = delta[at], at + 1
        start, size = struct.unpack("<II", numbers)
        parts.append(base[start : start + (size or 0x10000)])
    return b"".join(parts)


def is_whole_object(path: Path) -> bool:
    """Returns True for a loose object, a pack or its index whose checksum is right."""
    named = OBJECT_FILE.search(str(path))
    if named is None or path.stat().st_size == 0:
        return False
    name = (named[1] or named[2]).replace("/", "")
    digest, data = hashlib.new("sha1" if len(name) == 40 else "sha256"), memoryview(_map(path))
    if named[2]:
        digest.update(data[: -digest.digest_size])
        return digest.digest() == bytes(data[-digest.digest_size :])
    stream = zlib.decompressobj()
    try:
        for at in range(0, len(data), _BLOCK):
            digest.update(stream.decompress(data[at : at + _BLOCK]))
    except zlib.error:
        return False
    return stream.eof and digest.hexdigest() == name
