"""Hetzner Cloud (docs.hetzner.cloud): floating IPs, alias addresses of private networks, and the power of servers."""

from collections.abc import Iterator, Sequence
from typing import Any

from relais.provider.api import Failure, Options, Refused, Request, dig, to_text
from relais.provider.driver import Driver, Interface, Power, is_in

# Such an address is no floating IP, but an alias address in a network of the servers.
PRIVATE = ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16")


class Hetzner(Driver):
    title = "Hetzner Cloud"
    servers: list[Any] | None = None

    # ---- Requests ----
    def base_url(self) -> str:
        return "https://api.hetzner.cloud/v1"

    def authorize(self, method: str, url: str, body: str) -> Options:
        return [("header", f"Authorization: Bearer {self.login['token']}")]

    def read_error(self, answer: Any) -> tuple[object, object]:
        return dig(answer, "error", "code"), dig(answer, "error", "message")

    def is_busy(self, failure: Failure, request: Request) -> bool:
        """Something else is being done with the server or the address."""
        return failure.code in ("locked", "conflict", "timeout", "resource_unavailable", "maintenance")

    def list_all(self, kind: str) -> list[Any]:
        """Lists come in pages."""
        page, found = 1, []
        while page:
            answer = self.get(f"/{kind}?page={page}&per_page=50")
            found += list_in(answer, kind)
            page = dig(answer, "meta", "pagination", "next_page")
        return found

    def list_servers(self) -> list[Any]:
        if self.servers is None:
            self.servers = self.list_all("servers")
        return self.servers

    def act(self, path: str, data: dict[str, Any] | None = None) -> bool:
        """An action runs on after its request was answered. Returns whether it succeeded."""
        action = dig(self.post(path, data), "action")
        while dig(action, "status") == "running":
            self.deadline.pause(0.3, f"{to_text(dig(action, 'command'))} takes too long")
            action = dig(self.get(f"/actions/{action['id']}"), "action")
        if dig(action, "status") == "success":
            return True
        # The caller tries again.
        self.deadline.pause(1, f"{to_text(dig(action, 'command'))} failed: {to_text(dig(action, 'error', 'message'))}")
        return False

    # ---- The address ----
    def list_interfaces(self, addresses: Sequence[str]) -> Iterator[Interface]:
        for server in self.list_servers():
            for family in ("ipv4", "ipv6"):
                if ip := dig(server, "public_net", family, "ip"):
                    yield Interface(str(server["id"]), ip)
            for net in list_in(server, "private_net"):
                yield Interface(str(server["id"]), *(to_text(net.get(key)) for key in ("ip", "network", "mac_address")))

    def find_holder(self, ip: str) -> str:
        if is_in(ip, *PRIVATE):
            return self.find_alias(ip)[0]
        floating = self.find_floating(ip)
        self.id_of(f"address {ip}", lambda: str(floating["id"]))
        return to_text(floating.get("server"))

    def find_floating(self, ip: str) -> Any:
        """A floating IPv6 is a whole network of 64 bits."""
        for each in self.list_all("floating_ips"):
            if is_in(ip, to_text(each.get("ip"))):
                return each
        raise Refused(f"this project has no floating IP {ip}")

    def take(self, ip: str, server: str) -> bool:
        if is_in(ip, *PRIVATE):
            self.take_alias(ip, server)
            return False
        floating = self.id_of(f"address {ip}", lambda: str(self.find_floating(ip)["id"]))
        try:
            return self.act(f"/floating_ips/{floating}/actions/assign", {"server": int(server)})
        except Refused as error:
            if error.code != "floating_ip_assigned":
                raise
        # Assigned to another server, or by an earlier request whose answer was lost.
        holder = to_text(self.find_floating(ip).get("server"))
        if holder and holder != server:
            self.act(f"/floating_ips/{floating}/actions/unassign")
        return holder == server

    def list_nets(self, server: str) -> list[Any]:
        found = (each for each in self.list_servers() if str(each["id"]) == server)
        return list_in(next(found, None), "private_net")

    def find_alias(self, ip: str) -> tuple[str, Any]:
        """Returns the server that has it, and its place in that network.

        Another network of the project may have the same address, so only those of this node count.
        """
        self.servers = None
        own = {net["network"] for net in self.list_nets(self.own_server())}
        for server in self.list_servers():
            for net in list_in(server, "private_net"):
                if net["network"] in own and ip in list_in(net, "alias_ips"):
                    return str(server["id"]), net
        return "", None

    def take_alias(self, ip: str, server: str) -> None:
        holder, former = self.find_alias(ip)
        if holder == server:
            self.set_aliases(holder, former, former["alias_ips"])
            return
        if holder:
            self.set_aliases(holder, former, [each for each in former["alias_ips"] if each != ip])
        nets = self.list_nets(server)
        # The network that the former holder had it in, or the one whose addresses are most like it.
        fitting = [
            *(net for net in nets if holder and net["network"] == former["network"]),
            *(net for bits in range(31, 7, -1) for net in nets if is_in(ip, f"{net['ip']}/{bits}")),
        ]
        if not fitting:
            raise Refused(f"the server of this node is in no network with {ip}")
        self.set_aliases(server, fitting[0], [*list_in(fitting[0], "alias_ips"), ip])

    def set_aliases(self, server: str, net: Any, ips: list[str]) -> None:
        """The request replaces all alias addresses of that server in that network."""
        self.act(f"/servers/{server}/actions/change_alias_ips", {"network": int(net["network"]), "alias_ips": ips})

    # ---- Power ----
    def read_power(self, server: str) -> Power:
        return "off" if dig(self.get(f"/servers/{server}"), "server", "status") == "off" else "on"

    def switch(self, server: str, to: Power) -> None:
        """Done when the provider reports the action as a success."""
        while not self.act(f"/servers/{server}/actions/power{to}"):
            pass


def list_in(answer: Any, key: str) -> list[Any]:
    return dig(answer, key) or []


DRIVER = Hetzner
