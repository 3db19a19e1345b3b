"""The commands start and list: the moments of a database that can be restored."""

import json
import re
import time
from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import NamedTuple

from relais.contracts.offsite import Moment, Moments, Span
from relais.offsite.chain import Base, base_name, begins_at, is_continued, list_bases, own_chain
from relais.offsite.engine import Drop, Engine
from relais.offsite.engines import ENGINES
from relais.offsite.formats import Snapshot
from relais.offsite.programs import FAILURES, Refused
from relais.offsite.recovery import Opened, open_own, open_stored, recover, second_server
from relais.offsite.restic import ACCESS
from relais.offsite.snapshots import list_snapshots, of_kind
from relais.offsite.state import recall
from relais.offsite.times import join_spans, read_time, spans_text, time_text
from relais.system.files import touch

# Statements within this many seconds of each other are one accident, such as a dump that was loaded by mistake.
ONE_ACCIDENT_S = 60


class Source(NamedTuple):
    """It has every moment from `since` to `at`."""

    since: int
    at: int
    # A base on this node, or the id of a snapshot of the log.
    origin: Base | str


# ---- The command start ----
def start_moment(what: str, when: str, name: str | None = None) -> None:
    engine = next((each for each in ENGINES if name in (None, each.name)), None)
    if engine is None:
        raise Refused("This node sends no backups of that database. If it is new in the file: relais apply")
    with second_server(engine):
        accident: list[Drop] = []
        if when == "before-drop":
            opened, accident = find_drop(engine, what)
            at = accident[0].at
            recover(engine, opened, accident[0].stop)
        else:
            at = read_time(when)
            opened = find_time(engine, at)
            recover(engine, opened, engine.stop_at_time(opened.chain["position"], opened.files, at))
        engine.open_for_restore(at)
        if len(accident) == 1:
            # No row is lost, so no numbers have to be left out.
            touch(f"{engine.trial}/complete")
        moment: Moment = {"at": at, "time": time_text(at), "base": opened.chain["about"], "of": opened.chain["node"]}
        if accident:
            moment["statement"], moment["statements"] = accident[0].statement[:300], len(accident)
        print(json.dumps(moment))


def find_time(engine: Engine, at: int) -> Opened:
    passed = []
    for source in all_sources(engine):
        if source.since <= at <= source.at:
            return open_source(engine, source)
        passed.append((source.since, source.at))
    near = spans_text(passed)
    raise Refused(f"No backup has {time_text(at)}. They have {'every moment ' + near if near else 'no moment yet'}.")


def find_drop(engine: Engine, what: str) -> tuple[Opened, list[Drop]]:
    began = []
    for source in all_sources(engine):
        began.append(source.since)
        opened = open_source(engine, source)
        if accident := last_accident(engine.drops(opened.chain["position"], opened.files), what):
            return opened, accident
    if not began:
        raise Refused("There is no backup with a log yet, so nothing can be restored. See: relais backup list")
    raise Refused(
        f"The log has no DROP or TRUNCATE of {what} since it begins, at {time_text(min(began))}. "
        "For other statements, name the time: --to 14:29"
    )


def last_accident(drops: Iterable[Drop], what: str) -> list[Drop]:
    """The last statements that deleted something of `what`. Tables that a restore set aside do not count."""

    def is_meant(name: str) -> bool:
        is_own = re.search(r"^relais(_restored(_\d+)?)?(\.|$)|before_\d{8}_\d{6}(\.|$)", name)
        return not is_own and (what == "all" or f"{name}.".startswith(f"{what}.") or what.startswith(f"{name}."))

    accident: list[Drop] = []
    for drop in drops:
        if any(map(is_meant, drop.names)):
            accident = [*accident, drop] if accident and drop.at - accident[-1].at <= ONE_ACCIDENT_S else [drop]
    return accident


# ---- Where moments come from ----
def all_sources(engine: Engine) -> Iterator[Source]:
    """The store is asked only if this node does not have what is needed."""
    yield from own_sources(engine)
    yield from (Source(each["since"], each["at"], each["id"]) for each in stored_logs(engine))


def own_sources(engine: Engine) -> list[Source]:
    """The chains on this node, which need no store, the newest first."""
    with suppress(*FAILURES):
        engine.refuse_unless_logging()
        engine.describe_tables()
        found = (each for each in list_bases(engine) if is_continued(engine, each.position))
        return [Source(begins_at(each.about), int(time.time()), each) for each in found]
    return []


def stored_logs(engine: Engine) -> list[Snapshot]:
    """The longest log of each base in the store, the newest first."""
    of_base: dict[str, list[Snapshot]] = {}
    for each in of_kind(engine.log, list_snapshots("log")):
        # A date in the future does not tell how far a log reaches.
        if each["at"] > time.time() + 300:
            each["at"] = each["since"]
        of_base[each["base"]] = [*of_base.pop(each["base"], []), each]
    return [
        max([found[-1], *(each for each in found if each["era"] == 0)], key=lambda each: each["at"])
        for found in reversed(of_base.values())
    ]


def open_source(engine: Engine, source: Source) -> Opened:
    return open_stored(engine, source.origin) if isinstance(source.origin, str) else open_own(engine, source.origin)


# ---- The command list ----
def list_moments() -> None:
    found = list_snapshots("all")
    answer: Moments = {"store": ACCESS.store["name"], "database": None, "stored": None, "files": None}
    if files := of_kind("files", found):
        first, last = min(each["at"] for each in files), files[-1]["at"]
        answer["files"] = {
            "from": first,
            "to": last,
            "fromText": time_text(first),
            "toText": time_text(last),
            "count": len(files),
        }
    for engine in ENGINES:
        stored = stored_spans(engine, found)
        every = describe_spans([*stored, *((each.since, each.at) for each in own_sources(engine))])
        if engine.suffix:
            answer["secondDatabase"], answer["secondStored"] = every, describe_spans(stored)
        else:
            answer["database"], answer["stored"] = every, describe_spans(stored)
    print(json.dumps(answer))


def stored_spans(engine: Engine, everything: list[Snapshot]) -> list[tuple[int, int]]:
    there = {each["base"] for each in of_kind(engine.base, everything)}
    stored, chain = [each for each in stored_logs(engine) if each["base"] in there], own_chain(engine)
    # While nothing changes, nothing is sent.
    if stored and chain and stored[0]["base"] == base_name(chain):
        stored[0]["at"] = max(stored[0]["at"], min(recall(engine.log, {}).get("at", 0), int(time.time())))
    return [(each["since"], each["at"]) for each in stored]


def describe_spans(spans: list[tuple[int, int]]) -> list[Span]:
    return [
        {"from": first, "to": last, "fromText": time_text(first), "toText": time_text(last)}
        for first, last in join_spans(spans)
    ]
