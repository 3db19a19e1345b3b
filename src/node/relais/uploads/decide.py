"""The rule for one held file: a node that may have lost something never teaches one that has not."""

from dataclasses import dataclass
from enum import Enum

from relais.clients.syncthing import Announced, Indexed

# Syncthing prints nanoseconds, and Python reads microseconds.
SAME_TIME_S = 1e-5


class Verdict(Enum):
    """The fate of this node's file. Unless it stays, the other nodes' file is fetched, if they have one."""

    STAYS = "stays"
    # It stays, and replaces an older file on the other nodes.
    REPLACES = "replaces"
    # It was deleted or replaced on another node, and is kept like any such file.
    OUTDATED = "outdated"
    # `relais status` names it, unless the fetched file has all of its content.
    ASIDE = "aside"


@dataclass(frozen=True)
class HeldFile:
    """A file or a link of this node."""

    is_link: bool
    size: int
    modified_at: float
    # The power failed before it was known to be on the disk.
    is_suspect: bool
    # It came with a folder from a backup.
    is_restored: bool
    # The other nodes had it, too. So any difference is a later change of theirs.
    is_copy: bool
    # Visitors may have written it here, and no other node has heard of that.
    may_be_unsent: bool
    # Fetching it again would cost too much, or visitors would miss it meanwhile.
    should_stay: bool


def decide(own: HeldFile, other: Announced | None) -> Verdict:
    """`other` is what the other nodes have under the same name."""
    is_equal = other and other.kind == "file" and not own.is_link and is_same(own.size, own.modified_at, other)
    if own.is_copy and not is_equal:
        return Verdict.OUTDATED
    if other is None:
        return Verdict.ASIDE if own.is_suspect else Verdict.STAYS
    if is_equal:
        # Announced from here, it would count as a new change, and undo a deletion that is under way.
        return Verdict.STAYS if own.should_stay and not own.is_suspect else Verdict.ASIDE
    if _is_later(own, other):
        return Verdict.STAYS if other.kind == "deleted" else Verdict.REPLACES
    if own.is_suspect or own.is_restored or own.is_link or own.size == 0:
        return Verdict.ASIDE
    return Verdict.ASIDE if own.may_be_unsent and other.kind != "deleted" else Verdict.OUTDATED


def is_same(size: int, modified_at: float, other: Announced | Indexed) -> bool:
    """Syncthing, too, goes by size and time."""
    return size == other.size and abs(modified_at - other.modified_at) < SAME_TIME_S


def _is_later(own: HeldFile, other: Announced) -> bool:
    """Returns whether this node's file is whole, and was written after all that the others know."""
    if own.is_suspect or own.is_restored or own.size == 0:
        return False
    if other.kind == "deleted":
        # The time of a deletion is in whole seconds.
        return own.modified_at > other.modified_at + 1
    return other.kind == "file" and not own.is_link and own.modified_at > other.modified_at
