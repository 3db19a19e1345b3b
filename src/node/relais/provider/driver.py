"""What each driver has to do, and which server is which node."""

import glob
import time
from abc import abstractmethod
from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from ipaddress import ip_address, ip_network
from typing import Literal, NamedTuple

from relais.contracts.provider import Settings
from relais.provider import files
from relais.provider.api import Api, Deadline, Refused

Power = Literal["on", "off"]


class Interface(NamedTuple):
    server: str
    # An address or a network.
    ip: str
    # Only for a private address that may exist in several networks.
    network: str = ""
    mac: str = ""


class Driver(Api):
    """A server is named by the provider's id."""

    # How old an answer may be that relais status shows.
    answer_lifetime_s = 60

    def __init__(self, name: str, deadline: Deadline, settings: Settings) -> None:
        super().__init__(name, deadline)
        self.nodes, self.here = settings["nodes"], settings["here"]
        self.ids_file = f"ids-{name}"

    @abstractmethod
    def list_interfaces(self, addresses: Sequence[str]) -> Iterable[Interface]:
        """At least those with these addresses."""

    @abstractmethod
    def find_holder(self, ip: str) -> str:
        """Returns the server that has the address, or ''."""

    @abstractmethod
    def take(self, ip: str, server: str) -> bool:
        """Returns whether the address is certainly there."""

    @abstractmethod
    def read_power(self, server: str) -> Power: ...

    @abstractmethod
    def switch(self, server: str, to: Power) -> None: ...

    def ask_login_expiry(self) -> int:
        """In seconds since 1970; 0 for a login that does not expire, or if the provider does not report it."""
        return 0

    def await_power(self, server: str, wanted: Power) -> None:
        """For providers whose answer comes before the server is switched."""
        while self.read_power(server) != wanted:
            self.deadline.pause(1, f"it was told to switch the server {wanted}, and did not")

    # ---- The provider's ids of servers and addresses, for a takeover without questions ----
    def recall_ids(self) -> dict[str, str]:
        return files.recall_json(self.ids_file) or {}

    def id_of(self, what: str, ask: Callable[[], str]) -> str:
        if found := self.recall_ids().get(what):
            return found
        if found := ask():
            files.remember(self.ids_file, files.print_json({**self.recall_ids(), what: found}))
        return found

    def forget_ids(self, kind: str = "") -> None:
        kept = {what: each for what, each in self.recall_ids().items() if not what.startswith(kind)}
        files.remember(self.ids_file, files.print_json(kept))

    def forget_old_servers(self) -> None:
        if time.time() - files.changed_at(files.memory_path(self.ids_file)) > 600:
            self.forget_ids("server")

    def with_ids(self, work: Callable[[], object]) -> None:
        """Does it again from the start if a remembered id may be the reason of a failure."""
        is_remembered = bool(self.recall_ids())
        try:
            work()
        except Refused as error:
            if not is_remembered or not error.is_about_unknown_id():
                raise
            self.forget_ids()
            work()

    # ---- Which server is which node ----
    def own_server(self) -> str:
        return self.server_of(self.here)

    def server_of(self, node: str) -> str:
        if server := self.find_server(node):
            return server
        raise Refused(f"no server in the network of this node has the address {self.nodes[node][0]} ({node})")

    def find_server(self, node: str) -> str:
        """Returns '' if the provider has no server with the addresses of this node."""
        if node not in self.nodes:
            raise Refused(f"{node} is not a node of this cluster")
        return self.id_of(f"server of {' '.join(self.nodes[node])}", lambda: self.ask_for_server(node))

    def ask_for_server(self, node: str) -> str:
        found = sorted(self.list_servers_of(node))
        if len(found) > 1:
            why = "They have the same address in different networks"
            raise Refused(f"{node} could be any of these servers: {' '.join(found)}. {why}")
        return found[0] if found else ""

    def list_servers_of(self, wanted: str) -> set[str]:
        """A public address is unique. A private one may exist once more in another network of the customer.

        That may be a copy of everything for tests. So it counts only in the network of this machine, which the provider
        knows by the hardware address of an interface, or else in a network that has all nodes.
        """
        macs = {(files.read(path) or "").strip().lower() for path in glob.glob("/sys/class/net/*/address")} - {""}
        # By network and node.
        servers: defaultdict[str, dict[str, set[str]]] = defaultdict(dict)
        own = set()
        for interface in self.list_interfaces(self.list_node_addresses()):
            for node, addresses in self.nodes.items():
                if any(is_in(each, interface.ip) for each in addresses):
                    servers[interface.network].setdefault(node, set()).add(interface.server)
                    if interface.network and node == self.here and interface.mac.lower() in macs:
                        own.add(interface.network)
        if public := servers.pop("", {}).get(wanted):
            return public
        networks = own or {network for network, nodes in servers.items() if len(nodes) == len(self.nodes)}
        return {server for network in networks for server in servers[network].get(wanted, ())}

    def list_node_addresses(self) -> list[str]:
        """The main address of each node comes first."""
        lists = [self.nodes[node] for node in sorted(self.nodes)]
        return list(dict.fromkeys([*(each[0] for each in lists), *(ip for each in lists for ip in each)]))


def is_in(ip: str, *networks: str) -> bool:
    """Whether an address is in one of these networks, or is the same address."""

    def has_it(network: str) -> bool:
        try:
            return ip_address(ip) in ip_network(network, strict=False)
        except ValueError:
            return False

    return any(map(has_it, networks))
