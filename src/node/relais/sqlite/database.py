"""Takes and places the snapshots of one database. Each function needs `Home.locked`, and raises OSError."""

import json
import os
import time
from contextlib import suppress
from pathlib import Path

from relais.sqlite import kept, live, snapshots
from relais.sqlite.home import Home, Notes, Untouched, note_failing, note_seen, note_version, run_beside, version_in
from relais.sqlite.snapshots import Snapshot
from relais.sqlite.versions import Gap
from relais.system.files import remove, sync_path, write_file
from relais.system.output import log
from relais.system.process import Failed


# ---- Taking a snapshot ----
def take(home: Home, path: str) -> bool:
    """If the database was written since the last one. Returns whether there is a new one."""
    if home.is_unchecked(path):
        repair(home, path)
    seen = live.look(path)
    if path in home.known and seen == home.known[path].get("seen") and not home.known[path].get("gone"):
        return False
    if live.is_absent(path):
        return take_deletion(home, path)
    notes, draft = home.notes_of(path), home.file("drafts", path)
    # Its program has not written it yet, or it has lost everything.
    if os.path.getsize(path) == 0:
        notes["seen"] = seen
        return False
    base, part, *_ = (*([] if notes.get("needs_whole") else snapshots.own_files(home, path)), "", "")
    try:
        is_part = run_beside(1800, "copy-database", "take", path, base, draft) == "part\n"
    except Failed as error:
        note_failing(notes, error)
        log(f"{path}: no snapshot: {error}")
        return False
    was_recent, is_new = live.is_recent(path), not is_part or not is_same_part(draft, part)
    # A power cut must not take the live file back behind its snapshot.
    live.sync_database(path)
    if is_new:
        os.chmod(draft, live.rights_of(path))
        publish(home, path, f"~{Path(base).stem}.part" if is_part else ".db")
    else:
        remove(draft)
    note_seen(notes, seen)
    # After a recent write, the next look must compare the content again.
    if was_recent:
        notes["seen"] = ""
    notes.pop("failing", None)
    notes.pop("needs_whole", None)
    return is_new


def is_same_part(draft: str, part: str) -> bool:
    if not part:
        return os.path.getsize(draft) == snapshots.HEAD_BYTES
    return Path(draft).read_bytes() == Path(part).read_bytes()


def take_deletion(home: Home, path: str) -> bool:
    """Only what this node itself had can have been deleted here."""
    notes = home.known.get(path, {})
    if notes.get("gone") or not notes.get("version") or not live.marker_of(path):
        return False
    write_file(home.file("drafts", path), "")
    live.sync_files(os.path.dirname(path))
    publish(home, path, ".gone")
    note_seen(notes, live.look(path))
    notes["gone"] = 1
    return True


def publish(home: Home, path: str, ending: str) -> None:
    """Gives the draft its version, under which Syncthing sends it."""
    notes, folder, draft = home.known[path], home.own_folder(path), home.file("drafts", path)
    live.make_folder(folder)
    former = live.list_folder(folder)
    # A slow node may still be getting the last one, and would get none if each went with the next.
    last = [] if notes.get("needs_whole") else snapshots.own_files(home, path)
    count_on(home, notes, max((snapshots.number_of(home, each) for each in former), default=0))
    notes["served"], notes["served_in"] = 1, home.boot
    notes.pop("gone", None)
    # Programs have written it since a replacement failed: it must not be overwritten without a look.
    notes.pop("placing", None)
    # The notes first: no other node may know a number that this one has forgotten.
    home.write_notes()
    file = f"{folder}/{version_in(notes).text()},v2{ending}"
    write_file(f"{draft}.about", json.dumps({"digest": snapshots.digest_of(draft), "gaps": notes["gaps"]}))
    os.rename(f"{draft}.about", snapshots.about_of(file))
    os.rename(draft, file)
    sync_path(folder)
    snapshots.remove_all_but(former, {*last, *map(snapshots.about_of, last)})
    if snapshot := snapshots.read_snapshot(file):
        snapshots.remember(home, path, snapshot)


def count_on(home: Home, notes: Notes, used: int) -> None:
    """`used` is the highest number in the names of this node's snapshots."""
    version, gap = version_in(notes), None
    last = version.last_of(home.node)
    if notes.get("counted_in") != home.boot or used > last:
        # A node takes fewer than ten snapshots a second.
        after = max(last, used, int(10 * time.time())) + 2 + int.from_bytes(os.urandom(4)) % 1000
        gap, notes["counted_in"] = Gap(last, after, int(not home.has_learned())), home.boot
    note_version(notes, version.after(home.node, gap))


# ---- Placing a snapshot ----
def is_news(best: Snapshot, notes: Notes | None) -> bool:
    """Whether it has something that the live file lacks."""
    own = version_in(notes)
    return not (own.numbers and own.covers(best.version))


