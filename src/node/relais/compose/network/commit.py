"""The packets of a mirrored stack wait until its writes are on both nodes."""

from contextlib import suppress

from relais.system import answer_queue
from relais.system.files import read_text, remove, write_file
from relais.system.paths import STACKS
from relais.system.process import Failed


def queue_packets(stack: str, bridge: str, queue: int) -> None:
    """Safe to repeat. Raises Failed."""
    write_file(f"{STACKS}/.queue-{stack}", f"{bridge} {queue}", is_durable=False)
    answer_queue.keep(queue, answer_queue.of_bridge(bridge))


def end_queue(stack: str) -> None:
    """When no container runs. The next version of the stack may have no volume."""
    if noted := read_text(f"{STACKS}/.queue-{stack}"):
        with suppress(Failed):
            answer_queue.end(int(noted.split()[1]))
        remove(f"{STACKS}/.queue-{stack}")
