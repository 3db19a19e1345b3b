"""DigitalOcean (docs.digitalocean.com/reference/api): reserved IPs, and the power of droplets."""

from collections.abc import Iterator, Sequence
from itertools import count
from typing import Any

from relais.provider.api import Failure, Options, Refused, Request, dig, to_list, to_text
from relais.provider.driver import Driver, Interface, Power


class DigitalOcean(Driver):
    title = "DigitalOcean"

    def base_url(self) -> str:
        return "https://api.digitalocean.com/v2"

    def authorize(self, method: str, url: str, body: str) -> Options:
        return [("header", f"Authorization: Bearer {self.login['token']}")]

    def read_error(self, answer: Any) -> tuple[object, object]:
        return dig(answer, "id"), dig(answer, "message")

    def is_busy(self, failure: Failure, request: Request) -> bool:
        """A droplet or an address does one thing after the other."""
        return "pending event" in failure.message.lower()

    def act(self, path: str, data: dict[str, Any]) -> bool:
        """Returns whether the action succeeded."""
        action = dig(self.post(f"{path}/actions", data), "action")
        while dig(action, "status") == "in-progress":
            self.deadline.pause(0.3, f"{to_text(dig(action, 'type'))} takes too long")
            action = dig(self.get(f"/actions/{action['id']}"), "action")
        if dig(action, "status") == "completed":
            return True
        # The caller tries again.
        self.deadline.pause(1, f"{to_text(dig(action, 'type'))} failed")
        return False

    def list_interfaces(self, addresses: Sequence[str]) -> Iterator[Interface]:
        """The networks of a customer never overlap, so a private address is as unique as a public one."""
        for page in count(1):
            answer = self.get(f"/droplets?page={page}&per_page=200")
            for droplet in to_list(dig(answer, "droplets")):
                for family in ("v4", "v6"):
                    for each in dig(droplet, "networks", family) or []:
                        yield Interface(str(droplet["id"]), to_text(each.get("ip_address")))
            if not dig(answer, "links", "pages", "next"):
                return

    def find_holder(self, ip: str) -> str:
        answer = self.get(path_of(ip))
        return to_text(dig(dig(answer, "reserved_ip") or answer["reserved_ipv6"], "droplet", "id"))

    def take(self, ip: str, server: str) -> bool:
        try:
            return self.act(path_of(ip), {"type": "assign", "droplet_id": int(server)})
        except Refused as error:
            # A droplet refuses a second reserved IP, also if it is the same one.
            if error.status != 422 or self.find_holder(ip) != server:
                raise
            return True

    def read_power(self, server: str) -> Power:
        return "off" if dig(self.get(f"/droplets/{server}"), "droplet", "status") == "off" else "on"

    def switch(self, server: str, to: Power) -> None:
        while not self.act(f"/droplets/{server}", {"type": f"power_{to}"}):
            pass


def path_of(ip: str) -> str:
    return f"/reserved_ipv6/{ip}" if ":" in ip else f"/reserved_ips/{ip}"


DRIVER = DigitalOcean
