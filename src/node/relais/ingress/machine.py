"""The settings, and what all parts need of the machine."""

import hashlib
import json
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass

from relais.contracts import ingress as contract
from relais.system.files import read_text, write_file
from relais.system.output import report
from relais.system.paths import INGRESS
from relais.system.process import Failed, attempt

SETTINGS = "/etc/relais/door.json"
TUNNEL = "relais0"
TABLE = "relais_door"
# On packets of connections that came through the tunnel. Podman, Docker and firewalld use lower bits.
MARK = 0x4000000
# The source ports with which /usr/local/lib/relais/health asks the other node itself. Only root can use them.
HEALTH_PORTS = "600-1023"


@dataclass(frozen=True)
class Family:
    """src/contracts/ingress.ts explains the fields of both classes."""

    number: int
    address: str
    own_end: str
    other_end: str
    prefix: int
    # `doors` in the file.
    arrivals: list[str]
    other: list[str]
    peers: list[str]
    public: list[str]
    other_public: list[str]

    @property
    def word(self) -> str:
        """Its name in nft(8)."""
        return "ip" if self.number == 4 else "ip6"


@dataclass(frozen=True)
class Settings:
    number: int
    own: str
    private: str | None
    other: str
    port: int
    families: list[Family]
    ports: list[tuple[str, int]]
    name: str | None
    unit: str | None = None


def parse_settings(text: str) -> Settings:
    stored: contract.Settings = json.loads(text)
    return Settings(
        number=stored["number"],
        own=stored["own"],
        private=stored["private"],
        other=stored["other"],
        port=stored["port"],
        families=[parse_family(each) for each in stored["families"]],
        ports=[(protocol, number) for protocol, number in stored["ports"]],
        name=stored["name"],
        unit=stored["unit"],
    )


def parse_family(stored: contract.Family) -> Family:
    return Family(
        number=stored["number"],
        address=stored["address"],
        own_end=stored["own_end"],
        other_end=stored["other_end"],
        prefix=stored["prefix"],
        arrivals=stored["doors"],
        other=stored["other"],
        peers=stored["peers"],
        public=stored["public"],
        other_public=stored["other_public"],
    )


def call(*words: str, stdin: str = "") -> str:
    """A failure names the command, because `relais status` shows it."""
    done = attempt(*words, stdin=stdin, limit_s=20)
    if done.code != 0:
        raise Failed(f"{' '.join(words[:4])}: {done.error[:300]}")
    return done.text


def try_call(*words: str, stdin: str = "") -> str:
    """Returns '' after a failure."""
    with suppress(Failed):
        return call(*words, stdin=stdin)
    return ""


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

    before, state = read_text(f"{INGRESS}/{name}"), inspect()
    if before == digest(state) and is_whole(state):
        return
    install()
    write_file(f"{INGRESS}/{name}", digest(inspect()), is_durable=False)
    if before:
        report(f"{name}: installed again")


def addresses_by_interface() -> dict[str, list[str]]:
    links = json.loads(call("ip", "-json", "address", "show"))
    return {link["ifname"]: [each["local"] for each in link["addr_info"] if "local" in each] for link in links}
