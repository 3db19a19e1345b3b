"""Which databases there are. Each node shares its list, and Syncthing ignores those that any node has found."""

import fcntl
import os
import re
import stat
from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import suppress
from urllib.parse import unquote

from relais.clients.replicated_folders import find_replicated
from relais.sqlite import live
from relais.sqlite.entries import share
from relais.sqlite.home import Home
from relais.system.files import read_text, remove, write_file
from relais.system.locks import locked
from relais.system.patterns import matcher, patterns_in
from relais.system.sqlite_files import ENDINGS, NOTICED, is_database, is_named, notice_of

# A file or folder that only has the name of a database is `other`.
DATABASE, OTHER = "database", "other"
LOGS = ("", "-wal", "-shm", "-journal")
NO_DATABASE = re.compile(r"(?:-wal|-shm|-journal|\.relais-new)\Z|/\.st(?:folder|versions)(?:/|\Z)|/\.syncthing\.")


def is_within(path: str, folders: Iterable[str]) -> bool:
    return path.startswith(tuple(f"{folder}/" for folder in folders))


def list_mounted(folders: Iterable[str]) -> list[str]:
    return [folder for folder in folders if os.path.exists(f"{folder}/.stfolder")]


def read_exceptions(folder: str) -> list[str]:
    """The names under `except:`."""
    return found["except"] if (found := find_replicated(folder)) else []


def match_excepted(folders: Iterable[str]) -> Callable[[str], object]:
    patterns = [pattern for folder in folders for pattern in patterns_in(folder, read_exceptions(folder))]
    return matcher([*patterns, *(f"{each}/**" for each in patterns)])


def classify(path: str) -> str | None:
    with suppress(OSError):
        found = os.lstat(path)
        if stat.S_ISREG(found.st_mode) and is_database(path):
            return DATABASE
        if is_named(path) and (stat.S_ISDIR(found.st_mode) or (stat.S_ISREG(found.st_mode) and found.st_size)):
            return OTHER
    return None


def walk(top: str, is_excepted: Callable[[str], object]) -> Iterator[str]:
    """Opens each file."""
    waiting = [top]
    while waiting:
        with suppress(OSError), os.scandir(waiting.pop()) as entries:
            for entry in (each for each in entries if not is_excepted(each.path)):
                if entry.is_dir(follow_symlinks=False):
                    waiting.append(entry.path)
                if is_named(entry.name) or (entry.is_file(follow_symlinks=False) and is_database(entry.path)):
                    yield entry.path


# ---- The lists: a line each. In a name with a line break, that is written as in a URL, and the word ends with % ----
def format_list(found: dict[str, str]) -> str:
    escapes = str.maketrans({"%": "%25", "\n": "%0A"})
    return "".join(
        f"{kind}% {path.translate(escapes)}\n" if "\n" in path else f"{kind} {path}\n"
        for path, kind in sorted(found.items())
    )


def parse_list(text: str) -> dict[str, str]:
    lines = re.findall(r"^(\w+)(%?) (.+)$", text, re.M)
    return {unquote(path, errors="surrogateescape") if is_escaped else path: kind for kind, is_escaped, path in lines}


def list_files(home: Home) -> list[str]:
    return list(filter(os.path.exists, (f"{each}/list" for each in live.list_folder(home.snapshots))))


def known_anywhere(home: Home, folders: Collection[str]) -> dict[str, str]:
    found = [each for file in list_files(home) for each in parse_list(read_text(file)).items()]
    found.sort(key=lambda each: each[1] == DATABASE)
    return {path: kind for path, kind in found if is_within(path, folders)}


def list_databases(home: Home, folders: Collection[str]) -> list[str]:
    return sorted(path for path, kind in known_anywhere(home, folders).items() if kind == DATABASE)


