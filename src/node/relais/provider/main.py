"""Asks a provider of rented servers which of them has an address, moves it, and switches servers off and on.

    provider holder IP [SECONDS]   prints the node that has the address; `server ID` for a server that is no node,
                                   `nobody` for none. An answer that is at most SECONDS old is used again.
    provider take IP               moves the address to this node
    provider off|on|state NODE     state prints `on` or `off`
    provider servers               prints the server of each node
    provider prove                 whether everything is found, and may be changed: it writes once more what is
    provider ready IP              whether the address may move: the same for one address, before planned work
    provider logins                prints when each login expires, in seconds since 1970, where the provider reports it
    provider status                everything that is known of all addresses, as JSON, for relais status

It tries again while the interface is busy or does not answer, for LIMIT seconds (an environment variable).
Exit codes: 0 done, 1 refused, 75 no answer in time.
"""

import os
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from importlib import import_module

from relais.contracts.provider import Answer
from relais.provider import files
from relais.provider.api import Deadline, Late, Refused
from relais.provider.driver import Driver, Power
from relais.system.output import log

USAGE = "usage: provider holder|take|ready IP, off|on|state NODE, servers, prove, logins, status"
CHANGES = ("take", "off", "on", "prove", "ready")
# A refused change, for relais status: reading alone does not show that a login may not write.
REFUSAL = "refusal"
# While a node is lost, Pacemaker tries that often.
REFUSAL_LIFETIME_S = 120


def main() -> None:
    verb, *words = sys.argv[1:] or [""]
    commands = Commands()
    # With the least and the most words that each gets.
    verbs: dict[str, tuple[Callable[..., None], int, int]] = {
        "holder": (commands.print_holder, 1, 2),
        "take": (commands.take, 1, 1),
        "state": (commands.print_power, 1, 1),
        "on": (lambda node: commands.switch(node, "on"), 1, 1),
        "off": (commands.switch_off, 1, 1),
        "servers": (commands.print_servers, 0, 0),
        "prove": (commands.prove, 0, 0),
        "ready": (commands.prove_address, 1, 1),
        "logins": (commands.print_logins, 0, 0),
        "status": (commands.print_status, 0, 0),
    }
    if verb not in verbs or len(words) < verbs[verb][1]:
        log(USAGE)
        sys.exit(2)
    command, _, most = verbs[verb]
    try:
        command(*words[:most])
    except Exception as error:  # noqa: BLE001
        if verb in CHANGES and not isinstance(error, Late):
            files.remember(REFUSAL, describe(error))
        log(f"{commands.driver.title if commands.driver else 'provider'}: {describe(error)}")
        sys.exit(75 if isinstance(error, Late) else 1)
    if verb in CHANGES:
        files.forget(REFUSAL)


def describe(error: Exception) -> str:
    return str(error) if isinstance(error, Refused | Late | OSError) else f"{type(error).__name__}: {error}"


