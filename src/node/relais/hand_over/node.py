"""All that order.py knows of its node. machine.py is the real one, and the tests have a simulated one."""

from collections.abc import Collection, Mapping, Sequence
from typing import Literal, NamedTuple, Protocol

from relais.contracts.move import Kind, Step


class Failed(Exception):
    """The live move ends here."""


class Part(NamedTuple):
    """src/contracts/move.ts explains each field."""

    name: str
    kind: Kind
    needs: Sequence[str]
    commands: Mapping[str, Sequence[str]]
    marks: Sequence[str] = ()
    precedes: Sequence[str] = ()


class State(NamedTuple):
    """Lasts from one action to the next, but not through a boot."""

    # On the new node, those that it has not taken yet.
    released: Sequence[str] = ()
    # The address has come before its parts, and the move is not over.
    is_arriving: bool = False
    # The address was removed first, because this node had no quorum.
    is_cut_off: bool = False


class Message(NamedTuple):
    """Has everything that its sender has reported so far. So it can be repeated, and a lost one only costs time."""

    # From the old node.
    parts: Sequence[str] = ()
    is_urgent: bool = False
    is_prepared: bool = False
    released: Sequence[str] = ()
    is_done: bool = False
    # From the new node.
    is_ready: bool = False
    # It has paused the sites.
    has_gates: bool = False
    has_address: bool = False


class Ended(NamedTuple):
    part: Part
    is_success: bool


Event = Ended | Message | Literal["peer gone"]


class Node(Protocol):
    """The peer is the other node of a live move."""

    parts: Sequence[Part]
    # Pacemaker's limit for this action.
    timeout_s: float
    # The old node releases all parts before the new one begins.
    is_sequential: bool

    def now(self) -> float: ...

    def load(self) -> State: ...

    def save(self, state: State) -> None: ...

    def begin(self, part: Part, step: Step, limit_s: float) -> None:
        """Starts its command. `wait` reports the end, soon after the limit at the latest."""

    async def wait(self, limit_s: float) -> Event | None: ...

    def detach(self) -> None:
        """Reports success to Pacemaker, and continues. The next action on this node ends this process."""

    def pause_sites(self) -> bool:
        """Marks all parts as elsewhere. Returns whether the web server holds the requests of each site that needs one.

        If this process ends, the paused sites refuse requests. The next start or stop of the agent ends that.
        """

    def resume_sites(self, taken: Collection[str]) -> None:
        """Removes the marks of these parts, and resumes the sites that need no other."""

    def mark_elsewhere(self, part: Part) -> None: ...

    def join(self) -> bool:
        """Begins to listen to the peer. Returns whether its process is there."""

    def send(self, message: Message) -> None: ...

    def note_mode(self) -> None:
        """Records for the peer whether this move is sequential. The record outlasts this process."""

    def is_noted_as_sequential(self) -> bool:
        """Also true without a record."""

    def is_peer_member(self) -> bool: ...

    def is_unhealthy(self) -> bool:
        """Whether visitors get errors here, or wait already. Preparations would make that last longer."""

    def has_address(self) -> bool: ...

    def has_quorum(self) -> bool: ...

    def has_begun_to_leave(self) -> bool:
        """Whether a live move has begun here since the last start."""

    def is_address_elsewhere(self) -> bool: ...

    def find_target(self) -> None:
        """Asks where the address starts after this stop, for the commands that follow."""
