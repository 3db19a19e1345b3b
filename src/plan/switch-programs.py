"""Made by relais: replaces several files of a folder in one moment, so that no power cut leaves two versions mixed.

The argument is the folder. Standard input has a JSON list of the files, each with name, mode and text.
"""

import ctypes
import json
import os
import shutil
import sys
from collections.abc import Sequence
from contextlib import suppress
from typing import NamedTuple

# rename(2)
AT_FDCWD, RENAME_EXCHANGE = -100, 2


class File(NamedTuple):
    name: str
    mode: int
    text: str


def switch(folder: str, files: Sequence[File]) -> None:
    parent = os.path.dirname(folder)
    copy = f"{parent}/.relais-next"
    os.umask(0o022)
    os.makedirs(folder, exist_ok=True)
    shutil.rmtree(copy, ignore_errors=True)
    try:
        if make_links(folder, copy):
            write_all(copy, files)
            if exchange(copy, folder):
                sync(parent)
                return
    finally:
        shutil.rmtree(copy, ignore_errors=True)
    # It is a mount point, or its file system can't do that. Each module comes after those that it imports.
    write_all(folder, files)


def make_links(folder: str, copy: str) -> bool:
    """Other files keep their inode and time, so that no watcher takes them for new."""
    try:
        shutil.copytree(folder, copy, symlinks=True, copy_function=os.link)
    except shutil.Error:
        return False
    return True


def write_all(folder: str, files: Sequence[File]) -> None:
    temporary = f"{folder}/.relais-file"
    for name, mode, text in files:
        os.makedirs(os.path.dirname(f"{folder}/{name}"), exist_ok=True)
        with suppress(FileNotFoundError):
            os.unlink(temporary)
        with open(os.open(temporary, os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
            file.write(text.encode())
            file.flush()
            # Debian's /usr/local may pass on the group staff.
            os.fchown(file.fileno(), os.getuid(), os.getgid())
            os.fchmod(file.fileno(), mode)
            os.fsync(file.fileno())
        os.replace(temporary, f"{folder}/{name}")
    for each, _, _ in os.walk(folder):
        sync(each)


def exchange(one: str, other: str) -> bool:
    return not ctypes.CDLL(None).renameat2(AT_FDCWD, one.encode(), AT_FDCWD, other.encode(), RENAME_EXCHANGE)


def sync(folder: str) -> None:
    descriptor = os.open(folder, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


if __name__ == "__main__":
    try:
        switch(os.path.realpath(sys.argv[1]), [File(**each) for each in json.load(sys.stdin.buffer)])
    except (OSError, ValueError) as error:
        sys.exit(f"relais: the programs in {sys.argv[1]} can't be replaced: {error}")
