"""Reads the files of PostgreSQL's log: see its manual, "WAL Internals"."""

import datetime
import glob
import os
import re
import shutil
from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import NamedTuple, TypedDict

from relais.offsite.disk import read_existing, stats
from relais.offsite.engine import READING, Broken, Drop
from relais.offsite.formats import Position
from relais.system.process import DEVNULL, PIPE, Options, start

SEGMENT = re.compile(r"([0-9A-F]{8})([0-9A-F]{8})([0-9A-F]{8})(?:\.partial)?")
# By "database OID", "table OID/OID" or "file OID/NUMBER": its name, and the last day on which it was seen.
Names = dict[str, tuple[str, int]]


class Segment(NamedTuple):
    number: int
    timeline: int
    path: str


class Record(TypedDict, total=False):
    stop: str
    # It was deleted.
    database: str
    # A commit, and what it deletes.
    at: float
    files: list[str]
    tables: list[str]


def place_of(text: str) -> int:
    high, low = text.split("/")
    return int(high, 16) << 32 | int(low, 16)


def text_of(place: int) -> str:
    return f"{place >> 32:X}/{place & 0xFFFFFFFF:X}"


# ---- Segments ----
def list_segments(folder: str) -> list[Segment]:
    """All have the same size."""
    paths = glob.glob(f"{glob.escape(folder)}/*")
    named = {path: name.groups() for path in paths if (name := SEGMENT.fullmatch(os.path.basename(path)))}
    size = segment_bytes(list(named))
    found = []
    for path, parts in named.items():
        timeline, high, low = (int(part, 16) for part in parts)
        found.append(Segment(high * ((1 << 32) // size) + low, timeline, path))
    return sorted(found)


def segment_bytes(paths: list[str]) -> int:
    """The newest one may just be growing to its size, or getting its last name."""
    sizes = [each.st_size for path in paths[:3] for each in stats(path)]
    return max((size for size in sizes if size >= 1 << 20 and size & (size - 1) == 0), default=1 << 24)


def first_needed(position: Position, segments: list[Segment]) -> int:
    """Returns the number of the segment in which a base ends."""
    return position["end"] // segment_bytes([each.path for each in segments]) if segments else 0


def list_files(position: Position, folder: str) -> list[str]:
    """Returns those that continue a base. A segment in two timelines is there twice. Raises Broken."""
    found = list_segments(folder)
    first = first_needed(position, found)
    wanted = [each for each in found if each.number >= first]
    numbers = sorted({each.number for each in wanted})
    newest = max((each.timeline for each in found), default=0)
    ends = {timeline: end for timeline, _, end in list_timelines(folder, newest)}
    is_ancestor = position["timeline"] in ends and (ends[position["timeline"]] or 1 << 64) >= position["end"]
    if not numbers or numbers[0] != first or numbers[-1] - first + 1 != len(numbers) or not is_ancestor:
        raise Broken("The copy of the database's log does not continue its last backup.")
    return [*sorted(glob.glob(f"{glob.escape(folder)}/*.history")), *sorted(each.path for each in wanted)]


def list_timelines(folder: str, newest: int) -> list[tuple[int, int, int | None]]:
    """Returns number, beginning and end of a timeline and of those that it came from. It has no end itself."""
    found: list[tuple[int, int, int | None]] = []
    begin = 0
    with suppress(FileNotFoundError):
        history = read_existing(f"{folder}/{newest:08X}.history")
        for timeline, end in re.findall(r"^(\d+)\s+([0-9A-F/]+)", history, re.M):
            found.append((int(timeline), begin, place_of(end)))
            begin = place_of(end)
    return [*found, (newest, begin, None)]


def link_segments(files: list[str], folder: str) -> None:
    """Under the names that PostgreSQL reads: of an unfinished segment it takes as much as there is."""
    shutil.rmtree(folder, ignore_errors=True)
    os.makedirs(folder, 0o700)
    for path in sorted(files):
        whole = path.removesuffix(".partial")
        source, link = whole if os.path.exists(whole) else path, f"{folder}/{os.path.basename(whole)}"
        if not os.path.exists(link):
            try:
                os.link(source, link)
            except OSError:
                shutil.copy(source, link)


# ---- Records ----
def read_records(position: Position, files: list[str]) -> Iterator[Record]:
    """Yields commits, and what happens to whole databases. pg_waldump reads one timeline."""
    link_segments(files, READING)
    program = max(glob.glob("/usr/lib/postgresql/*/bin/pg_waldump"), key=lambda path: int(path.split("/")[4]))
    for timeline, begin, end in list_timelines(READING, max(each.timeline for each in list_segments(READING))):
        if timeline < position["timeline"]:
            continue
        words = [f"--path={READING}", f"--timeline={timeline}", f"--start={text_of(max(begin, position['end']))}"]
        words += [*([f"--end={text_of(end)}"] if end else []), "-rTransaction", "-rDatabase"]
        with start(program, *words, stdout=PIPE, stderr=DEVNULL, options=Options(env={"TZ": "UTC"})) as dump:
            try:
                yield from filter(None, (parse_record(line.decode(errors="replace")) for line in dump.stdout or ()))
            finally:
                dump.kill()


def parse_record(line: str) -> Record | None:
    """Reads a line of pg_waldump. Returns None for all but commits and deleted databases."""
    found = re.search(r"lsn: ([0-9A-F]+/[0-9A-F]+), prev \S+ desc: (.*)", line)
    if found is None:
        return None
    stop, text = found.groups()
    if dropped := re.match(r"DROP dir \d+/(\d+)", text):
        return {"stop": stop, "database": dropped[1]}
    commit = re.match(r"COMMIT(?:_PREPARED \d+:)? (\S+ \S+) UTC", text)
    if commit is None:
        return None
    files, statistics = ("".join(re.findall(rf"; {name}:([^;]*)", text)) for name in ("rels", "dropped stats"))
    return {
        "stop": stop,
        "at": datetime.datetime.fromisoformat(f"{commit[1]}+00:00").timestamp(),
        "files": re.findall(r"(\d+/\d+)(?= |$)", files),
        # 2 is the kind of a table's statistics.
        "tables": re.findall(r" 2/(\d+/\d+)", statistics),
    }


def find_drops(records: Iterable[Record], known: Names) -> Iterator[Drop]:
    def names_of(kind: str, keys: list[str]) -> list[str]:
        return sorted({known[f"{kind} {key}"][0] for key in keys if f"{kind} {key}" in known})

    waiting = []
    for each in records:
        if "database" in each:
            waiting.append((each["stop"], "DROP DATABASE", names_of("database", [each["database"]])))
            continue
        # VACUUM FULL replaces the file of a table, too. It deletes a helper table, whose number the new file has.
        dropped = names_of("table", each["tables"])
        other = {*dropped, *names_of("file", each["tables"])}
        emptied = [name for name in names_of("file", each["files"]) if name not in other]
        waiting += [(each["stop"], "DROP TABLE", dropped), (each["stop"], "TRUNCATE", emptied)]
        # Only commits have a time.
        for stop, verb, names in waiting:
            if names:
                yield Drop(int(each["at"]), {"lsn": stop}, names, f"{verb} {', '.join(names)}")
        waiting = []
