"""Lists and restores versions, with the lines of program_data/deleted_files.py.

Containers may change the volume at any time. So root opens it part by part, and follows no link.
"""

import os
import stat
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress

from relais.system.files import remove
from relais.system.process import Failed
from relais.volume.versions import entries
from relais.volume.versions.history import History

DRAFT = ".relais-restore.tmp"


class InStore(Failed):
    def __init__(self) -> None:
        super().__init__("it belongs to a database or an embedded store")


class Restorer:
    def __init__(self, history: History, top: str, is_excepted: Callable[[str], object]) -> None:
        self.history, self.top, self.is_excepted = history, top, is_excepted
        # For each folder: the names in it, whether it is a server's, and whether it is a store.
        self.seen: dict[str, tuple[set[str], bool, bool]] = {}
        self.kept = history.new_folder()

    def find(self, since: float, *, is_at_time: bool) -> Iterator[tuple[str, int, int, str]]:
        """Yields the kind, time, size and path of one version of each file."""
        times = defaultdict(list)
        for at in (each for each in self.history.times() if each >= since):
            for path in self.history.paths_at(at):
                times[path].append(at)
        for path in sorted(times, key=os.fsencode):
            now = None
            try:
                with suppress(FileNotFoundError, NotADirectoryError), self.opened(path) as live:
                    now = entries.look(live)
            except InStore:
                continue
            is_of_then = now is not None or is_at_time
            at = times[path][0 if is_of_then else -1]
            version = os.lstat(f"{self.history.folder_at(at)}/{path}")
            if is_of_then and int(version.st_mtime) > since:
                yield "newer" if now else "later", at, version.st_size, path
            elif not entries.is_same(version, now):
                yield "replaced" if now else "deleted", at, version.st_size, path

    def restore(self, path: str, at: int, *, replaces: bool) -> None:
        """Without `replaces`, a file that is there by now stays."""
        versions = self.history.folder_at(at)
        os.lstat(f"{versions}/{path}")
        with self.opened(path, like=versions) as live:
            draft = f"{os.path.dirname(live)}/{DRAFT}"
            try:
                entries.make_draft(f"{versions}/{path}", draft)
                if replaces and (now := entries.look(live)):
                    self.keep(path, live, now, versions)
                    if not entries.is_same(now, entries.look(live)):
                        raise Failed("a program writes it just now")
                    os.rename(draft, live)
                else:
                    os.link(draft, live, follow_symlinks=False)
            finally:
                remove(draft)

    def remove_older(self, path: str, than: float) -> bool:
        with suppress(OSError), self.opened(path) as live:
            if os.lstat(live).st_mtime < than:
                os.unlink(live)
                return True
        return False

    def keep(self, path: str, live: str, now: os.stat_result, like: str) -> None:
        if stat.S_ISDIR(now.st_mode):
            raise Failed("there is a folder in its place")
        entries.make_draft(live, self.history.draft)
        entries.make_parents(like, self.kept, path)
        os.rename(self.history.draft, f"{self.kept}/{path}")
        with open_folder(os.path.dirname(f"{self.kept}/{path}")) as handle:
            os.fsync(handle)

    @contextmanager
    def opened(self, path: str, like: str = "") -> Iterator[str]:
        """Yields a way to it. With `like`, missing folders are made as they are there. Raises InStore."""
        parts = path.split("/")
        if {"", ".", ".."}.intersection(parts):
            raise Failed("it is not a path in the volume")
        above = ["/".join(parts[:count]) for count in range(len(parts))]
        if any(self.is_excepted(f"/{each}") for each in (*above[1:], path)):
            raise InStore
        with ExitStack() as stack:
            live, names, is_store = self.top, set[str](), False
            for folder, name in zip(above, parts, strict=True):
                is_new = False
                if like and folder:
                    with suppress(FileExistsError):
                        os.mkdir(live, 0o700)
                        is_new = True
                handle = stack.enter_context(open_folder(live))
                if is_new:
                    entries.give_rights(f"{like}/{folder}", handle)
                if folder not in self.seen:
                    names = set(os.listdir(handle))
                    self.seen[folder] = names, entries.is_server(names), entries.is_store(names)
                names, is_server, is_store = self.seen[folder]
                if is_server:
                    raise InStore
                live = f"/proc/self/fd/{handle}/{name}"
            if is_store or entries.is_journal(parts[-1], names) or entries.is_database(live, entries.look(live)):
                raise InStore
            yield live


@contextmanager
def open_folder(path: str) -> Iterator[int]:
    """Raises NotADirectoryError for a link."""
    handle = os.open(path, os.O_DIRECTORY | os.O_NOFOLLOW)
    try:
        yield handle
    finally:
        os.close(handle)
