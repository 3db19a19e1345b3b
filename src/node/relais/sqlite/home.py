"""The state of a folder's owner, /var/lib/relais-files/USER:

databases.json        the notes on each live file
databases/NODE/KEY/   each node's snapshots, which Syncthing copies
history/KEY/          the last snapshots that the live file had, as hard links
at-boot/KEY           the live file before visitors came to a node that had not heard from another one
kept/                 live files that were replaced. Nothing in there is overwritten
"""

import hashlib
import json
import os
import pwd
import re
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import TypedDict

from relais.sqlite import live
from relais.sqlite.versions import Version, read_gaps
from relais.system import locks, paths
from relais.system.files import read_json, read_text, write_file
from relais.system.output import log
from relais.system.process import Failed, attempt

BOOT_ID = "/proc/sys/kernel/random/boot_id"
# The exit codes of replace.py if nothing was changed, and of timeout(1).
UNTOUCHED, LATE = 3, 124


class Behind(TypedDict):
    node: str
    at: int


class Failing(TypedDict):
    since: int
    why: str


class Notes(TypedDict, total=False):
    # What the live file includes, this node's last number, and the boot in which it gave that.
    version: dict[str, int]
    gaps: dict[str, list[list[int]]]
    count: int
    counted_in: str
    # Size and time of its files then, and the latest of these times.
    seen: str
    written: float
    # The boot and the disk with which `repair` has looked at it.
    checked: str
    # 1: the programs of visitors write here, so nothing may get lost. And the boot in which they did.
    served: int
    served_in: str
    # 1 each: it is deleted; its content is being replaced; the next snapshot must not build on the last one.
    gone: int
    placing: int
    needs_whole: int
    # For relais status: why no snapshot can be taken or placed, and the node that failed with later changes.
    failing: Failing
    behind: Behind


def version_in(notes: Notes | None) -> Version:
    notes = notes or {}
    numbers = {node: int(number) for node, number in notes.get("version", {}).items()}
    return Version(numbers, read_gaps(notes.get("gaps")), int(notes.get("count") or 0))


def note_version(notes: Notes, version: Version) -> None:
    notes["version"], notes["count"] = dict(version.numbers), version.own_count
    notes["gaps"] = {node: [list(gap) for gap in gaps] for node, gaps in version.gaps.items()}


def note_seen(notes: Notes, seen: str) -> None:
    notes["seen"], notes["written"] = seen, live.written_at(seen)


def note_failing(notes: Notes, error: OSError) -> None:
    since = notes["failing"]["since"] if "failing" in notes else int(time.time())
    notes["failing"] = {"since": since, "why": str(error)}


def key_of(path: str) -> str:
    """A file name, with / and % as in a URL. Syncthing copies only names in UTF-8. A long one ends with a digest."""
    raw = os.fsencode(path)
    is_text = raw.decode(errors="ignore").encode() == raw
    special = rb"[/%\x00-\x1f]" if is_text else rb"[/%\x00-\x1f\x80-\xff]"
    key = re.sub(special, lambda found: b"%%%02X" % found[0][0], raw)
    return key.decode() if len(key) < 200 else key[:150].decode(errors="ignore") + hashlib.sha256(raw).hexdigest()


class Untouched(Failed):
    """A program writes the database, or the snapshot is gone."""


def run_beside(limit_s: int, program: str, *words: str) -> str:
    """Returns the output of a program next to this one. Raises Failed."""
    done = attempt("timeout", str(limit_s), f"{os.path.dirname(sys.argv[0])}/{program}", *words)
    output = os.fsdecode(done.stdout)
    if done.code == 0:
        return output
    why = f"not done after {limit_s} s" if done.code == LATE else (done.error or output.strip()).rpartition("\n")[2]
    raise (Untouched if done.code == UNTOUCHED else Failed)(why or f"{program} failed")


class Home:
    def __init__(self) -> None:
        self.state = os.environ.get("STATE_DIRECTORY") or f"/var/lib/relais-files/{pwd.getpwuid(os.geteuid()).pw_name}"
        # The user of containers may have the number of another account.
        self.user, self.node = os.path.basename(self.state), os.uname().nodename
        self.snapshots, self.kept = f"{self.state}/databases", f"{self.state}/kept"
        self.own = f"{self.snapshots}/{self.node}"
        self.boot = read_text(BOOT_ID).strip()
        self.known: dict[str, Notes] = {}

    def read_notes(self) -> None:
        self.known = {}
        with suppress(ValueError):
            self.known = read_json(f"{self.state}/databases.json", {})

    def write_notes(self) -> None:
        text = json.dumps(self.known, ensure_ascii=False, indent=1, sort_keys=True)
        if text != read_text(f"{self.state}/databases.json"):
            write_file(f"{self.state}/databases.json", text)

    @contextmanager
    def locked(self) -> Iterator[None]:
        """With the current notes, which it writes afterwards. An error is logged, and ends only this work."""
        for name in ("databases", f"databases/{self.node}", "kept", "drafts", "history", "at-boot"):
            live.make_folder(f"{self.state}/{name}")
        with locks.locked(f"{self.state}/databases.lock"):
            self.read_notes()
            try:
                yield
            except OSError as error:
                log(str(error))
            self.write_notes()

    def file(self, folder: str, path: str) -> str:
        """That of a database in one of the folders of the state."""
        return f"{self.state}/{folder}/{key_of(path)}"

    def own_folder(self, path: str) -> str:
        return f"{self.own}/{key_of(path)}"

    def has_learned(self) -> bool:
        """Whether Syncthing has compared the snapshots with another node's since the boot, as in `files caught-up`."""
        return os.path.exists(paths.syncthing_socket(self.user)) and not os.path.exists(f"{self.state}/behind")

    def start_of(self, path: str) -> str:
        """Changes with a boot, and with the disk of a database."""
        return f"{self.boot} {live.marker_of(path)}"

    def is_unchecked(self, path: str) -> bool:
        return path in self.known and self.known[path].get("checked") != self.start_of(path)

    def notes_of(self, path: str) -> Notes:
        return self.known.setdefault(path, {"version": {}, "seen": "", "checked": self.start_of(path)})
