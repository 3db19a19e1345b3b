"""Files, folders and links that only root can change. For those of others, see live.py."""

import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from relais.system.files import read_link
from relais.system.process import Failed, start


@contextmanager
def explained(what: str) -> Iterator[None]:
    """An error of the system becomes a failure with this before its reason."""
    try:
        yield
    except OSError as error:
        raise Failed(f"{what}: {error.strerror or error}") from error


def run_tool(*words: str) -> None:
    """It has the input and the output of this process."""
    if start(*words, stdin=None).wait() != 0:
        raise Failed(f"{words[0]} failed")


def remove(*paths: str) -> None:
    if there := [path for path in paths if os.path.lexists(path)]:
        run_tool("rm", "-rf", "--", *there)


def try_unlink(path: str, folder: int | None = None) -> None:
    with suppress(OSError):
        os.unlink(path, dir_fd=folder)


def try_rmdir(path: str, folder: int | None = None) -> bool:
    with suppress(OSError):
        os.rmdir(path, dir_fd=folder)
        return True
    return False


def make(folder: str) -> None:
    with explained(folder), suppress(FileExistsError):
        os.mkdir(folder)


def move(path: str, to: str, folder: int | None = None) -> None:
    with explained(f"{path} can't become {to}"):
        os.rename(path, to, src_dir_fd=folder, dst_dir_fd=folder)


def is_folder(path: str) -> bool:
    return os.path.isdir(path) and not os.path.islink(path)


def inspect(path: str, folder: int | None = None) -> os.stat_result | None:
    try:
        return os.lstat(path, dir_fd=folder)
    except OSError:
        return None


def written_at(found: os.stat_result) -> int:
    """In whole seconds, as an archive has it."""
    return found.st_mtime_ns // 10**9


def list_names(folder: str) -> list[str]:
    """Fails for a folder that can't be read: it may have files of others, so nothing is deleted or replaced then."""
    with explained(folder), suppress(FileNotFoundError, NotADirectoryError):
        return sorted(os.listdir(folder), key=os.fsencode)
    return []


def list_files(top: str) -> Iterator[str]:
    """Yields all below it but folders, as relative paths."""
    folders = [""]
    for folder in folders:
        for name in list_names(f"{top}/{folder}"):
            if is_folder(f"{top}/{folder}{name}"):
                folders.append(f"{folder}{name}/")
            else:
                yield folder + name


def read_lines(path: str) -> list[str]:
    with explained(path), suppress(FileNotFoundError, NotADirectoryError), open(path, "rb") as file:
        return [os.fsdecode(line.removesuffix(b"\n")) for line in file]
    return []


def write_lines(path: str, *lines: str) -> None:
    """It is the old file or the new one. The draft has a fixed name, so that killed runs do not pile up drafts."""
    draft = f"{path}.new"
    with explained(draft), open(draft, "wb") as file:
        file.writelines(os.fsencode(f"{line}\n") for line in lines)
        file.flush()
        os.fsync(file.fileno())
    move(draft, path)


def make_link(path: str, to: str) -> None:
    with explained(path):
        os.symlink(to, path)


def point(path: str, to: str) -> None:
    if read_link(path) != to:
        try_unlink(f"{path}.relais-new")
        make_link(f"{path}.relais-new", to)
        move(f"{path}.relais-new", path)