class Commands:
    def __init__(self) -> None:
        self.deadline = Deadline(float(os.environ.get("LIMIT") or 0) or 60)
        self.settings = files.read_settings()
        self.nodes = sorted(self.settings["nodes"])
        # Each keeps its lists of servers, because providers limit the number of requests.
        self.drivers: dict[str, Driver] = {}
        # The last one in use.
        self.driver: Driver | None = None

    def use(self, name: str | None) -> Driver:
        if name is None:
            raise LookupError(f"{files.settings_path()} names no provider for this")
        if name not in self.drivers:
            module = import_module(f"relais.provider.{name.replace('-', '_')}")
            self.drivers[name] = module.DRIVER(name, self.deadline, self.settings)
        self.driver = self.drivers[name]
        self.driver.read_login()
        return self.driver

    def use_for(self, ip: str) -> Driver:
        for address in self.settings["addresses"]:
            if address["ip"] == ip:
                return self.use(address["provider"])
        raise Refused(f"{files.settings_path()} does not have the address {ip}")

    def list_providers(self) -> list[str]:
        names = [self.settings.get("fencing"), *(each["provider"] for each in self.settings["addresses"])]
        return list(dict.fromkeys(filter(None, names)))

    # ---- Addresses ----
    def print_holder(self, ip: str, seconds: str = "0") -> None:
        print(ask_holder(self.use_for(ip), ip, float(seconds)))

    def take(self, ip: str) -> None:
        driver = self.use_for(ip)
        driver.with_ids(lambda: move_here(driver, ip))
        remember_answer({"ip": ip, "at": int(time.time()), "holder": driver.here})

    def prove(self) -> None:
        for address in self.settings["addresses"]:
            driver = self.use(address["provider"])
            driver.forget_ids()
            own = driver.own_server()
            driver.take(address["ip"], driver.find_holder(address["ip"]) or own)
        if fencing := self.settings.get("fencing"):
            driver = self.use(fencing)
            for node in self.nodes:
                driver.server_of(node)
            driver.read_power(driver.own_server())

    def prove_address(self, ip: str) -> None:
        driver = self.use_for(ip)
        driver.with_ids(lambda: driver.take(ip, driver.find_holder(ip) or driver.own_server()))

    # ---- Power ----
    def print_power(self, node: str) -> None:
        driver = self.use(self.settings.get("fencing"))
        print(driver.read_power(driver.server_of(node)))

    def switch(self, node: str, to: Power) -> None:
        driver = self.use(self.settings.get("fencing"))
        # An address may have gone to another server since, and that one must not lose its power.
        driver.forget_old_servers()
        driver.with_ids(lambda: switch_server(driver, driver.server_of(node), to))

    def switch_off(self, node: str) -> None:
        """A takeover waits for this.

        Pacemaker would repeat a refusal at once, so it is repeated here: the login may get its right at any moment.
        """
        while True:
            try:
                return self.switch(node, "off")
            except Refused as error:
                pause_s = 20 if error.status == 401 else 5
                if node not in self.nodes or pause_s >= self.deadline.left_s():
                    raise
                files.remember(REFUSAL, str(error))
                time.sleep(pause_s)

    def print_servers(self) -> None:
        driver = self.use(next(iter(self.list_providers()), None))
        driver.forget_ids("server")
        for node in self.nodes:
            print(node, driver.server_of(node))

    # ---- For relais status, which waits some seconds for all answers of a node ----
    def print_logins(self) -> None:
        self.deadline = Deadline(3)
        for name in self.list_providers():
            if expiry := find_login_expiry(self.use(name)):
                print(name, expiry)

    def print_status(self) -> None:
        path = files.memory_path(REFUSAL)
        refusal = files.read(path) if time.time() - files.changed_at(path) < REFUSAL_LIFETIME_S else None
        self.deadline = Deadline(2)
        answers = [self.find_answer(each["ip"], each["provider"]) for each in self.settings["addresses"]]
        print(files.print_json([{**each, "refused": refusal} if refusal else each for each in answers]))

    def find_answer(self, ip: str, provider: str) -> Answer:
        why = ""
        try:
            driver = self.use(provider)
            ask_holder(driver, ip, driver.answer_lifetime_s)
        except Exception as error:  # noqa: BLE001
            why = describe(error)
        lifetime_s = self.drivers.get(provider, Driver).answer_lifetime_s
        return recall_answer(ip, 2 * lifetime_s) or {"ip": ip, "at": int(time.time()), "error": why}


def move_here(driver: Driver, ip: str) -> None:
    """Visitors wait, so nothing is asked first, nor afterwards if the driver is sure."""
    own = driver.own_server()
    while True:
        try:
            is_sure = driver.take(ip, own)
        except Refused as error:
            # A refusal does not matter if the address is here already.
            if error.is_about_unknown_id() or driver.find_holder(ip) != own:
                raise
            return
        if is_sure or driver.find_holder(ip) == own:
            return
        driver.deadline.pause(0.5, f"it was told to send {ip} here, and does not")


def switch_server(driver: Driver, server: str, to: Power) -> None:
    if to == "on" and driver.read_power(server) == "on":
        return
    try:
        driver.switch(server, to)
    except Exception:
        # Some providers refuse to switch off what is off.
        # The server may also be off because of a request whose answer was lost.
        with suppress(Exception):
            if driver.read_power(server) == to:
                return
        raise


def ask_holder(driver: Driver, ip: str, lifetime_s: float) -> str:
    """Names the node that has the address. The answer is kept for relais status and for the next question."""
    if last := recall_answer(ip, lifetime_s):
        if "error" in last:
            raise Late(last["error"])
        return last["holder"]
    try:
        holder = name_server(driver, driver.find_holder(ip))
    except Exception as error:
        remember_answer({"ip": ip, "at": int(time.time()), "error": describe(error)})
        raise
    remember_answer({"ip": ip, "at": int(time.time()), "holder": holder})
    return holder


def name_server(driver: Driver, server: str) -> str:
    if not server:
        return "nobody"
    return next((node for node in sorted(driver.nodes) if driver.find_server(node) == server), f"server {server}")


def remember_answer(answer: Answer) -> None:
    files.remember(answer["ip"], files.print_json(answer))


def recall_answer(ip: str, lifetime_s: float) -> Answer | None:
    answer: Answer | None = files.recall_json(ip)
    return answer if answer and time.time() - answer["at"] <= lifetime_s else None


def find_login_expiry(driver: Driver) -> int:
    """Returns 0 if the login does not expire, or may not ask.

    It is asked every six hours, and after relais apply has written another one.
    """
    name = f"login-{driver.name}"
    asked_at = files.changed_at(files.memory_path(name))
    if asked_at < files.changed_at(files.login_path(driver.name)) or time.time() - asked_at > 6 * 3600:
        expiry = 0
        with suppress(Refused):
            expiry = driver.ask_login_expiry()
        files.remember(name, str(expiry))
    return int(files.recall_json(name) or 0)
