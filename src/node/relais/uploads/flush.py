"""Writes each changed file to the disk within a second. Programs do not ask for that, and Linux waits for 30 s."""

import math
import os
import select
import signal
import stat
import time
from contextlib import ExitStack, suppress
from pathlib import Path

from relais.system import inotify, writeback
from relais.system.files import sync_path
from relais.system.package import Inputs
from relais.system.process import attempt
from relais.uploads.announce import Announcer
from relais.uploads.boot import Boot
from relais.uploads.checkpoint import MAX_UNFINISHED, Checkpoint, write_checkpoint
from relais.uploads.disk import inspect, walk
from relais.uploads.leftovers import Leftovers
from relais.uploads.marker import Marker
from relais.uploads.owners import Owners, Waiting
from relais.uploads.settings import Folder, Settings
from relais.uploads.sqlite import Notices

# Changes within this time are written together.
PAUSE_S = 0.2
# The clock for the times of files advances in steps of up to 10 ms.
CLOCK_STEP_S = 0.02
# For more files, one call for the whole file system is quicker.
MAX_SINGLE_FILES = 500
# A file that stays open for longer is a log or the like, and has no end to wait for.
MAX_WRITING_S = 60
# After an error, or without events, the owners of all files are read this often.
DOUBT_S = 30
NEW_OR_GONE = inotify.CREATE | inotify.DELETE | inotify.MOVED_FROM | inotify.MOVED_TO
WATCHED = inotify.MODIFY | inotify.ATTRIB | inotify.CLOSE_WRITE | NEW_OR_GONE


def flush_forever(settings: Settings, boot: Boot) -> None:
    """Returns after SIGTERM, and after a change of this program or its settings. systemd then starts it again."""
    signals: list[int] = []
    signal.signal(signal.SIGTERM, lambda number, _: signals.append(number))
    inputs = Inputs(settings.configuration.parent)
    watchers = [Watcher(folder) for folder in settings.folders if not folder.has_snapshots]
    announcers = [Announcer(settings, watcher.folder) for watcher in watchers]
    notices, markers = Notices(settings.state), [Marker(settings, watcher.folder) for watcher in watchers]
    all_leftovers = [Leftovers(settings, watcher.folder) for watcher in watchers]
    for leftovers in all_leftovers:
        leftovers.start()
    # Under `as-owner`, the user has one folder.
    owners = Owners(settings, watchers[0].folder, os.uname().nodename) if "RELAIS_OWNER" in os.environ else None
    waiting = None if owners is None else Waiting(settings)
    asking = [] if waiting is None else [waiting.listener.fileno()]
    written, was_busy = Checkpoint(0, (), had_visitors=False), True
    index_sizes: dict[Path, int] = {}
    while True:
        is_last = bool(signals) or inputs.has_changed()
        began_at = time.time() - CLOCK_STEP_S
        if waiting is not None:
            waiting.begin_round()
        is_busy = sum(watcher.flush() for watcher in watchers) > 0
        unfinished = sorted(inode for watcher in watchers for inode in watcher.unfinished())
        checkpoint = Checkpoint(
            flushed_until=began_at if len(unfinished) <= MAX_UNFINISHED else began_at - MAX_WRITING_S,
            unfinished=tuple(unfinished[:MAX_UNFINISHED]),
            had_visitors=any(watcher.folder.has_visitors() for watcher in watchers),
        )
        if is_last and _is_shutting_down():
            checkpoint = Checkpoint(math.inf, (), checkpoint.had_visitors)
        # The last file of a round may be newer than the round's checkpoint, so one more follows.
        if is_busy or was_busy or is_last or checkpoint.unfinished != written.unfinished:
            write_checkpoint(settings.state, boot.name, checkpoint)
            written = checkpoint
        if owners is not None and waiting is not None:
            _keep_owners(owners, watchers[0])
            waiting.end_round()
        if is_last:
            return
        was_busy = is_busy
        for watcher, announcer, leftovers, marker in zip(watchers, announcers, all_leftovers, markers, strict=True):
            announcer.add(watcher.take_finished())
            leftovers.add(seen := watcher.take_seen())
            notices.add(watcher.folder.path, seen)
            marker.keep()
            if watcher.is_blind:
                notices.give_up()
        index_sizes = _sync_index(settings.state, index_sizes)
        if not is_busy:
            events = [watcher.inotify for watcher in watchers if watcher.inotify is not None]
            select.select([*events, *asking], [], [], 0.5)
        if not signals:
            select.select(asking, [], [], PAUSE_S)


