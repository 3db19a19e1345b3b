"""Repairs git repositories before a takeover. A ref may have arrived before its objects, or a lock without its end."""

import glob
import os
import re
import shutil
import time
import zlib
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from relais.system.files import sync_path
from relais.uploads.aside import CONFLICT, DRAFT, keep_as, kept_path, split_ending
from relais.uploads.boot import current_boot
from relais.uploads.disk import inspect, make_folders
from relais.uploads.git_objects import OBJECT_FILE, Objects, Pack, is_whole_object
from relais.uploads.settings import Settings

# What arrived so long before the last change of any repository is not checked.
RECENT_S = 900
# One large repository must not use the time of all.
MAX_EACH_S = 5
# Objects that have not come after 30 days never will.
MAX_WAIT_S = 30 * 86400
# With one of these, objects or refs are elsewhere.
_UNSUPPORTED = ("objects/info/alternates", "objects/pack/*.promisor", "info/grafts", "reftable")
_UNREADABLE = (OSError, ValueError, LookupError, RecursionError, zlib.error)
_NAME = re.compile(r"[0-9a-f]{40}|[0-9a-f]{64}")
_VERSION = re.compile(r"~\d{8}-\d{6}")


class Rewound(NamedTuple):
    """A ref that was set back."""

    repository: str
    ref: str
    wanted: str
    # Empty if the ref was removed.
    placed: str
    # Seconds since 1970, for `Objects`.
    since: str
    # The file that tells the admin of it.
    kept: str


def repair_repositories(settings: Settings, paths: list[Path], limit_s: float) -> Iterator[Rewound]:
    """Begins with the one that changed last. No program may use them. What can't be read is not changed."""
    deadline = time.monotonic() + limit_s
    parts = ("", "objects", "objects/pack", "refs/heads", "refs/tags", "logs")
    times = {path: max(_changed_at(path / part) for part in parts) for path in paths if os.path.isdir(path / "objects")}
    since = min(max(times.values(), default=0), time.time()) - RECENT_S
    for done, path in enumerate(sorted(times, key=times.__getitem__, reverse=True)):
        if time.monotonic() > deadline:
            print(f"The {len(times) - done} git repositories with the oldest changes were not checked.", flush=True)
            return
        try:
            yield from Repair(settings, path, since, min(deadline, time.monotonic() + MAX_EACH_S)).run()
        except _UNREADABLE as error:
            print(f"{path} was not checked to its end: {error}. To check it: git fsck", flush=True)