def write_ignores(folder: str, found: dict[str, str]) -> None:
    """The first matching line applies: Syncthing's docs, Ignoring Files."""

    def pattern_of(path: str) -> str:
        """A line can't have a line break, nor a blank at its end."""
        return re.sub(r"[\x00-\x1f]|\s\Z", "?", re.sub(r"([\\*?\[\]{}])", r"\\\1", path.removeprefix(folder)))

    own = sorted(path for path in found if is_within(path, [folder]))
    lines = [
        # Files that wait for a comparison with another node's: see docs/decisions/copied-files.md.
        *(["#include .stfolder/held"] if os.path.exists(f"{folder}/.stfolder/held") else []),
        # With (?d), what is left out does not keep a folder that was deleted on another node.
        *(f"(?d){name}" for name in read_exceptions(folder)),
        "// Written by relais: SQLite databases are copied as snapshots, never as live files.",
        *(pattern_of(path + ending) for path in own if found[path] == DATABASE for ending in LOGS),
        *(f"!{pattern_of(path)}" for path in own if found[path] == OTHER),
        *(f"(?i)*.{name}{ending}" for name in ENDINGS for ending in LOGS),
        "*.relais-new\n",
    ]
    if (text := "\n".join(lines)) != read_text(f"{folder}/.stignore"):
        # Syncthing would copy a draft outside of its marker.
        write_file(draft := f"{folder}/.stfolder/ignore" if list_mounted([folder]) else f"{folder}/.stignore", text)
        os.rename(draft, f"{folder}/.stignore")
        live.sync_files(folder)


# ---- Searching ----
def read_notices(home: Home, folders: Collection[str]) -> dict[str, str]:
    """The files that uploads/sqlite.py has written, each with its path."""
    notices = {file: read_text(file) for file in live.list_folder(f"{home.state}/{NOTICED}")}
    return {file: path for file, path in notices.items() if is_within(path, folders)}


def is_noticed(home: Home) -> bool:
    """Whether each new database gets a notice."""
    try:
        with open(f"{home.state}/{NOTICED}/.lock") as lock:
            fcntl.flock(lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except OSError as error:
        return isinstance(error, BlockingIOError)
    return False


def list_unsearched(home: Home, folders: Collection[str]) -> list[str]:
    """Those with changes that nobody has seen."""
    return [folder for folder in folders if os.path.exists(notice_of(home.state, folder))]


def survey(home: Home, folders: Collection[str], searched: Collection[str]) -> list[str]:
    """Searches some of the folders, and looks only at known and noticed files in the others. Returns the databases."""
    is_excepted, searches = match_excepted(folders), [notice_of(home.state, folder) for folder in searched]
    # A notice that comes during the search must stay, and so must the old one if this process is killed.
    stamps = list(map(live.stat_of, searches))
    candidates = {path for folder in searched for path in walk(folder, is_excepted)}
    for each in (home.snapshots, home.own, f"{home.state}/drafts"):
        live.make_folder(each)
    with locked(f"{home.state}/search.lock"):
        home.read_notes()
        notices, before = read_notices(home, folders), read_text(file := f"{home.own}/list")
        listed = parse_list(before)
        found = {path: kind for path, kind in listed.items() if not is_within(path, folders)}
        for path in {*candidates, *notices.values(), *listed, *home.known}:
            # One that was deleted is still looked after.
            is_wanted = is_within(path, folders) and not is_excepted(path) and not NO_DATABASE.search(path)
            if is_wanted and (kind := classify(path) or (path in home.known and DATABASE)):
                found[path] = kind
        # An empty list says that there are none, which no list would not.
        if (text := format_list(found)) != before or not os.path.exists(file):
            share(home, file, text)
        done = (each for each, stamp in zip(searches, stamps, strict=True) if live.stat_of(each) == stamp)
        for notice in (*notices, *done):
            remove(notice)
        anywhere = known_anywhere(home, folders)
        for folder in folders:
            write_ignores(folder, anywhere)
    return list_databases(home, folders)