def is_worse(best: Snapshot, notes: Notes | None) -> bool:
    """Whether it comes from a node that has lost something of the live file here."""
    return best.version.must_yield(version_in(notes), best.writer)


def place(home: Home, path: str) -> bool:
    """Gives the live file the content of the newest snapshot. Returns whether there was a newer one."""
    if home.is_unchecked(path):
        repair(home, path)
    best = snapshots.find_newest(home, path)
    if best is None or not is_news(best, home.known.get(path)):
        return False
    notes, seen = home.notes_of(path), live.look(path)
    own = version_in(notes)
    # A file whose replacement was cut off is worth nothing, and what it had before was looked at then.
    is_included = notes.get("placing") or (seen == notes.get("seen") and best.version.covers(own))
    file = kept.keep(home, path, best) if not is_included and live.size_of(path) else None
    if best.is_gone:
        kept.set_aside_deleted(home, path, seen)
    else:
        try:
            replace_content(home, path, best, seen)
        except Failed:
            if file is not None and not notes.get("placing"):
                kept.discard(home, file)
            raise
    new: Notes = {"checked": notes.get("checked", ""), "counted_in": notes.get("counted_in", "")}
    note_version(new, best.version._replace(own_count=max(own.own_count, best.version.of(home.node))))
    note_seen(new, live.look(path))
    if best.is_gone:
        new["gone"] = 1
    home.known[path] = new
    home.write_notes()
    snapshots.remove_all_but([home.file("at-boot", path), *live.list_folder(home.file("history", path))], set())
    snapshots.remember(home, path, best)
    # The snapshots of this node are outdated, and other nodes must not take them for new ones.
    snapshots.remove_all_but(live.list_folder(home.own_folder(path)), best.files())
    return True


def replace_content(home: Home, path: str, snapshot: Snapshot, seen: str) -> None:
    """The caller ends `placing`."""
    notes = home.known[path]
    if live.is_absent(path):
        make_folders(path)
    # Syncthing may delete the snapshot at any moment.
    rights, was_cut_off = live.rights_of(snapshot.file), notes.get("placing")
    notes["placing"] = 1
    home.write_notes()
    try:
        run_beside(1800, "copy-database", "place", snapshot.base, snapshot.part, path, seen)
    except Failed as error:
        if not isinstance(error, Untouched):
            note_failing(notes, error)
        elif not was_cut_off or live.look(path) != seen:
            del notes["placing"]
        raise Failed(f"{path}: not replaced: {error}") from error
    # Another account may own a file that this one can write.
    with suppress(PermissionError):
        os.chmod(path, rights)
    live.sync_database(path)


def make_folders(path: str) -> None:
    """A snapshot may arrive before the folder of its database."""
    if not live.marker_of(path):
        raise Failed(f"{path}: its folder is not mounted")
    for folder in reversed(Path(path).parents):
        if not folder.is_dir() and live.make_folder(str(folder)) and "RELAIS_OWNER" in os.environ:
            above = folder.parent.stat()
            os.chown(folder, above.st_uid, above.st_gid)


# ---- After a boot ----
def repair(home: Home, path: str) -> bool:
    """A live file that is older than its snapshot, missing or damaged gets that content. Returns False, for no news.

    Otherwise the other nodes would get the loss as a change.
    """
    if (notes := home.known.get(path)) is None:
        return False
    own = version_in(notes)
    why = find_fault(path, notes) if own.numbers and not notes.get("gone") else ""
    known = snapshots.list_snapshots(home.file("history", path), *snapshots.folders_of(home, path)) if why else []
    equal = (each for each in known if each.version.covers(own) and own.covers(each.version))
    if same := next(filter(kept.is_usable, equal), None):
        log(f"{path} {why}: it gets the content of its last snapshot")
        if live.size_of(path) and not notes.get("placing"):
            is_damaged = why == "is damaged"
            to = kept.new_name(f"{home.kept}/replaced.", path) if is_damaged else kept.outdated_name(home, path)
            kept.save(home, path, to)
        replace_content(home, path, same, live.look(path))
        del notes["placing"]
        note_seen(notes, live.look(path))
    # The next snapshot must not build on a damaged one.
    if not all(map(snapshots.is_sound, snapshots.list_snapshots(home.own_folder(path)))):
        notes["seen"], notes["needs_whole"] = "", 1
    notes["checked"] = home.start_of(path)
    return False


def find_fault(path: str, notes: Notes) -> str:
    if live.is_absent(path):
        return "is missing"
    if notes.get("placing"):
        return "was half replaced"
    if (seen := live.look(path)) == notes.get("seen"):
        return ""
    if os.path.getsize(path) == 0:
        return "is empty"
    # Notes of the first format have no such time, and visitors may be writing.
    if not notes.get("checked"):
        return ""
    if live.written_at(seen) < float(notes.get("written", 0)) - 0.001:
        return "is older than its last snapshot"
    with suppress(Failed):
        if run_beside(30, "copy-database", "check", path) == "damaged\n":
            return "is damaged"
    return ""
