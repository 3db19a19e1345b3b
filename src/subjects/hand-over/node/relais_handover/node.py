"""All that order.py knows of its node. machine.py is the real one, and the tests have a simulated one."""

from collections.abc import Mapping, Sequence
from typing import Literal, NamedTuple, Protocol

Step = Literal["check", "expect", "prepare", "release", "take", "start", "finish"]


class Failed(Exception):
    """The live move ends here."""


class Part(NamedTuple):
    name: str
    # A `gate` holds visitors from its release on. An `exclusive` part must never run on two nodes.
    kind: Literal["gate", "exclusive", "data"]
    needs: Sequence[str]
    commands: Mapping[Step, Sequence[str]]


class State(NamedTuple):
    """Lasts from one action to the next, but not through a boot."""

    released: Sequence[str] = ()
    # The address was removed first, because this node had no quorum.
    is_cut_off: bool = False


class Message(NamedTuple):
    """Has everything that its sender has said so far. So it can be repeated, and a lost one only costs time."""

    # From the old node.
    is_urgent: bool = False
    released: Sequence[str] = ()
    is_done: bool = False
    # From the new node.
    is_ready: bool = False


class Ended(NamedTuple):
    part: Part
    is_success: bool


Event = Ended | Message | Literal["peer gone"]


class Node(Protocol):
    """The peer is the other node of a live move."""

    parts: Sequence[Part]
    # Pacemaker's limit for this action.
    timeout_s: float

    def now(self) -> float: ...

    def load(self) -> State: ...

    def save(self, state: State) -> None: ...

    def begin(self, part: Part, step: Step, limit_s: float) -> None:
        """Starts its command. `wait` reports the end, soon after the limit at the latest."""

    async def wait(self, limit_s: float) -> Event | None: ...

    def detach(self) -> None:
        """Reports success to Pacemaker, and continues. The next action on this node ends this process."""

    def join(self) -> bool:
        """Begins to listen to the peer. Returns whether its process is there."""

    def send(self, message: Message) -> None: ...

    def are_both_announced(self) -> bool:
        """Whether both nodes have a relais that exchanges these messages."""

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
