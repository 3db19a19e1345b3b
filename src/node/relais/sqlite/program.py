"""The commands of /usr/local/lib/relais/databases.

ignore                    tells Syncthing to ignore the live files, before it starts
watch ADDRESS FOLDER…     runs all the time
first ADDRESS FOLDER…     the same once, before the address starts for the first time
take FOLDER…              takes snapshots before the address leaves, while visitors are served
last FOLDER…              takes the last ones, while visitors wait. Programs can't write here until `left` or `place`
left FOLDER…              after it has left: finds databases that were written nevertheless
place FOLDER…             places the newest snapshots before the address arrives
compare                   writes down the rows that only the databases in `kept` have
"""

import hashlib
import os
import pwd
import re
import sys
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress

from relais.clients.replicated_folders import list_replicated
from relais.sqlite import database, held, kept, live, search, snapshots
from relais.sqlite.entries import Entries
from relais.sqlite.home import Home
from relais.system.addresses import is_local
from relais.system.files import touch
from relais.system.output import log


def main() -> None:
    verb, *words = sys.argv[1:] or [""]
    home = Home()
    if verb == "ignore":
        listed = (each["path"] for each in list_replicated())
        folders = [each for each in listed if os.path.isdir(each) and is_own(home, each)]
        search.survey(home, folders, folders)
    elif verb == "compare":
        Entries(home).compare()
    elif verb in ("watch", "first"):
        # Visitors wait for the steps of a hand-over, which need no client of Syncthing.
        from relais.sqlite.watch import Watcher

        if verb == "watch":
            Watcher(home, words[0], words[1:]).run()
        else:
            first(home, words[0], words[1:])
    elif verb in ("take", "last", "left", "place"):
        hand_over(home, verb, words)
    else:
        sys.exit(__doc__)


def is_own(home: Home, folder: str) -> bool:
    """The user of containers may have the number of another account. Under `as-owner`, it sees its files as root's."""
    stack = re.match(r"/srv/volumes/([^/]{1,24})", folder)
    with suppress(KeyError):
        return pwd.getpwnam(f"compose-{stack[1].lower()}" if stack else "").pw_name == home.user
    return "RELAIS_OWNER" not in os.environ and os.stat(folder).st_uid == os.geteuid()


def first(home: Home, ip: str, folders: Sequence[str]) -> None:
    from relais.sqlite.watch import look_after

    mounted = search.list_mounted(folders)
    for path in search.survey(home, mounted, mounted):
        if home.is_unchecked(path):
            for_each(home, [path], database.repair)
        look_after(home, ip, path, folders)
        # Nobody writes here while the address is away: nothing will be missing if this node fails.
        if not is_local(ip):
            mark_last(home, path)


def hand_over(home: Home, verb: str, folders: Sequence[str]) -> None:
    mark = f"{home.state}/writes-held-{hashlib.sha256(os.fsencode(' '.join(folders))).hexdigest()}"
    mounted = search.list_mounted(folders)
    if verb == "take":
        searched = search.list_unsearched(home, mounted) if search.is_noticed(home) else mounted
        for_each(home, search.survey(home, mounted, searched), database.take)
    elif verb == "last":
        # Visitors wait, so there is no time for a search.
        paths = search.survey(home, mounted, [])
        held.hold_writes(mark, paths)
        for_each(home, paths, take_last)
    elif verb == "left":
        for_each(home, search.list_databases(home, mounted), take_late)
        held.release_writes(mark)
    else:
        held.release_writes(mark)
        for_each(home, search.list_databases(home, mounted), arrive)


def for_each(home: Home, paths: Iterable[str], work: Callable[[Home, str], object]) -> None:
    with home.locked():
        for path in paths:
            try:
                work(home, path)
            except OSError as error:
                log(str(error))


def mark_last(home: Home, path: str) -> None:
    for snapshot in snapshots.list_snapshots(home.own_folder(path)):
        touch(snapshots.last_mark(snapshot.file))
    live.sync_files(home.own_folder(path))


def take_last(home: Home, path: str) -> None:
    database.take(home, path)
    mark_last(home, path)


def take_late(home: Home, path: str) -> None:
    is_changed = database.take(home, path)
    if path in home.known:
        home.known[path]["served"] = int(is_changed)


def arrive(home: Home, path: str) -> None:
    if home.is_unchecked(path) or live.is_absent(path):
        database.repair(home, path)
    if (best := snapshots.find_newest(home, path)) and not database.is_worse(best, home.known.get(path)):
        database.place(home, path)
    if (notes := home.known.get(path)) is None:
        return
    notes["served"], notes["served_in"] = 1, home.boot
    notes.pop("behind", None)
    # Without that mark, the node failed, and later changes are only on its disk. `relais status` reports this.
    last = snapshots.find_newest(home, path)
    if last and last.writer != home.node and not os.path.exists(snapshots.last_mark(last.file)):
        notes["behind"] = {"node": last.writer, "at": int(last.at)}
        # A snapshot of this node, even if nobody writes here, has the other one compare what it alone has.
        notes["seen"] = ""
    kept.copy_at_boot(home, path)
