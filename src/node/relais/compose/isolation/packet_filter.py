"""The rules of nftables that close the network and the Valkey of each stack."""

import glob
import ipaddress
import json
import pwd
from collections.abc import Iterable
from contextlib import suppress
from typing import Any, NamedTuple

from relais.contracts.stack_isolation import IsolationSettings
from relais.system import nftables
from relais.system.files import read_text
from relais.system.process import Failed, run

# No name of a stack begins with _. A rollback leaves the tables relais_stack_* alone.
PREFIX = "relais_stack__"
NETWORKS = "/etc/containers/networks"
# The containers' proxies, the servers, and their links to the other nodes.
VALKEY_ACCOUNTS = ("root", "valkey", "redis", "stunnel4")


class Network(NamedTuple):
    stack: str
    bridge: str
    subnet: str


def find_networks() -> list[Network]:
    """Includes those of trials. podman may be writing or deleting one."""
    found = []
    for path in sorted(glob.glob(f"{NETWORKS}/relais-*.json")):
        with suppress(ValueError, LookupError):
            facts = json.loads(read_text(path))
            stack = facts["name"].removeprefix("relais-").removesuffix(".trial")
            found.append(Network(stack, facts["network_interface"], facts["subnets"][0]["subnet"]))
    return found


def rules_for(settings: IsolationSettings) -> str:
    """A translated connection is for a published port."""
    networks = find_networks()
    closed = [each for each in networks if each.stack in settings["isolated"]]
    trusted = [each.bridge for each in networks if each.stack in settings["reaching"]]
    first = ["ct state established,related accept", "ct status dnat accept"]
    forward = [f'iifname "{each}" accept' for each in trusted]
    forward += [f'oifname "{each.bridge}" iifname != "{each.bridge}" goto refuse' for each in closed]
    output = [f"ip daddr {host} meta skuid != {valkey_accounts()} goto refuse" for host in settings["valkeys"].values()]
    if not settings["isReachedByNode"]:
        output += [f'oifname "{each.bridge}" meta skuid != 0 goto refuse' for each in closed]
    # podman sets route_localnet on its bridges, so a container with NET_RAW could send there.
    loopback = [f'iifname "{each.bridge}" ip daddr 127.0.0.0/8 drop' for each in networks]
    note = "meta l4proto { tcp, udp } update @refused { ip daddr . th dport }"
    return (
        "set refused { type ipv4_addr . inet_service; size 256; flags dynamic,timeout; timeout 1h; }\n"
        + chain("refuse", [note, "meta l4proto tcp reject with tcp reset", "reject"])
        + chain("from_others", ["type filter hook forward priority -10;", *first, *forward])
        + chain("from_node", ["type filter hook output priority -10;", *first, *output])
        + chain("to_loopback", ["type filter hook input priority -10;", *first, *loopback])
    )


def valkey_accounts() -> str:
    numbers = []
    for name in VALKEY_ACCOUNTS:
        with suppress(KeyError):
            numbers.append(pwd.getpwnam(name).pw_uid)
    return listed(numbers)


def listed(values: Iterable[object]) -> str:
    return f"{{ {', '.join(sorted({*map(str, values)}))} }}"


def chain(name: str, lines: Iterable[str]) -> str:
    return f"chain {name} {{\n" + "".join(f"  {line}\n" for line in lines) + "}\n"


def name_targets(settings: IsolationSettings, refused: Iterable[Any]) -> dict[str, list[int]]:
    """Returns the ports in the set `refused`, for each stack."""
    places = [*((each.stack, each.subnet) for each in find_networks()), *settings["valkeys"].items()]
    found: dict[str, list[int]] = {}
    for ip, port in (each["concat"] for each in refused):
        for stack in (name for name, place in places if ipaddress.ip_address(ip) in ipaddress.ip_network(place)):
            found[stack] = sorted({*found.get(stack, []), port})
    return found


class Table:
    """It is replaced only if necessary, because it then forgets what it has counted."""

    def __init__(self, word: str) -> None:
        self.name, self.listing, self.is_doubtful = PREFIX + word, "", False
        self.rules: str | None = None

    def keep(self, rules: str) -> None:
        """Without rules, it is deleted."""
        if rules != self.rules or (rules and self.is_doubtful and self.read() != self.listing):
            self.rules = None
            nftables.replace_table(f"ip {self.name}", rules)
            self.rules, self.listing = rules, self.read() or "deleted at once"
        self.is_doubtful = False

    def read(self) -> str:
        with suppress(Failed):
            return run("nft", "--stateless", "--terse", "list", "table", "ip", self.name)
        return ""

    def elements(self, name: str) -> list[Any]:
        sets = nftables.list_objects("set", "set", "ip", self.name, name) if self.rules else []
        return [each["elem"]["val"] for found in sets for each in found.get("elem", [])]
