"""The health check of a stack behind a site. It restarts containers that hang, and sends alerts.

Pacemaker does not check this page, because a failure would move all sites of the address.
"""

import json
import os
import socket
import time
from contextlib import suppress
from typing import Literal, NamedTuple
from urllib.parse import urlsplit

from relais.compose.health.activity import Activity, activity_of_database, is_frozen
from relais.compose.move.before_move import may_serve
from relais.compose.network.pages import ask_page
from relais.compose.stack import Stack
from relais.contracts.stack_state import Trouble
from relais.system.files import write_file
from relais.system.output import log
from relais.system.paths import PROGRAMS
from relais.system.process import Failed, run

NOTIFY = f"{PROGRAMS}/notify"
EVERY_S, ALERT_S = 10, 60
# After three requests, each waits as long as a visitor would. A page that is only slow then counts as healthy.
QUICK_REQUESTS, QUICK_S, PATIENT_S = 3, 10, 60
# A restart needs so long without any activity, and twice as long after each restart within an hour.
IDLE_S, HOUR_S = 70, 3600


class Cause(NamedTuple):
    # `podman` and `network` are faults of this node. Only `frozen` and `idle` lead to a restart.
    kind: Literal["maintenance", "podman", "ends", "network", "frozen", "starting", "working", "idle"]
    detail: str = ""
    containers: tuple[str, ...] = ()


class Watch:
    def __init__(self, stack: Stack) -> None:
        self.stack, self.activity = stack, Activity()
        self.title = f"The stack {stack.service} on {socket.gethostname()}"
        # The first processes of the containers that may have served the last good page.
        self.healthy: dict[str, int] = {}
        self.failures, self.failing_since = 0, 0.0
        self.cause: Cause | None = None
        self.cause_since, self.has_alerted, self.has_reloaded = 0.0, False, False
        self.restarts: list[float] = []
        self.ending_often: set[str] = set()

    def keep(self) -> None:
        """Returns when the stack ends."""
        while not self.stack.ending.is_set():
            began = time.monotonic()
            try:
                self.check_page()
                self.check_ends()
            except OSError as why:
                self.cause = None
                if not self.stack.ending.is_set():
                    log(f"its health check is incomplete: {why}")
            self.stack.ending.wait(max(1, began + EVERY_S - time.monotonic()))

    # ---- The page ----
    def check_page(self) -> None:
        began, serving = time.monotonic(), self.serving()
        status = self.ask(QUICK_S if self.failures < QUICK_REQUESTS else PATIENT_S)
        if self.stack.ending.is_set():
            return
        if 0 < status < 500:
            self.note_success(serving)
            return
        self.failures, self.failing_since = self.failures + 1, self.failing_since if self.failures else began
        if not self.has_alerted and time.monotonic() - self.failing_since >= ALERT_S:
            self.has_alerted = True
            alert(f"{self.title} {describe(status)}. To see what to do, run: relais status")
        cause = self.find_cause(status)
        if cause == self.cause:
            self.repair(cause, status)
        else:
            self.cause, self.cause_since = cause, time.monotonic()
        if self.failures > 1:
            self.save({"status": status, "cause": cause.kind, "detail": cause.detail})

    def ask(self, timeout_s: float) -> int:
        """Asks where the web server does. Django mails its admins about each request for an unknown host."""
        host = self.stack.facts["site"].replace("*", "www").encode("idna").decode()
        page = urlsplit(self.stack.facts["page"])
        return ask_page(page._replace(netloc=host), "127.0.0.1", page.port or 80, timeout_s)

    def serving(self) -> dict[str, int]:
        """Leaves out the workers, which accept no connections."""
        running = [each for each in self.stack.containers.values() if each.pid]
        return {each.name: each.pid for each in running if each.facts["ports"] or may_serve(f"/proc/{each.pid}/net")}

    def note_success(self, serving: dict[str, int]) -> None:
        if self.failures:
            self.save(None)
        if self.has_alerted:
            alert(f"{self.title} answers again.")
        self.healthy, self.failures, self.cause, self.has_alerted, self.has_reloaded = serving, 0, None, False, False

    def save(self, trouble: Trouble | None) -> None:
        """For relais status."""
        health = json.dumps({"trouble": trouble, "restarts": self.restarts})
        write_file(f"{self.stack.folder}/health.json", health, is_durable=False)

    # ---- The cause of a failure, and its repair ----
    def find_cause(self, status: int) -> Cause:
        containers = self.stack.containers
        if status == 503:
            return Cause("maintenance")
        if frozen := tuple(name for name in self.serving() if is_frozen(containers[name])):
            return Cause("frozen", containers=frozen)
        # A program that has just recovered answers at both places.
        if status == 0 and self.stack.status_of_page() and not self.ask(QUICK_S):
            return Cause("network")
        if not self.healthy or self.healthy.items() - {(name, each.pid) for name, each in containers.items()}:
            for name in self.find_ending():
                last = containers[name].failures
                return Cause("podman" if last.get("isOfPodman") else "ends", f"{name}: {last['error']}")
            # It may run its migrations. And a restart that has not helped is not repeated.
            return Cause("starting")
        watched, account = [containers[name] for name in self.healthy], self.stack.facts.get("account")
        signs = (
            activity_of_database(account) if account else "",
            "a new version is being tried" if os.path.exists(f"{self.stack.folder}.trial") else "",
            self.activity.of_processes(watched),
            self.activity.of_connections(watched) if status == 0 else "",
        )
        sign = next(filter(None, signs), "")
        return Cause("working", sign) if sign else Cause("idle", containers=tuple(self.healthy))

    def repair(self, cause: Cause, status: int) -> None:
        """The cause was found twice in a row, or more often."""
        now = time.monotonic()
        self.restarts = [at for at in self.restarts if now - at < HOUR_S]
        is_hung = cause.kind == "idle" and now - self.cause_since >= IDLE_S * 2 ** len(self.restarts)
        if cause.kind == "network" and not self.has_reloaded:
            self.has_reloaded = True
            log("its published port does not answer, so its firewall rules are restored")
            self.stack.reload_network()
        elif (cause.kind == "frozen" or is_hung) and not self.stack.ending.is_set():
            self.restarts.append(now)
            self.cause, self.has_alerted = None, True
            names = ", ".join(cause.containers)
            alert(f"{self.title} {describe(status)}. Restarting {names}. To see why: relais logs {self.stack.service}")
            self.stack.restart(cause.containers)

    # ---- Containers that end again and again, workers included ----
    def find_ending(self, within_s: float = 120, least: int = 2) -> list[str]:
        since = time.monotonic() - within_s
        ends = {name: each.failures.get("at", []) for name, each in self.stack.containers.items()}
        return [name for name, times in ends.items() if sum(at > since for at in times) >= least]

    def check_ends(self) -> None:
        """Some ends are usual while a database moves. Each container gets one alert, until it has run for an hour."""
        self.ending_often &= {*self.find_ending(HOUR_S, 1)}
        for name in sorted({*self.find_ending(300, 8)} - self.ending_often):
            self.ending_often.add(name)
            alert(f"{self.title} has a container that ends again and again: {name}. For details, run: relais status")


def describe(status: int) -> str:
    return f"answers with HTTP {status}" if status else "gives no answer"


def alert(text: str) -> None:
    """notify saves it first, and sends it later if a target does not answer."""
    log(text)
    if os.path.exists(NOTIFY):
        with suppress(Failed):
            run("runuser", "-u", "hacluster", "--", NOTIFY, "tell", text, limit_s=30)
