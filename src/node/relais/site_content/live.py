"""Reaches into the folder that others write to, part by part, so that no link leads root elsewhere."""

import os
import stat
from contextlib import ExitStack, suppress

from relais.site_content.folders import explained, inspect

BLOCK_BYTES = 1 << 18


class Live:
    """`here` is the descriptor of the folder that was entered last. A file is named only by that and its own name."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.here = -1
        self._entered: str | None = None

    def enter(self, folder: str, *, makes: bool = False) -> bool:
        """If that fails, `here` is the deepest folder on the way."""
        if folder == self._entered:
            return True
        self._entered = None
        with explained(self.path):
            self._change_to(os.open(self.path, os.O_RDONLY | os.O_DIRECTORY))
        try:
            for part in folder.split("/") if folder else ():
                if makes and inspect(part, self.here) is None:
                    self._make_and_descend(part)
                else:
                    self._descend(part)
        except OSError:
            return False
        self._entered = folder
        return True

    def _make_and_descend(self, name: str) -> None:
        above = os.fstat(self.here)
        os.mkdir(name, dir_fd=self.here)
        self._descend(name)
        # The owner of the folder above may have replaced this one meanwhile.
        if not os.listdir(self.here):
            give_like(self.here, above)

    def _descend(self, name: str) -> None:
        self._change_to(os.open(name, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=self.here))

    def _change_to(self, descriptor: int) -> None:
        former, self.here = self.here, descriptor
        if former >= 0:
            os.close(former)


def give_like(file: int | str, like: os.stat_result) -> None:
    """Gives it the owner and the group of another one, where the file system allows that."""
    if like.st_uid or like.st_gid:
        with suppress(OSError):
            os.chown(file, like.st_uid, like.st_gid)


def has_same_bytes(one: str, other: str, folder: int | None = None) -> bool:
    """Only regular files have. The first one may be in a folder that is open."""
    with suppress(OSError), ExitStack() as stack:
        files = []
        for path, within in (one, folder), (other, None):
            files.append(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=within))
            stack.callback(os.close, files[-1])
        left, right = map(os.fstat, files)
        if stat.S_ISREG(left.st_mode) and stat.S_ISREG(right.st_mode) and left.st_size == right.st_size:
            while (block := os.read(files[0], BLOCK_BYTES)) == os.read(files[1], BLOCK_BYTES):
                if not block:
                    return True
    return False
