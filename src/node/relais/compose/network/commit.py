"""Sends the packets of a mirrored stack through the queue in which volume/hold.py holds them.

That includes its mail and its webhooks. Containers talk to each other without it, because they share one fate.
The rules are those of iptables, because not every kernel has the statement `queue` of nftables.
"""

from relais.system.files import read_text, remove, write_file
from relais.system.paths import STACKS
from relais.system.process import run, succeeds

# The longest TCP packet without data. To hold these, too, would slow uploads down.
HEADERS = 80


def chain_of(queue: int | str) -> str:
    return f"relais-volume-{queue}"


def jumps(bridge: str, queue: int | str) -> list[str]:
    return [f"INPUT -i {bridge} -j {chain_of(queue)}", f"FORWARD -i {bridge} ! -o {bridge} -j {chain_of(queue)}"]


def queue_packets(stack: str, bridge: str, queue: int) -> None:
    """Safe to repeat. Raises Failed."""
    chain, present = chain_of(queue), run("iptables-save", "-t", "mangle")
    missing = [each for each in jumps(bridge, queue) if f"-A {each}\n" not in present]
    if not missing and f"-A {chain} -j NFQUEUE" in present:
        return
    write_file(f"{STACKS}/.queue-{stack}", f"{bridge} {queue}", is_durable=False)
    lines = [
        *("*mangle", f":{chain} -"),
        f"-A {chain} -p tcp --tcp-flags FIN,PSH NONE -m length --length 0:{HEADERS} -j RETURN",
        f"-A {chain} -j NFQUEUE --queue-num {queue}",
        *(f"-I {each}" for each in missing),
        "COMMIT\n",
    ]
    run("iptables-restore", "--wait", "--noflush", stdin="\n".join(lines))


def end_queue(stack: str) -> None:
    """When no container runs. The next version of the stack may have no volume."""
    if noted := read_text(f"{STACKS}/.queue-{stack}"):
        bridge, queue = noted.split()
        chain = chain_of(queue)
        for words in (*(f"-D {each}" for each in jumps(bridge, queue)), f"-F {chain}", f"-X {chain}"):
            succeeds("iptables", "--wait", "-t", "mangle", *words.split())
        remove(f"{STACKS}/.queue-{stack}")
