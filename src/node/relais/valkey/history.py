"""Where a server's data come from, and which of two servers has the better ones.

The server that accepts writes keeps its history in two keys of its last database. So the history is copied, saved
and lost together with the data, and is true for any disk, snapshot or backup:

  relais           NAME BEGUN NOW                    the present term, and two times in milliseconds since 1970
  relais-history   NOW CHANGES COUNTER TERM TERM ... Version 0.1 does not write it, and then its NOW differs.

A term begins each time that a server takes over without a hand-over.
"""

import os
import re
import time
from dataclasses import dataclass, replace
from typing import Literal, cast

from relais.clients.valkey import Server

KEYS = ("relais", "relais-history")
MOST_TERMS = 16
# A power cut may cost two seconds, and the history is up to one second behind the data.
LAST_SECONDS_MS = 3000
# A takeover is complete within this time after the failure, even with the slowest fencing.
TAKEOVER_S = 60

# copy: the server had got each write until the one before it failed. disk: it had just started, or had no connection
# for long, so it may have lacked something. new: its data had no history.
Origin = Literal["copy", "disk", "new"]


@dataclass(frozen=True)
class Term:
    name: str
    origin: Origin
    # Those of the data with which it began.
    changes: int
    at_ms: int


@dataclass(frozen=True)
class History:
    # The oldest first.
    terms: tuple[Term, ...] = ()
    # How many changes programs have made in all terms. None where nobody has counted.
    changes: int | None = None
    now_ms: int = 0
    # The server's own count of changes when this was written: see read_counter.
    counter: str = "-"
    # The keys of programs.
    keys: int = 0


# ---- Reading and writing ----


def read_history(server: Server, info: dict[str, str]) -> History:
    """Leaves the connection in the last database."""
    server.ask("SELECT", int(server.setting("databases")) - 1)
    values = server.ask("MGET", *KEYS)
    counts = [re.match(r"keys=(\d+)", text) for name, text in info.items() if re.fullmatch(r"db\d+", name)]
    keys = sum(int(count[1]) for count in counts if count) - sum(value is not None for value in values)
    return replace(parse_history(values[0] or "", values[1] or ""), keys=max(keys, 0))


def parse_history(short: str, long: str) -> History:
    present = re.fullmatch(r"(\w+) (\d{1,18}) (\d{1,18})", short, re.ASCII)
    if not present:
        return History()
    name, begun, now = present.groups()
    whole = re.fullmatch(rf"{now} (\d{{1,18}}) (\S+)((?: \w+:(?:copy|disk|new)(?::\d{{1,18}}){{2}})+)", long, re.ASCII)
    if not whole:
        return History((Term(name, "copy", 0, int(begun)),), None, int(now))
    parts = [word.split(":") for word in whole[3].split()]
    terms = tuple(Term(each, cast(Origin, origin), int(changes), int(at)) for each, origin, changes, at in parts)
    return History(terms, int(whole[1]), int(now), whole[2])


def print_history(history: History) -> tuple[str, str]:
    present = history.terms[-1]
    terms = " ".join(f"{term.name}:{term.origin}:{term.changes}:{term.at_ms}" for term in history.terms)
    return (
        f"{present.name} {present.at_ms} {history.now_ms}",
        f"{history.now_ms} {history.changes} {history.counter} {terms}",
    )


def write_history(server: Server, history: History) -> None:
    """The connection has to be in the last database."""
    short, long = print_history(history)
    server.ask("MSET", KEYS[0], short, KEYS[1], long)


def read_counter(info: dict[str, str], later: int = 0) -> str:
    """The server counts changes from its last save on, so the count comes with what it is a count of."""
    return f"{info['run_id'][:6]}{info['rdb_saves']}:{int(info['rdb_changes_since_last_save']) + later}"


