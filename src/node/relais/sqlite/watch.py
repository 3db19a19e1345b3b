"""Takes snapshots on the node with the address, and places them on the others."""

import os
import time
from collections.abc import Callable, Sequence
from contextlib import suppress

from relais.clients.syncthing import SNAPSHOTS, Syncthing
from relais.sqlite import database, live, search, snapshots
from relais.sqlite.entries import Entries
from relais.sqlite.held import is_held
from relais.sqlite.home import Home, run_beside, version_in
from relais.sqlite.snapshots import Snapshot
from relais.system import paths
from relais.system.addresses import is_local
from relais.system.files import read_text, remove
from relais.system.package import Inputs, read_stamp

# Returns whether there is something to send.
Task = Callable[[Home, str], bool]
SMALL_BYTES = 10e6


# ---- What is to be done with a database now ----
def look_after(home: Home, ip: str, path: str, folders: Sequence[str]) -> bool:
    """Returns whether there was something."""

    def find_task() -> Task | None:
        is_writer = is_local(ip) and not any(os.path.exists(paths.files_elsewhere(each)) for each in folders)
        choose = task_of_writer if is_writer else task_of_copy
        task = database.repair if home.is_unchecked(path) else choose(home, path)
        return task if task and not is_held(home, path) else None

    if find_task() is None:
        return False
    has_news = False
    # The address may move while this process waits for the lock.
    with home.locked():
        if task := find_task():
            has_news = task(home, path) and task is not database.place
    if has_news:
        send_now(home)
    return True


def send_now(home: Home) -> None:
    """Syncthing would find a new snapshot a second later."""
    with suppress(OSError):
        Syncthing(paths.syncthing_socket(home.user)).begin_scan(SNAPSHOTS, [home.node], 30)


def task_of_copy(home: Home, path: str) -> Task | None:
    notes, best = home.known.get(path), snapshots.find_newest(home, path)
    if best is None or not database.is_news(best, notes):
        return database.take if is_only_here(home, path, best) else None
    if not database.is_worse(best, notes):
        return database.place
    return take_again if live.size_of(path) and not snapshots.own_files(home, path) else None


def task_of_writer(home: Home, path: str) -> Task | None:
    notes, best = home.known.get(path), snapshots.find_newest(home, path)
    own = version_in(notes)
    is_unchanged = live.is_absent(path) if notes is None else notes.get("seen") == live.look(path)
    if best and database.is_news(best, notes) and not best.is_gone:
        is_only_behind = best.version.covers(own) and not own.went_back(best.version, home.node)
        gives_way = is_unchanged if is_only_behind else own.must_yield(best.version, home.node)
        if live.is_absent(path) or (own.numbers and gives_way):
            return place_while_serving
    # A node deletes its snapshots when it has come back, has named its last rows, and has placed a newer one.
    failed = notes["behind"]["node"] if notes and "behind" in notes else None
    if failed and not live.list_folder(home.file(f"databases/{failed}", path)):
        return forget_failure
    return None if is_unchanged else database.take


def is_only_here(home: Home, path: str, best: Snapshot | None) -> bool:
    """From before its folder was copied, or because an admin restored it with `relais files restore`."""
    if live.is_absent(path) or (best and not best.is_gone):
        return False
    if (notes := home.known.get(path, {})).get("version"):
        restored, found = live.stat_of(f"{home.state}/restored"), live.stat_of(path)
        if not notes.get("gone") or restored is None or found is None:
            return False
        return float(read_text(f"{home.state}/restored") or 0) <= found.st_ctime <= restored.st_mtime + 1
    others = [file for file in search.list_files(home) if file != f"{home.own}/list"]
    return bool(others) and not any(path in search.parse_list(read_text(file)) for file in others)


def place_while_serving(home: Home, path: str) -> bool:
    if is_placed := database.place(home, path):
        # A visitor may have written it again already.
        home.known[path].update({"seen": "", "served": 1, "served_in": home.boot})
    return is_placed


def take_again(home: Home, path: str) -> bool:
    """The node with the visitors has lost what this one has."""
    home.known[path]["seen"] = ""
    return database.take(home, path)


def forget_failure(home: Home, path: str) -> bool:
    del home.known[path]["behind"]
    return False


# ---- All the time ----
class Watcher:
    def __init__(self, home: Home, ip: str, folders: Sequence[str]) -> None:
        self.home, self.ip, self.folders, self.entries = home, ip, folders, Entries(home)
        self.paths: list[str] = []
        self.lists: object = None
        self.search_at = self.may_search_at = self.confirm_at = self.report_at = 0.0
        self.blind_at = time.monotonic()
        self.not_before: dict[str, float] = {}

    def run(self) -> None:
        """Ends with its parent process, and after an update of this program."""
        inputs, parent = Inputs(), os.getppid()
        while os.getppid() == parent and not inputs.has_changed():
            mounted = search.list_mounted(self.folders)
            self.survey(mounted)
            self.tend_kept()
            self.home.read_notes()
            for path in (each for each in self.paths if search.is_within(each, mounted)):
                self.look_after(path)
            self.report()
            time.sleep(0.2 if self.paths else 1)

    def survey(self, folders: Sequence[str]) -> None:
        """A search reads each file, so it takes a hundredth of the time, or a tenth after changes that nobody saw."""
        home, began = self.home, time.monotonic()
        unsearched = search.list_unsearched(home, folders) if began >= self.may_search_at else []
        lists = [read_stamp(each) for each in search.list_files(home)]
        if searched := folders if began >= self.search_at else unsearched:
            self.paths = search.survey(home, folders, searched)
            self.entries.compare()
            now = time.monotonic()
            self.search_at, self.may_search_at = now + 10 + 100 * (now - began), now + 10 * (now - began)
        elif lists != self.lists or search.read_notices(home, folders):
            self.paths = search.survey(home, folders, [])
            send_now(home)
        self.lists = lists

    def tend_kept(self) -> None:
        if self.entries.has_new():
            self.entries.compare(only_new=True)
        now = time.monotonic()
        # Another node would have sent better data by then.
        self.blind_at = self.blind_at if self.home.has_learned() else now
        for path in self.paths if now > self.blind_at + 120 else ():
            remove(self.home.file("at-boot", path))
        # Rows whose list was deleted are named again after a minute, unless they have arrived.
        if now >= self.confirm_at and self.entries.has_entered():
            self.entries.compare()
            self.confirm_at = time.monotonic() + 15 + 10 * (time.monotonic() - now)

    def look_after(self, path: str) -> None:
        """A large database takes a tenth of a processor at most, and is read half of the time at most."""
        began, worked = time.monotonic(), sum(os.times()[:4])
        if began >= self.not_before.get(path, 0) and look_after(self.home, self.ip, path, self.folders):
            pause_s = max(10 * (sum(os.times()[:4]) - worked), time.monotonic() - began)
            # For a small one, most of the work is the start of Python.
            self.not_before[path] = time.monotonic() + (0.3 if 0 < live.size_of(path) < SMALL_BYTES else pause_s)

    def report(self) -> None:
        """`relais status` says so if this does not come round any more. A database that fails has its own finding."""
        if time.monotonic() >= self.report_at:
            texts = ("The copying of SQLite databases", "See why: journalctl -u relais-hand-over -n 20")
            with suppress(OSError):
                run_beside(10, "due", f"relais-files@{self.home.user}.service:databases", "900", *texts)
            self.report_at = time.monotonic() + 60
