"""OVHcloud (api.ovh.com/console): additional IPs of VPS and dedicated servers, and their power."""

import time
from collections.abc import Sequence
from contextlib import suppress
from datetime import datetime
from functools import cached_property
from hashlib import sha1
from typing import Any

from relais.contracts.provider import Settings
from relais.provider.api import Deadline, Failure, Options, Refused, Request, dig, to_list, to_text
from relais.provider.driver import Driver, Interface, Power, is_in


class Ovh(Driver):
    title = "OVHcloud"

    def __init__(self, name: str, deadline: Deadline, settings: Settings) -> None:
        super().__init__(name, deadline, settings)
        # For each address, the path of its block.
        self.blocks: dict[str, str] = {}

    # ---- Requests ----
    def base_url(self) -> str:
        region = self.login["region"]
        return "https://api.us.ovhcloud.com/1.0" if region == "us" else f"https://{region}.api.ovh.com/1.0"

    @cached_property
    def clock_ahead_s(self) -> int:
        return int(self.get("/auth/time")) - int(time.time())

    def authorize(self, method: str, url: str, body: str) -> Options:
        """Signs with the provider's time, because the clock of this node may be wrong after a power cut."""
        if url.endswith("/auth/time"):
            return []
        now = str(self.clock_ahead_s + int(time.time()))
        signed = "+".join([self.login["application_secret"], self.login["consumer_key"], method, url, body, now])
        headers = {
            "Application": self.login["application_key"],
            "Consumer": self.login["consumer_key"],
            "Signature": f"$1${sha1(signed.encode()).hexdigest()}",
            "Timestamp": now,
        }
        return [("header", f"X-Ovh-{name}: {value}") for name, value in headers.items()]

    def ask_login_expiry(self) -> int:
        """A validity has to be chosen with each consumer key, and is a day by default."""
        text = to_text(dig(self.get("/auth/currentCredential"), "expiration"))
        with suppress(ValueError):
            if (expiry := datetime.fromisoformat(text)).tzinfo:
                return int(expiry.timestamp())
        return 0

    def read_error(self, answer: Any) -> tuple[object, object]:
        return dig(answer, "errorCode"), dig(answer, "message")

    def is_busy(self, failure: Failure, request: Request) -> bool:
        """A task for this address or server is running.

        A refusal to stop may also mean that the server is off: the caller looks.
        """
        return failure.status == 409 and not request.path.endswith("/stop")

    def finish(self, task: Any, tasks_path: str, field: str) -> bool:
        """Returns whether it is done."""
        while (state := to_text(dig(task, field))) in ("init", "todo", "doing", "waitingAck"):
            self.deadline.pause(0.5, "the task takes too long")
            task = self.get(f"{tasks_path}/{to_text(task.get('taskId')) or task['id']}")
        # The caller looks whether it is done, and tries again.
        if state != "done":
            self.deadline.pause(1, f"the task failed: {state}")
        return state == "done"

    # ---- The address ----
    def list_interfaces(self, addresses: Sequence[str]) -> list[Interface]:
        """It knows public addresses only."""
        return [Interface(service, ip) for ip in addresses if (service := self.find_holder(ip))]

    def find_holder(self, ip: str) -> str:
        """Returns the service to which an address is routed.

        So a server is found by its own address, and the holder by the one that moves.
        """
        if ip not in self.blocks:
            found = [block for block in to_list(self.get(f"/ip?ip={ip}")) if is_in(ip, block)]
            if not found:
                return ""
            self.blocks[ip] = f"/ip/{found[0].replace('/', '%2F')}"
        return to_text(dig(self.get(self.blocks[ip]), "routedTo", "serviceName"))

    def take(self, ip: str, server: str) -> bool:
        if ip not in self.blocks:
            self.find_holder(ip)
        if not (block := self.blocks.get(ip)):
            raise Refused(f"there is no address {ip}")
        self.finish(self.post(f"{block}/move", {"to": server}), f"{block}/task", "status")
        return False

    # ---- Power ----
    def read_power(self, server: str) -> Power:
        """Dedicated servers do not report it."""
        return "off" if is_vps(server) and dig(self.get(f"/vps/{server}"), "state") == "stopped" else "on"

    def switch(self, server: str, to: Power) -> None:
        """A dedicated server is reset: nothing that ran there runs on."""
        if is_vps(server):
            path = f"/vps/{server}"
            self.finish(self.post(f"{path}/{'start' if to == 'on' else 'stop'}"), f"{path}/tasks", "state")
            self.await_power(server, to)
        elif to == "off":
            path = f"/dedicated/server/{server}"
            # Its task is the only proof.
            while not self.finish(self.post(f"{path}/reboot"), f"{path}/task", "status"):
                pass


def is_vps(server: str) -> bool:
    return server.startswith("vps")


DRIVER = Ovh
