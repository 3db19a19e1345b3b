"""Dedicated servers of Hetzner (robot.hetzner.com/doc/webservice): failover IPs, and resets."""

from collections.abc import Iterator, Sequence
from functools import cached_property
from typing import Any

from relais.provider.api import Failure, Options, Refused, Request, dig, to_list, to_text
from relais.provider.driver import Driver, Interface, Power, is_in


class HetznerRobot(Driver):
    title = "Hetzner Robot"
    has_forms = True
    # An address is switched when the answer comes: after 40 to 60 s.
    longest_answer_s = 100
    # An hour has 100 questions about failover IPs.
    answer_lifetime_s = 300
    # After three wrong logins, Hetzner does not answer this node for 10 minutes.
    pause_after_wrong_login_s = 600

    def base_url(self) -> str:
        return "https://robot-ws.your-server.de"

    def authorize(self, method: str, url: str, body: str) -> Options:
        return [("user", f"{self.login['user']}:{self.login['password']}")]

    def read_error(self, answer: Any) -> tuple[object, object]:
        return dig(answer, "error", "code"), dig(answer, "error", "message")

    def is_busy(self, failure: Failure, request: Request) -> bool:
        return failure.code in ("FAILOVER_LOCKED", "RATE_LIMIT_EXCEEDED")

    @cached_property
    def servers(self) -> list[Any]:
        return [each["server"] for each in to_list(self.get("/server"))]

    def server_at(self, ip: str) -> Any:
        for server in self.servers:
            if server.get("server_ip") == ip:
                return server
        raise Refused(f"there is no server {ip}")

    # ---- The address ----
    def list_interfaces(self, addresses: Sequence[str]) -> Iterator[Interface]:
        """It knows public addresses only. A server is known by its main one."""
        for server in self.servers:
            main = to_text(server.get("server_ip"))
            subnets = [f"{each['ip']}/{each['mask']}" for each in server.get("subnet") or []]
            yield from (Interface(main, ip) for ip in (main, *(server.get("ip") or []), *subnets))

    def find_failover(self, ip: str) -> Any:
        """A failover IPv6 is a whole network of 64 bits."""
        if ":" not in ip:
            return self.get(f"/failover/{ip}")["failover"]
        for each in to_list(self.get("/failover")):
            if is_in(ip, f"{each['failover']['ip']}/64"):
                return each["failover"]
        raise Refused(f"there is no failover IP {ip}")

    def find_holder(self, ip: str) -> str:
        """For IPv6, a server is named by its network."""
        active = to_text(self.find_failover(ip).get("active_server_ip"))
        if ":" not in active:
            return active
        found = (each for each in self.servers if is_in(active, f"{to_text(each.get('server_ipv6_net'))}/64"))
        return next((to_text(each.get("server_ip")) for each in found), active)

    def take(self, ip: str, server: str) -> bool:
        if ":" in ip:
            ip, server = self.find_failover(ip)["ip"], to_text(self.server_at(server).get("server_ipv6_net"))
        try:
            self.post(f"/failover/{ip}", {"active_server_ip": server})
        except Refused as error:
            if error.code != "FAILOVER_ALREADY_ROUTED":
                raise
        return False

    # ---- Power ----
    def reset_path(self, server: str) -> str:
        return f"/reset/{self.server_at(server)['server_number']}"

    def read_power(self, server: str) -> Power:
        """Some models do not report it."""
        return "off" if self.get(self.reset_path(server))["reset"].get("operating_status") == "shut off" else "on"

    def switch(self, server: str, to: Power) -> None:
        """A server without a long press of its power button is reset: nothing that ran there runs on."""
        reset = self.get(self.reset_path(server))["reset"]
        status = reset.get("operating_status")
        # The power button would switch it on again.
        if to == "off" and status == "shut off":
            return
        is_reported = status in ("running", "shut off")
        has_long_press = is_reported and "power_long" in (reset.get("type") or [])
        kind = "power" if to == "on" else "power_long" if has_long_press else "hw"
        self.post(self.reset_path(server), {"type": kind})
        if kind != "hw" and is_reported:
            self.await_power(server, to)


DRIVER = HetznerRobot
