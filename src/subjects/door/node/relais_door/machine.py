"""The settings, and what all parts need of the machine."""

import contextlib
import hashlib
import json
import os
import subprocess
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

SETTINGS = "/etc/relais/door.json"
RUN = "/run/relais-door"
TUNNEL = "relais0"
TABLE = "relais_door"
# On packets of connections that came through the tunnel. Podman, Docker and firewalld use lower bits.
MARK = 0x4000000
# The source ports with which /usr/local/lib/relais/health asks the other node itself. Only root can use them.
HEALTH_PORTS = "600-1023"


class Failed(Exception):
    pass


@dataclass(frozen=True)
class Family:
    """The addresses of IPv4 or IPv6."""

    number: int
    # In the tunnel: the address that moves, and the ends of this node and of the other one.
    address: str
    own_end: str
    other_end: str
    prefix: int
    # Where visitors arrive on this machine.
    doors: list[str]
    # The other node's own addresses. Its health check has to reach this very node.
    other: list[str]
    # These and the arbiter's.
    peers: list[str]
    # What the DNS has for this node and for the other one.
    public: list[str] = field(default_factory=list)
    other_public: list[str] = field(default_factory=list)

    @property
    def word(self) -> str:
        """Its name in nft(8)."""
        return "ip" if self.number == 4 else "ip6"


@dataclass(frozen=True)
class Settings:
    # This node's place in the file, 1 or 2.
    number: int
    own: str
    # The machine's real address, if a router translates `own` one to one.
    private: str | None
    other: str
    port: int
    families: list[Family]
    # Protocol and number.
    ports: list[tuple[str, int]]
    # The delegated name, if there is one.
    name: str | None
    # Of the web server, if there is one.
    unit: str | None = None


def parse_settings(text: str) -> Settings:
    read: dict[str, Any] = json.loads(text)
    read["families"] = [Family(**each) for each in read["families"]]
    read["ports"] = [tuple(each) for each in read["ports"]]
    return Settings(**read)


def run(*words: str, text: str = "") -> str:
    try:
        done = subprocess.run(words, input=text, capture_output=True, text=True, timeout=20, check=False)
    except (OSError, subprocess.TimeoutExpired) as error:
        raise Failed(f"{words[0]}: {error}") from error
    if done.returncode != 0:
        raise Failed(f"{' '.join(words[:4])}: {done.stderr.strip()[:300]}")
    return done.stdout


def attempt(*words: str, text: str = "") -> str:
    """Like `run`, but returns '' after a failure."""
    with contextlib.suppress(Failed):
        return run(*words, text=text)
    return ""


def read(path: str) -> str:
    with contextlib.suppress(OSError), open(path) as file:
        return file.read()
    return ""


def write(path: str, text: str) -> None:
    with open(path, "w") as file:
        file.write(text)


def remove(path: str) -> None:
    with contextlib.suppress(FileNotFoundError):
        os.unlink(path)


def ensure(
    name: str,
    wanted: str,
    inspect: Callable[[], str],
    install: Callable[[], object],
    is_whole: Callable[[str], bool] = bool,
) -> None:
    """Installs a part again if `wanted` has changed, or if the part is not as it was after its last installation.

    Somebody may have removed it right after that, as a firewall does that reloads twice. So it also has to be whole.
    """

    def digest(state: str) -> str:
        return hashlib.sha256(f"{wanted}\0{state}".encode()).hexdigest()

    before, state = read(f"{RUN}/{name}"), inspect()
    if before == digest(state) and is_whole(state):
        return
    install()
    write(f"{RUN}/{name}", digest(inspect()))
    if before:
        print(f"{name}: installed again", flush=True)


def addresses_by_interface() -> dict[str, list[str]]:
    links = json.loads(run("ip", "-json", "address", "show"))
    return {link["ifname"]: [each["local"] for each in link["addr_info"] if "local" in each] for link in links}
