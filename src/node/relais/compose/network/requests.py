"""Finds the requests that a container has not answered yet."""

import re
from collections.abc import Collection

from relais.contracts.stack_definition import Port
from relais.system.process import Failed, run


def has_requests(pid: int, ports: Collection[Port]) -> bool:
    """Whether a visitor waits for an answer at one of these ports. `pid` is 0 while the container does not run."""
    return any(map(is_at_work, list_connections(pid, ports)))


def has_answers_on_their_way(pid: int, ports: Collection[Port]) -> bool:
    """Whether TCP may have to repeat an answer, which it can only while the container runs."""
    return any(" unacked:" in each for each in list_connections(pid, ports))


def list_connections(pid: int, ports: Collection[Port]) -> list[str]:
    if not ports or not pid:
        return []
    wanted = " or ".join(f"sport = :{each['target']}" for each in ports)
    # A server may have closed a connection whose answer is not delivered yet.
    states = ("state", "established", "state", "fin-wait-1", "state", "last-ack")
    try:
        found = run("nsenter", f"--target={pid}", "--net", "ss", "-HtnOi", *states, f"( {wanted} )")
    except Failed:
        return []
    return found.strip().splitlines()


def is_at_work(connection: str) -> bool:
    """Reads a line of ss(8), which leaves out zeros. An open connection is at rest once the server has spoken last."""
    unread, unsent = map(int, connection.split()[1:3])
    figures = {name: int(value) for name, value in re.findall(r"\b(\w+):(\d+)\b", connection)}
    if "bytes_sent" not in figures:
        return "bytes_received" in figures
    return unread + unsent > 0 or figures.get("lastrcv", 0) + 20 + 2 * figures.get("rtt", 0) < figures.get("lastsnd", 0)
