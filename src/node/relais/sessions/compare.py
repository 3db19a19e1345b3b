"""Decides which sessions count when two nodes connect. Both apply the same rules, each to its own copies."""

import time
from dataclasses import dataclass
from typing import Any, NamedTuple

from relais.sessions.removals import Removal

HOUR_NS = 3600 * 10**9


class Copy(NamedTuple):
    """One node's copy of a session. The order of the fields is the order in which they decide."""

    # False if it looks as a power cut leaves a file: empty, or with zeros at its end.
    is_whole: bool
    # A visitor has used it on this node, and no other node has got that yet. This counts more than a clock.
    is_unsent: bool
    time: int
    # False if it is among the last that were written before this program started: the time may have reached the
    # disk without the content.
    is_certain: bool
    size: int


@dataclass
class Holdings:
    """All that a node knows about sessions."""

    copies: dict[str, Copy]
    removals: dict[str, Removal]
    forgotten: int
    is_serving: bool

    def as_json(self) -> dict[str, Any]:
        return {
            "serving": self.is_serving,
            "copies": self.copies,
            "removals": self.removals,
            "forgotten": self.forgotten,
        }

    @staticmethod
    def from_json(message: dict[str, Any]) -> "Holdings":
        copies = {name: Copy(*fields) for name, fields in message["copies"].items()}
        removals = {name: Removal(*fields) for name, fields in message["removals"].items()}
        return Holdings(copies, removals, message["forgotten"], message["serving"])


def is_logged_out(name: str, holder: Holdings, other: Holdings) -> bool:
    """Whether the holder's copy is from before a logout that the other node knows."""
    copy, logout, known = holder.copies[name], other.removals.get(name), holder.removals.get(name)
    if logout is None or not logout.is_logout:
        return False
    # PHP may begin a new session under the same name. So a later copy counts, if its node knew of the logout.
    is_news = logout.time > max(holder.forgotten, known.time if known else 0)
    return is_news or (copy.time < logout.time and not copy.is_unsent)


def is_expired(name: str, own: Holdings, theirs: Holdings) -> bool:
    """Whether the other node has had this node's copy, and has removed it since."""
    copy, removal = own.copies[name], theirs.removals.get(name)
    if name in theirs.copies or copy.is_unsent:
        return False
    # The limit is for a clock that was ahead.
    forgotten = min(theirs.forgotten, time.time_ns() - HOUR_NS)
    return copy.time < max(forgotten, removal.time if removal else 0)


def outdated(own: Holdings, theirs: Holdings, *, has_learned: bool) -> set[str]:
    """Returns the sessions that this node has to delete.

    The clean-up of a node without visitors does not count for one that has run all the time: its clock may be wrong.
    """
    follows_clean_up = theirs.is_serving or not has_learned
    return {
        name
        for name in own.copies
        if is_logged_out(name, own, theirs) or (follows_clean_up and is_expired(name, own, theirs))
    }


def better_here(own: Holdings, theirs: Holdings) -> list[str]:
    """Returns the sessions that the other node has to get, or to end if this node has none."""
    ended = {name for name in theirs.copies if is_logged_out(name, theirs, own)}
    better = [
        name
        for name, copy in own.copies.items()
        if name not in ended and copy.is_whole and (name not in theirs.copies or copy > theirs.copies[name])
    ]
    return [*ended, *better]
