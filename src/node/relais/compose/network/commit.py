"""The packets of a mirrored stack wait until its writes are on both nodes."""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING

from relais.compose.network.requests import has_answers_on_their_way
from relais.system import answer_queue
from relais.system.files import read_text, remove, write_file
from relais.system.paths import STACKS
from relais.system.process import Failed
from relais.system.waiting import wait_until

if TYPE_CHECKING:
    from relais.compose.stack import Stack

# A commit after a large write, and TCP's pause before it repeats a packet.
DELIVERY_S = 18


def queue_packets(stack: str, bridge: str, queue: int) -> None:
    """Safe to repeat. Raises Failed."""
    write_file(f"{STACKS}/.queue-{stack}", f"{bridge} {queue}", is_durable=False)
    answer_queue.keep(queue, answer_queue.of_bridge(bridge))


def await_delivery(stack: Stack) -> None:
    """The held answers of a container that stops are lost, and their visitors would wait for a timeout.

    An empty queue is not enough: the kernel empties it whenever a base chain of nftables is deleted, as for the waiting
    room (nf_queue_nf_hook_drop). Only the web server is sure to acknowledge; another visitor may be gone.
    """
    behind_site = stack.containers.values() if "site" in stack.facts else ()

    def is_delivered() -> bool:
        return not answer_queue.has_packets(stack.facts["volumeNumber"]) and not any(
            has_answers_on_their_way(each.pid, each.facts["ports"]) for each in behind_site
        )

    wait_until(is_delivered, DELIVERY_S, 0.1)


def end_queue(stack: str) -> None:
    """When no container runs. The next version of the stack may have no volume."""
    if noted := read_text(f"{STACKS}/.queue-{stack}"):
        with suppress(Failed):
            answer_queue.end(int(noted.split()[1]))
        remove(f"{STACKS}/.queue-{stack}")
