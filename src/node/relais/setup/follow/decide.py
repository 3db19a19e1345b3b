"""Decides which changes of the serving node a spare takes. As in unison(1), both keep what they last agreed on."""

import os
import re
from collections.abc import Collection, Iterator, Mapping
from typing import NamedTuple

from relais.setup.follow.state import State
from relais.system.accounts import PEOPLE

# The agreed value of a key that the nodes never had in the same way, such as a file of their images.
NEVER = "never the same"
Agreed = Mapping[str, str]


class Decision(NamedTuple):
    # Only the serving node has changed them. None: it has removed that.
    wanted: dict[str, str | None]
    # Both nodes have changed them.
    conflicts: list[str]


def list_keys(own: State, serving: State, agreed: Agreed) -> Iterator[str]:
    skipped = {*own["skipped"], *serving["skipped"]}
    for key in sorted({*own["values"], *serving["values"], *agreed}):
        if skipped.isdisjoint(list_parents(key)):
            yield key


def list_parents(path: str) -> Iterator[str]:
    while len(path) > 1:
        yield path
        path = os.path.dirname(path)


def value_of(state: State, key: str) -> str | None:
    """Why a package is installed does not count."""
    value = state["values"].get(key)
    return value.partition(" ")[2] if value and key.startswith("package:") else value


def begin(own: State, serving: State) -> Agreed:
    """For nodes that meet for the first time, or after one was restored: nobody knows which one has changed.

    Only the accounts of people, their passwords and their keys are then taken, where the spare has none.
    """
    people = {key.partition(":")[2] for key, number in serving["numbers"].items() if number in PEOPLE}

    def is_of_person(key: str) -> bool:
        name = re.match(r"(?:account|group|password|member):([^:]*)", key)
        return name[1] in people if name else key.endswith("/.ssh/authorized_keys")

    # An account must not have more rights on one node, so a difference in these stays a conflict.
    keys = (key for key in list_keys(own, serving, {}) if not key.startswith("sshd:"))
    return settle(own, serving, {key: NEVER for key in keys if key in own["values"] or not is_of_person(key)})


def settle(own: State, serving: State, agreed: Agreed) -> Agreed:
    """Adds what both have in the same way now. A key that is skipped starts anew when it returns."""
    settled = {}
    for key in list_keys(own, serving, agreed):
        mine = value_of(own, key)
        if (value := mine if mine == value_of(serving, key) else agreed.get(key)) is not None:
            settled[key] = value
    return settled


def note_taken(own: State, taken: Collection[str], agreed: Agreed) -> Agreed:
    """The copy may be newer than the state that announced it. It must not count as this node's own change."""
    others = {key: value for key, value in agreed.items() if key not in taken}
    return others | {key: value for key in taken if (value := value_of(own, key))}


def decide(own: State, serving: State, agreed: Agreed) -> Decision:
    decision = Decision({}, [])
    filled = {each for key in serving["values"] for each in list_parents(os.path.dirname(key))}
    for key in list_keys(own, serving, agreed):
        mine, theirs, before = value_of(own, key), value_of(serving, key), agreed.get(key)
        if theirs in (mine, before) or before == NEVER or (theirs is None and stays(key, own, filled)):
            continue
        if mine == before:
            decision.wanted[key] = theirs
        else:
            decision.conflicts.append(key)
    return decision


def stays(key: str, own: State, filled: set[str]) -> bool:
    """Groups and system accounts are never removed. Nor is a program whose whole folder is gone, as with its disk."""
    if key.startswith("account:"):
        return own["numbers"].get(key, 0) not in PEOPLE
    top = re.match(r"/(?:var/www|srv|opt|data|apps?)/[^/]+(?=/)", key)
    return top[0] not in filled if top else key.startswith("group:")
