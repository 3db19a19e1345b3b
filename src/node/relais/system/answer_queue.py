"""Sends packets through the queue in which held_packets.py holds them. Each function raises Failed.

The rules are those of iptables, because not every kernel has the statement `queue` of nftables.
"""

from collections.abc import Iterable, Mapping, Sequence

from relais.system.files import read_text
from relais.system.process import run, succeeds

# For each tool, the longest TCP packet without data. To hold these, too, would slow uploads down.
HEADERS = {"iptables": 80, "ip6tables": 100}
# For each tool, the chain and the matches of each rule, as iptables-save(8) prints them.
Matches = Mapping[str, Sequence[str]]


def of_bridge(bridge: str) -> Matches:
    """That includes mail and webhooks. Containers talk to each other without it, because they share one fate."""
    return {"iptables": [f"INPUT -i {bridge}", f"FORWARD -i {bridge} ! -o {bridge}"]}


def of_addresses(addresses: Iterable[str], chain: str = "OUTPUT") -> Matches:
    """A verdict ends a chain. So a second queue for the same address needs another one."""
    matches: dict[str, list[str]] = {}
    for address in addresses:
        tool, length = ("ip6tables", 128) if ":" in address else ("iptables", 32)
        matches.setdefault(tool, []).extend(f"{chain} -s {address}/{length} -p {each}" for each in ("tcp", "udp"))
    return matches


def keep(queue: int, matches: Matches, *options: str) -> None:
    """Safe to repeat. `options` are those of NFQUEUE in iptables-extensions(8)."""
    chain = f"relais-hold-{queue}"
    for tool, own in matches.items():
        present = run(f"{tool}-save", "-t", "mangle")
        missing = [f"-I {each} -j {chain}" for each in own if f"-A {each} -j {chain}\n" not in present]
        if missing or f"-A {chain} -j NFQUEUE" not in present:
            passes = f"-A {chain} -p tcp --tcp-flags FIN,PSH NONE -m length --length 0:{HEADERS[tool]} -j RETURN"
            waits = " ".join((f"-A {chain} -j NFQUEUE --queue-num {queue}", *options))
            load(tool, [f":{chain} -", passes, waits, *missing])


def end(queue: int) -> None:
    chain = f"relais-hold-{queue}"
    for tool in HEADERS:
        lines = run(f"{tool}-save", "-t", "mangle", codes=(0, 1)).splitlines()
        if any(line.startswith(f":{chain} ") for line in lines):
            jumps = [f"-D{line[2:]}" for line in lines if line.endswith(f" -j {chain}")]
            load(tool, [*jumps, f"-F {chain}", f"-X {chain}"])


def end_connections(addresses: Iterable[str]) -> None:
    """After their packets were dropped. They would repeat these answers if the address came back. It never fails."""
    for address in addresses:
        succeeds("ss", "--kill", "--tcp", "src", f"[{address}]", limit_s=5)


def has_packets(queue: int) -> bool:
    """The first and the third column are its number and its length: nfnetlink_queue.c"""
    lines = (line.split() for line in read_text("/proc/net/netfilter/nfnetlink_queue").splitlines())
    return any(words[0] == str(queue) and words[2] != "0" for words in lines)


def load(tool: str, lines: Sequence[str]) -> None:
    run(f"{tool}-restore", "--wait", "--noflush", stdin="\n".join(("*mangle", *lines, "COMMIT\n")))
