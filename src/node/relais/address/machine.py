"""The addresses of this node, and the marks of their agents."""

import glob
import json
import os
import time
from contextlib import suppress
from ipaddress import ip_address, ip_interface

from relais.address import cib
from relais.system import paths
from relais.system.addresses import find_present
from relais.system.files import read_text
from relais.system.output import report
from relais.system.package import read_stamp
from relais.system.process import Options, run, start, succeeds


class Node:
    """The main thread looks, and both threads read. So each attribute is replaced as a whole."""

    def __init__(self) -> None:
        self.resources: list[cib.Resource] = []
        self.present: frozenset[str] = frozenset()
        # Names and indexes of the interfaces that have an address by ARP, or would get one.
        self.interfaces: dict[str, int] = {}
        self.cib_version: object = None

    def read_cib(self) -> bool:
        """Returns whether the file has changed."""
        version = read_stamp(cib.PATH)
        if version == self.cib_version:
            return False
        self.cib_version = version
        try:
            with open(cib.PATH, "rb") as file:
                self.resources = cib.read_resources(file.read())
        except FileNotFoundError:
            self.resources = []
        return True

    def read_addresses(self) -> None:
        links = json.loads(run("ip", "-json", "address", "show"))
        own = [
            (link, ip_interface(f"{each['local']}/{each['prefixlen']}"))
            for link in links
            for each in link.get("addr_info", [])
            if "local" in each
        ]
        wanted = [ip_address(ip) for each in self.resources for ip in each.list_ips()]
        self.present = frozenset(each.id for each in self.resources if find_present(each.list_ips()))
        self.interfaces = {
            link["ifname"]: link["ifindex"]
            for link, each in own
            if link.get("link_type") == "ether" and each.version == 4 and any(ip in each.network for ip in wanted)
        }

    def may_get_visitors(self) -> bool:
        """A node accepts a provider's address without having it, and gets its visitors until the route has changed."""
        routed = (each.id for each in self.resources if each.agent == "provider-address")
        return bool(self.present) or any(os.path.exists(paths.address_started(each)) for each in routed)

    def list_held(self) -> frozenset[str]:
        started = (each for each in self.present if os.path.exists(paths.address_started(each)))
        return frozenset(each for each in started if not self.is_leaving(each))

    def is_leaving(self, resource: str) -> bool:
        """A cancelled move leaves its mark behind. Pacemaker gives a move five minutes."""
        with suppress(FileNotFoundError):
            return time.time() - os.stat(paths.address_leaving(resource)).st_mtime < 330
        return False

    def give_way(self, resource: str, reason: str) -> None:
        for each in self.resources:
            if each.id == resource and resource in self.present:
                report(f"{resource} is removed from this node: {reason}")
                stand_back()
                parameters = {f"OCF_RESKEY_{name}": value for name, value in each.parameters.items()}
                environment = {"PATH": os.environ["PATH"], "OCF_RESOURCE_INSTANCE": resource, **parameters}
                agent = f"/usr/lib/ocf/resource.d/relais/{each.agent}"
                start(agent, "give-way", options=Options(env=environment)).wait()
                self.present -= {resource}


def stand_back() -> None:
    """Pacemaker finds the address on two nodes when they meet again, and must keep the one that has the visitors.

    /usr/local/lib/relais/health asks for visitors again 10 s after this mark.
    """
    for seen in glob.glob(paths.server_state("*.seen")):
        state = seen.removesuffix(".seen")
        with suppress(OSError):
            if read_text(state) == "well\n":
                with open(state, "w") as file:
                    file.write("away\n")
                name = os.path.basename(state).removeprefix("relais-")
                succeeds("attrd_updater", "--name", name, "--update", "0", limit_s=0.5)
