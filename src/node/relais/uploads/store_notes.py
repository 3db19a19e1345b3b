"""What a node knows about the stores of its folders. The other nodes get a copy, with the snapshots of SQLite."""

import json
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass, field, fields
from pathlib import Path

from relais.system import locks
from relais.uploads.disk import make_folders
from relais.uploads.record import pattern_of, replace_if_other, write_patterns
from relais.uploads.settings import Folder, Settings
from relais.uploads.stores import GIT, SUBVERSION, is_within, lock_of

# These belong to a process of one node, or would be taken for branches.
_NOT_COPIED_OF_GIT = (
    "{HEAD,config,index,packed-refs,shallow}.lock",
    "refs/**.lock",
    "refs/**.sync-conflict-*",
    "objects/tmp_objdir-*",
)


@dataclass
class StoreNote:
    """The stores of one folder on one node. Names are relative to the folder."""

    # Name → kind.
    stores: dict[str, str] = field(default_factory=dict)
    rebuilt: list[str] = field(default_factory=list)
    # Stores that are neither sent nor fetched, until all other nodes have set their old copies aside.
    claimed: list[str] = field(default_factory=list)
    # The number of this node's last claim, or of the last one that it has given way to.
    turn: int = 0
    # When the address last left in order, in ns, and the fingerprints of the stores that were closed then.
    left_at: int = 0
    closed: dict[str, str] = field(default_factory=dict)
    # Each `left_at` of another node counts for one arrival.
    used: list[int] = field(default_factory=list)
    # Refs that wait for their objects: the fields of `Rewound` in repositories.py.
    rewound: list[list[str]] = field(default_factory=list)
    # The fingerprints of the claimed stores at the takeover. A copy with the same one has no entries of its own.
    taken: dict[str, str] = field(default_factory=dict)
    # Name → where this node has set its copy aside, until the other node's store has arrived.
    former: dict[str, str] = field(default_factory=dict)


def list_unprotected(folder: Folder, notes: list[StoreNote]) -> list[str]:
    """Returns the stores that no program makes again, with or without an answer in relais.yaml."""
    rebuilt = [name for each in notes for name in each.rebuilt if folder.answers.get(name) != "unprotected"]
    names = {name for each in notes for name, kind in each.stores.items() if kind not in {GIT, SUBVERSION}}
    return sorted(name for name in names if not is_within(name, rebuilt) and not is_within(name, names - {name}))


def list_locks(notes: list[StoreNote]) -> list[str]:
    """Returns the lock files that each node has for itself."""
    return sorted({lock_of(name) for each in notes for name, kind in each.stores.items() if kind == "LMDB"})


def read_all(settings: Settings, folder: Folder) -> list[StoreNote]:
    """Returns this node's note first. Its copy is among the others."""
    return [read_own(settings, folder), *read_others(settings, folder, "").values()]


def read_own(settings: Settings, folder: Folder) -> StoreNote:
    """hand-over.pl and troubles.py look for this file, too. A user who never had a store has none."""
    return _read(settings.state / "stores.json").get(folder.id, StoreNote())


def read_others(settings: Settings, folder: Folder, node: str) -> dict[str, StoreNote]:
    """Returns a note for each other node of the cluster."""
    return {
        each: _read(settings.state / "databases" / each / "stores").get(folder.id, StoreNote())
        for each in settings.nodes
        if each != node
    }


def _read(file: Path) -> dict[str, StoreNote]:
    known = {each.name for each in fields(StoreNote)}
    with suppress(FileNotFoundError, ValueError):
        notes = json.loads(file.read_bytes()).items()
        return {folder: StoreNote(**{key: note[key] for key in known & note.keys()}) for folder, note in notes}
    return {}


@contextmanager
def locked(settings: Settings) -> Iterator[None]:
    """Surrounds each change of a note, from its reading on."""
    with locks.locked(settings.state / "stores.lock"):
        yield


def write_own(settings: Settings, folder: Folder, node: str, note: StoreNote) -> None:
    """Syncthing ignores the claimed stores from its next scan on."""
    file, copy = settings.state / "stores.json", settings.state / "databases" / node / "stores"
    notes = _read(file)
    if folder.id not in notes and note == StoreNote():
        return
    text = json.dumps({name: asdict(each) for name, each in {**notes, folder.id: note}.items()}, sort_keys=True)
    replace_if_other(file, text)
    claimed = [pattern_of(name) if name else "*" for name in note.claimed]
    locks = [f"(?d){pattern_of(name)}" for name in list_locks([note, *read_others(settings, folder, node).values()])]
    write_patterns(folder, "stores", [*claimed, *locks, *_git_patterns(note)])
    make_folders(copy.parent)
    replace_if_other(copy, text)


def _git_patterns(note: StoreNote) -> list[str]:
    """Syncthing compares each file with each pattern, so the usual names share theirs."""
    names = [name for name, kind in note.stores.items() if kind == GIT]
    tops = {"*.git" if name.endswith(".git") else pattern_of(name).rstrip("/") for name in names}
    return [f"(?d){top}/{pattern}" for top in sorted(tops) for pattern in _NOT_COPIED_OF_GIT]