def begin_term(history: History, info: dict[str, str], origin: Origin) -> History:
    name = os.urandom(4).hex()
    if history.terms:
        term = Term(name, origin, history.changes or 0, history.now_ms)
    else:
        term = Term(name, "new", 0, int(time.time() * 1000))
    return replace(history, terms=(*history.terms, term)[-MOST_TERMS:], counter=read_counter(info))


def advance(history: History, info: dict[str, str], passed_ms: int) -> History:
    """Adds what has happened since it was written. Its time advances even if the clock was set back."""
    since, _, before = history.counter.partition(":")
    since_now, _, count = read_counter(info).partition(":")
    # After a save or a hand-over, nobody knows. One change too many only sets aside what is not needed.
    changes = abs(int(count) - int(before)) if since == since_now and before.isdecimal() else 1
    return replace(
        history,
        changes=(history.changes or 0) + changes,
        now_ms=max(int(time.time() * 1000), history.now_ms + max(passed_ms, 1)),
        # The server counts one change for each key of an MSET.
        counter=read_counter(info, len(KEYS)),
    )


# ---- Comparing ----


@dataclass(frozen=True)
class Surplus:
    """The changes that one server has got since the last moment that it has in common with another one."""

    changes: int
    span_ms: int
    # That of its first term after this moment. None if it is still in the common term.
    origin: Origin | None

    def is_last_seconds(self) -> bool:
        """Whether it is only what a server got just before it failed."""
        return self.origin is None and self.span_ms <= LAST_SECONDS_MS

    def has_replaced(self, other: "Surplus") -> bool:
        """Whether visitors have continued here, and the other server has only what it got while it failed."""
        if self.origin is None or other.origin is not None:
            return False
        return other.span_ms <= (TAKEOVER_S * 1000 if self.origin == "copy" else LAST_SECONDS_MS)


def find_surpluses(one: History, other: History) -> tuple[Surplus, Surplus] | None:
    """Returns None if they have no term in common."""
    names = {term.name for term in other.terms}
    common = next((term.name for term in reversed(one.terms) if term.name in names), None)
    if common is None:
        return None
    following = [term_after(common, each) for each in (one, other)]
    ends = [
        (term.changes, term.at_ms) if term else (each.changes or 0, each.now_ms)
        for term, each in zip(following, (one, other), strict=True)
    ]
    changes, at_ms = min(end[0] for end in ends), min(end[1] for end in ends)
    is_counted = one.changes is not None and other.changes is not None

    def surplus(history: History, term: Term | None) -> Surplus:
        span_ms = history.now_ms - at_ms
        count = (history.changes or 0) - changes if is_counted else span_ms
        return Surplus(count, span_ms, term.origin if term else None)

    return surplus(one, following[0]), surplus(other, following[1])


def term_after(name: str, history: History) -> Term | None:
    after = [term.name for term in history.terms].index(name) + 1
    return history.terms[after] if after < len(history.terms) else None


def is_better(one: History, other: History) -> bool:
    """Whether the other server has to copy this one. False in both directions if they have the same."""
    surpluses = find_surpluses(one, other)
    if surpluses is None:
        return is_better_stranger(one, other)
    own, others = surpluses
    if own.changes > 0 and others.changes > 0 and (own.has_replaced(others) or others.has_replaced(own)):
        return own.has_replaced(others)
    return own.changes > max(others.changes, 0)


def is_better_stranger(one: History, other: History) -> bool:
    if one.terms and other.terms:
        younger = max(one.terms[0], other.terms[0], key=lambda term: (term.at_ms, term.name))
        # It has not begun from nothing: the common term is only too long ago.
        if younger.origin != "new":
            return one.now_ms > other.now_ms
    return one.keys > other.keys


def find_loss(own: History, source: History) -> Literal["nothing", "last seconds", "more"]:
    """Returns what a server loses when it copies another one."""
    surpluses = find_surpluses(own, source)
    if own.keys == 0 or (surpluses and surpluses[0].changes <= 0):
        return "nothing"
    return "last seconds" if surpluses and surpluses[0].is_last_seconds() else "more"