class Repair:
    """One repository."""

    def __init__(self, settings: Settings, path: Path, since: float, deadline: float) -> None:
        self._settings, self._path, self._since, self._deadline = settings, path, since, deadline
        self._versions = settings.state / "versions" / path.relative_to("/")

    def run(self) -> Iterator[Rewound]:
        """Yields each ref after it was set back."""
        self._remove_leftovers()
        if any(any(self._path.glob(pattern)) for pattern in _UNSUPPORTED):
            return
        self._restore_objects()
        objects = Objects(self._path, self._since, self._deadline)
        refs = {str(file.relative_to(self._path)) for file in self._recent(self._path / "refs") if file.name[0] != "."}
        packed = _read_packed(self._path)
        if _changed_at(self._path / "packed-refs") >= self._since:
            refs |= packed.keys()
        for ref in sorted(refs):
            value = _read_ref(self._path, ref, packed)
            if not value.strip("\0") or (_NAME.fullmatch(value) and not objects.is_complete(value)):
                earlier = (each for each in [*self._earlier_values(ref), packed.get(ref, "")] if _NAME.fullmatch(each))
                yield self._rewind(ref, value, next(filter(objects.is_complete, earlier), ""))
        for log in self._recent(self._path / "logs"):
            self._trim_log(log, objects)

    def _recent(self, top: Path) -> list[Path]:
        return [file for file in _files_below(top) if _changed_at(file) >= self._since]

    def _object_files(self, top: Path) -> list[Path]:
        folders = [each for each in top.glob("objects/*") if _changed_at(each) >= self._since]
        return [file for each in folders if not each.name.startswith("tmp_") for file in self._recent(each)]

    def _remove_leftovers(self) -> None:
        files = [each for each in self._path.iterdir() if each.is_file()] + self._object_files(self._path)
        boot = current_boot()
        for file in files + _files_below(self._path / "refs") + _files_below(self._path / "logs"):
            named = OBJECT_FILE.search(str(file))
            if DRAFT.fullmatch(file.name):
                file.unlink(missing_ok=True)
            elif file.suffix == ".lock" or CONFLICT.search(file.name):
                keep_leftover(self._settings, self._path, file)
            # git does not sync loose objects, so this node's own power cut may have left short ones.
            elif named and named[1] and not boot.includes(_changed_at(file)) and not is_whole_object(file):
                keep_as(self._settings, "files", file)

    def _restore_objects(self) -> None:
        """The deletions of `git gc` may have arrived without its new pack. Syncthing has kept these files."""
        deleted = {
            self._path / _VERSION.sub("", str(file.relative_to(self._versions))): file
            for file in self._object_files(self._versions)
        }
        objects = Objects(self._path, self._since, self._deadline)
        for path in deleted:
            named, wanted = OBJECT_FILE.search(str(path)), []
            pair = [path.with_suffix(".idx"), path.with_suffix(".pack")]
            if named and named[1] and objects.arrived_at(named[1].replace("/", "")) is None:
                wanted = [path]
            elif named and path in pair and all(each in deleted or each.exists() for each in pair):
                pack = Pack(*(deleted.get(each, each) for each in pair))
                # A new pack is missing as a whole, so a sample shows that.
                sample = map(pack.name_at, range(0, pack.count, pack.count // 1000 + 1))
                wanted = pair if any(objects.arrived_at(name) is None for name in sample) else []
            for each in wanted:
                if not each.exists():
                    shutil.copy(deleted[each], _draft_of(each))
                    _put(_draft_of(each), each)

    def _earlier_values(self, ref: str) -> list[str]:
        """Returns the newest first: from git's log of the ref, if it keeps one, and from Syncthing's old versions."""
        stem, ending = split_ending(Path(ref).name)
        versions = (self._versions / ref).parent.glob(f"{glob.escape(stem)}~????????-??????{glob.escape(ending)}")
        dated = [(int(file.stat().st_mtime), _read(file).strip()) for file in sorted(versions)]
        for old, new, at in re.findall(r"(?m)^(\w+) (\w+) [^\t\n]*> (\d+) ", _read(self._path / "logs" / ref)):
            dated += [(int(at), old), (int(at), new)]
        return [value for _, value in sorted(dated, key=lambda each: each[0])][::-1]

    def _rewind(self, ref: str, wanted: str, placed: str) -> Rewound:
        file, packed = self._path / ref, self._path / "packed-refs"
        kept = kept_path(self._settings, "branches", file)
        rewrite(kept, f"{wanted}\n")
        if placed:
            rewrite(file, f"{placed}\n")
        else:
            file.unlink(missing_ok=True)
            if ref in _read_packed(self._path):
                rewrite(packed, re.sub(rf"(?m)^\w+ {re.escape(ref)}\n(?:\^\w+\n)?", "", _read(packed)))
        # These caches may name the missing commits.
        for cache in self._recent(self._path / "objects" / "info"):
            if cache.name.startswith("commit-graph"):
                keep_as(self._settings, "files", cache)
        print(f"{file} lacks objects of {wanted!r}. It was {f'set to {placed}' if placed else 'removed'}.", flush=True)
        return Rewound(str(self._path), ref, wanted, placed, str(self._since), str(kept))

    def _trim_log(self, log: Path, objects: Objects) -> None:
        """`git fsck` and `git gc` fail for an entry without its objects."""
        lines = re.findall(r"[^\n]*\n|[^\n]+", _read(log))
        good = [
            line
            for line in lines
            if all(not name.strip("0") or objects.is_complete(name) for name in re.findall(r"\b\w{40,64}\b", line)[:2])
        ]
        if good != lines:
            rewrite(kept_path(self._settings, "files", log), "".join(lines))
            rewrite(log, "".join(good))


def keep_leftover(settings: Settings, repository: Path, file: Path) -> None:
    """Takes a lock or a conflict copy out of a repository. The conflict copy of a ref may name a lost push."""
    is_ref = file.is_relative_to(repository / "refs") and file.suffix != ".lock"
    keep_as(settings, "branches" if is_ref else "files", file)


def advance(rewound: Rewound) -> bool:
    """Undoes a rewind when the objects have come, unless somebody has pushed since. Returns False while it waits."""
    repository, since = Path(rewound.repository), float(rewound.since)
    file, lock = repository / rewound.ref, repository / f"{rewound.ref}.lock"

    def is_untouched() -> bool:
        return repository.is_dir() and _read_ref(repository, rewound.ref, _read_packed(repository)) == rewound.placed

    with suppress(*_UNREADABLE):
        if not _NAME.fullmatch(rewound.wanted) or time.time() > since + MAX_WAIT_S or not is_untouched():
            return True
        if not Objects(repository, since, time.monotonic() + MAX_EACH_S).is_complete(rewound.wanted):
            return False
        _make_parents(lock)
        # git changes a ref in the same way, so no push gets in between.
        lock.touch(exist_ok=False)
        try:
            if is_untouched():
                _draft_of(file).write_text(f"{rewound.wanted}\n", encoding="ascii")
                _put(_draft_of(file), file)
                print(f"{file} is {rewound.wanted} again: its objects have arrived.", flush=True)
                with suppress(OSError):
                    Path(rewound.kept).unlink()
                    for parent in Path(rewound.kept).parents[: len(file.parts) - 1]:
                        parent.rmdir()
        finally:
            lock.unlink()
        return True
    return False


def _read_ref(repository: Path, ref: str, packed: dict[str, str]) -> str:
    return _read(repository / ref).strip() if (repository / ref).is_file() else packed.get(ref, "")


def _read_packed(repository: Path) -> dict[str, str]:
    lines = re.findall(r"(?m)^([0-9a-f]+) (refs/.+)$", _read(repository / "packed-refs"))
    return {ref: value for value, ref in lines if ".." not in ref}


def rewrite(file: Path, text: str) -> None:
    """The file keeps nearly its time, so that a later state on the failed node still wins over it."""
    before, draft = inspect(file), _draft_of(file)
    draft.write_bytes(os.fsencode(text))
    if before is not None:
        shutil.copymode(file, draft)
        os.utime(draft, ns=(before.st_atime_ns, before.st_mtime_ns + 1_000_000))
    _put(draft, file)


def _draft_of(file: Path) -> Path:
    _make_parents(file)
    return file.with_name(".syncthing.relais.tmp")


def _make_parents(file: Path) -> None:
    for parent in reversed(file.parents):
        if not parent.is_dir():
            make_folders(parent)
            _give_owner(parent)


def _put(draft: Path, file: Path) -> None:
    _give_owner(draft)
    sync_path(draft)
    draft.replace(file)
    sync_path(file.parent)


def _give_owner(path: Path) -> None:
    if "RELAIS_OWNER" in os.environ:
        above = path.parent.stat()
        os.chown(path, above.st_uid, above.st_gid, follow_symlinks=False)


def _files_below(top: Path) -> list[Path]:
    files = [] if top.is_symlink() else [Path(parent, name) for parent, _, names in os.walk(top) for name in names]
    return [file for file in files if not file.is_symlink() and file.is_file()]


def _changed_at(path: Path) -> float:
    found = inspect(path)
    return 0 if found is None else found.st_ctime


def _read(file: Path) -> str:
    return os.fsdecode(file.read_bytes()) if file.is_file() else ""
