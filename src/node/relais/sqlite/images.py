"""The content of a database at one moment, and the parts in which it differs from an earlier one."""

import math
import os
import struct
import time
from collections.abc import Iterable, Iterator

BLOCK = 1 << 20
PAGE = 4096
# Results of a piece of work.
DONE, FAILED, LATE, MUCH = 0, 1, 3, 4
# Its offset and length in the database, and the descriptor and position at which its content is.
Page = tuple[int, int, int, int]


class Image:
    """A file, and newer pages from elsewhere."""

    def __init__(self, file: int, size: int, newer: Iterable[Page] = ()) -> None:
        self.file, self.size = file, size
        self.newer: dict[int, list[Page]] = {}
        for page in newer:
            self.newer.setdefault(page[0] // BLOCK, []).append(page)

    def blocks(self) -> Iterator[tuple[int, bytes]]:
        for at in range(0, self.size, BLOCK):
            length = min(BLOCK, self.size - at)
            block = os.pread(self.file, length, at)
            pages = self.newer.get(at // BLOCK, [])
            if pages or len(block) < length:
                mixed = bytearray(block.ljust(length, b"\0"))
                for offset, size, file, position in pages:
                    mixed[offset - at : offset - at + size] = os.pread(file, size, position)
                block = bytes(mixed[:length])
            yield at, block


def image_of(file: int) -> Image:
    return Image(file, os.fstat(file).st_size)


def live_image(path: str) -> Image:
    """Needs an open read transaction, during which file and log keep what is read here: sqlite.org/walformat.html."""
    file = os.open(path, os.O_RDONLY)
    try:
        index, log = (os.open(path + ending, os.O_RDONLY) for ending in ("-shm", "-wal"))
    except FileNotFoundError:
        return image_of(file)
    while True:
        head = os.pread(index, 100, 0)
        # Its two copies differ while a program writes them.
        if head[:48] == head[48:96]:
            break
        time.sleep(0.001)
    page_size, frames, pages = struct.unpack_from("=HII", head, 14)
    page_size = 65536 if page_size == 1 else page_size
    (in_file,) = struct.unpack_from("=I", head, 96)
    if in_file >= frames:
        return image_of(file)
    newer = {}
    for frame in range(frames):
        position = 32 + frame * (24 + page_size)
        (number,) = struct.unpack(">I", os.pread(log, 4, position))
        newer[number] = ((number - 1) * page_size, page_size, log, position + 24)
    return Image(file, pages * page_size, [page for number, page in newer.items() if number <= pages])


def write(image: Image, copy: str | int, end: float = math.inf) -> int:
    """Writes only what differs."""
    file = os.open(copy, os.O_RDWR | os.O_CREAT, 0o600) if isinstance(copy, str) else copy
    for at, block in image.blocks():
        if time.monotonic() > end:
            return LATE
        if os.pread(file, len(block), at) != block:
            os.pwrite(file, block, at)
    os.ftruncate(file, image.size)
    return DONE


def write_part(image: Image, base: str, copy: str, end: float) -> int:
    """A part has the size of the database, then offset, length and content of each page that BASE lacks."""
    file = os.open(base, os.O_RDONLY)
    # A part is sent again and again until there is a new base.
    most = max(BLOCK, image.size // 100)
    with open(copy, "wb") as part:
        part.write(struct.pack(">Q", image.size))
        for at, block in image.blocks():
            if time.monotonic() > end:
                return LATE
            former = os.pread(file, len(block), at)
            if former == block:
                continue
            for offset in range(0, len(block), PAGE):
                page = block[offset : offset + PAGE]
                if former[offset : offset + PAGE] != page:
                    part.write(struct.pack(">QI", at + offset, len(page)) + page)
            if part.tell() > most:
                return MUCH
    return DONE


def image_with_part(base: str, part: str) -> Image:
    file = os.open(base, os.O_RDONLY)
    if not part:
        return image_of(file)
    pages = os.open(part, os.O_RDONLY)
    (size,) = struct.unpack(">Q", os.pread(pages, 8, 0))
    newer, position = [], 8
    while head := os.pread(pages, 12, position):
        offset, length = struct.unpack(">QI", head)
        newer.append((offset, length, pages, position + 12))
        position += 12 + length
    return Image(file, size, newer)