def _keep_owners(owners: Owners, watcher: "Watcher") -> None:
    """A full disk must not end the writing of files."""
    try:
        owners.keep(*watcher.take_changed())
    except OSError as error:
        print(f"relais can't copy the owners of files: {error}", flush=True)
        watcher.doubt_all()


def _sync_index(state: Path, before: dict[Path, int]) -> dict[Path, int]:
    """Syncthing does not sync the log of its index. The less that loses, the fewer files are held after a power cut."""
    sizes = {}
    for log in state.glob("index-*/*.log"):
        with suppress(FileNotFoundError):
            sizes[log] = log.stat().st_size
            if sizes[log] != before.get(log):
                sync_path(log)
    return sizes


def _is_shutting_down() -> bool:
    with suppress(OSError):
        return attempt("systemctl", "is-system-running", limit_s=5).text.strip() == "stopping"
    return False


class Watcher:
    """Collects the changes in one folder."""

    def __init__(self, folder: Folder) -> None:
        self.folder = folder
        self.inotify: int | None = None
        # Device and inode: they change when a disk is mounted there.
        self._identity: tuple[int, int] | None = None
        self._parents: dict[int, str] = {}
        self._changed: set[str] = set()
        self._finished: set[str] = set()
        # Name → since when a program writes it, by the monotonic clock.
        self._open_since: dict[str, float] = {}
        # The kernel's limits allow no watch for some folder.
        self.is_blind = False
        # For `take_changed`.
        self._flushed: set[str] | None = None
        self._fetched: set[str] = set()
        self._doubted_at = -math.inf
        self._is_fetching = False
        self._drafts: set[str] = set()

    def flush(self) -> bool:
        """Writes all changes up to now to the disk. Returns whether there were any."""
        top, self._flushed, self._fetched = inspect(self.folder.path), set(), set()
        if top is None:
            return False
        if self._identity != (top.st_dev, top.st_ino) or not self._collect():
            self._identity = (top.st_dev, top.st_ino)
            self._watch_all()
            self._flushed = None
            writeback.sync_file_system(self.folder.path)
            return True
        names, self._changed = self._changed, set()
        self._flushed = names
        # git links its objects into place, so they are never closed. They must not be sent later than their ref.
        self._finished.update(name for name in names if "/objects/" in f"/{name}")
        if self.is_blind or len(names) > MAX_SINGLE_FILES or not self._sync_files(names):
            writeback.sync_file_system(self.folder.path)
        return bool(names) or self.is_blind

    def unfinished(self) -> list[int]:
        """Returns the inodes of the files that are being written."""
        recent = [name for name, since in self._open_since.items() if time.monotonic() < since + MAX_WRITING_S]
        return [found.st_ino for name in recent if (found := inspect(self.folder.path / name))]

    def take_finished(self) -> set[str]:
        """Returns the files that were closed, renamed or deleted since the last call."""
        names, self._finished = self._finished, set()
        return {name for name in names if name not in self._open_since}

    def take_seen(self) -> set[str] | None:
        """Returns the names of the last `flush` and of new temporary files, or None if they are unknown."""
        drafts, self._drafts = self._drafts, set()
        return None if self._flushed is None else self._flushed | drafts

    def take_changed(self) -> tuple[set[str] | None, set[str]]:
        """Returns the names of the last `flush`, or None if they are unknown, and those that came from another node."""
        if self.is_blind and self._doubted_at == math.inf:
            self.doubt_all()
        if time.monotonic() < self._doubted_at + DOUBT_S:
            return self._flushed, self._fetched
        self._doubted_at = math.inf
        return None, self._fetched

    def doubt_all(self) -> None:
        """After a while, `take_changed` returns None once."""
        self._doubted_at = min(self._doubted_at, time.monotonic())

    def _watch_all(self) -> None:
        if self.inotify is not None:
            os.close(self.inotify)
        self.inotify, self.is_blind = None, False
        self._parents, self._open_since = {}, {}
        try:
            self.inotify = inotify.open_inotify()
        except OSError as error:
            self._go_blind(error)
        self._watch("")
        for name, entry in walk(self.folder):
            if entry.is_dir(follow_symlinks=False):
                self._watch(name)
        self._changed = set()

    def _watch(self, name: str) -> None:
        if self.inotify is None or self.is_blind:
            return
        try:
            mask = WATCHED | inotify.ONLY_FOLDER | inotify.DO_NOT_FOLLOW
            self._parents[inotify.add_watch(self.inotify, self.folder.path / name, mask)] = name
        except (FileNotFoundError, NotADirectoryError, PermissionError):
            pass  # It is gone, or it is not copied either.
        except OSError as error:
            self._go_blind(error)

    def _go_blind(self, error: OSError) -> None:
        print(f"{self.folder.path} can't be watched ({error}). Its whole disk is synced instead.", flush=True)
        self.is_blind = True

    def _collect(self) -> bool:
        """Returns False if the kernel has dropped events."""
        for watch, mask, base in [] if self.inotify is None else inotify.read_events(self.inotify):
            if mask & inotify.QUEUE_OVERFLOW:
                return False
            parent = self._parents.pop(watch, None) if mask & inotify.WATCH_REMOVED else self._parents.get(watch)
            name = f"{parent}/{base}" if parent else base
            if parent is not None and base and self.folder.is_copied(name):
                self._note(parent, name, mask)
                if mask & inotify.MOVED_TO and self._is_fetching:
                    self._fetched.add(name)
            # Syncthing and `copy-database` rename a file when it is whole.
            is_draft = base.startswith(".syncthing.") or base.endswith(".relais-new")
            self._is_fetching = bool(mask & inotify.MOVED_FROM) and is_draft
            if is_draft and parent is not None:
                self._drafts.add(name)
        return True

    def _note(self, parent: str, name: str, mask: int) -> None:
        self._changed.add(name)
        if mask & NEW_OR_GONE:
            self._changed.add(parent)
        if mask & inotify.IS_FOLDER:
            if mask & (inotify.CREATE | inotify.MOVED_TO):
                self._add_folder(name)
        elif mask & (inotify.CLOSE_WRITE | inotify.DELETE | inotify.MOVED_FROM | inotify.MOVED_TO):
            self._open_since.pop(name, None)
            self._finished.add(name)
        elif mask & inotify.MODIFY or (mask & inotify.CREATE and self._is_empty(name)):
            # A new link has its content at once, and is never closed.
            self._open_since.setdefault(name, time.monotonic())

    def _add_folder(self, top: str) -> None:
        """Files may have arrived in it before its watch."""
        self._watch(top)
        with suppress(OSError):
            self._drafts.update(f"{top}/{each.name}" for each in (self.folder.path / top).glob(".syncthing.*"))
        for name, entry in walk(self.folder, top):
            self._changed.add(name)
            if entry.is_dir(follow_symlinks=False):
                self._watch(name)

    def _is_empty(self, name: str) -> bool:
        found = inspect(self.folder.path / name)
        return found is not None and found.st_size == 0

    def _sync_files(self, names: set[str]) -> bool:
        """Returns False if one of them may not be opened."""
        with ExitStack() as opened:
            descriptors = []
            for name in names:
                try:
                    found = inspect(self.folder.path / name)
                    # A link is written with its folder.
                    if found is None or not (stat.S_ISREG(found.st_mode) or stat.S_ISDIR(found.st_mode)):
                        continue
                    descriptor = os.open(self.folder.path / name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
                except FileNotFoundError:
                    continue  # Its new name comes with the next events.
                except OSError:
                    return False
                opened.callback(os.close, descriptor)
                descriptors.append(descriptor)
                writeback.start_writing(descriptor)
            for descriptor in descriptors:
                os.fsync(descriptor)
        return True
