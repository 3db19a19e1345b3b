"""A zero-downtime deploy, for `overlap: yes`. `Overlap.replace` has its order.

Both versions belong to one `stack run`, and have one label and one network. So all that ends a stack ends both.
"""

import copy
import json
import select
import shutil
import socket
import threading
import time
from collections.abc import Callable, Collection
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from relais.clients import podman
from relais.compose.container import Container
from relais.compose.move.before_move import read_rows
from relais.compose.network.ports import ports_of
from relais.compose.stack import Stack
from relais.compose.versions.embedded import find_embedded
from relais.compose.versions.new_version import await_health, find_later, is_serving
from relais.system import nftables
from relais.system.files import read_text
from relais.system.output import log
from relais.system.process import Failed, run

# Exit codes of `stack overlap`, for restart-servers.sh.
DONE, OLD_SERVES, NEEDS_RESTART = 0, 65, 75
DRAIN_S, WORKERS_S = 30, 15
# The running process depends on these parts of the definition, or the old containers do.
FIXED = {
    "format": "format",
    "overlap": "overlap:",
    "addresses": "address",
    "account": "database login",
    "servers": "database or Valkey",
    "owner": "owner of files",
    "keepsOwners": "owner of files",
}
# The column `st` of proc_net(5): established, being accepted, or half closed with an answer still to send.
AT_WORK = ("01", "03", "04", "08", "09")


def request_deploy(stack: Stack) -> int:
    """Asks the process that runs the stack to read its definition again. Prints its answer, returns an exit code."""
    try:
        with socket.socket(socket.AF_UNIX) as connection:
            connection.connect(f"{stack.work}/overlap")
            code, text = json.load(connection.makefile())
    except (OSError, ValueError):
        code, text = NEEDS_RESTART, "restarts, because its process has ended"
    print(text)
    return int(code)


class Overlap:
    def __init__(self, stack: Stack, read_definition: Callable[[], Stack]) -> None:
        self.stack, self.read_definition, self.unit = stack, read_definition, read_unit(stack)
        self.table, self.route = f"relais_stack_{stack.service}_overlap", ""
        # The containers of the version that gets no new visitors.
        self.others: list[Container] = []
        self.deploying = threading.Lock()

    def listen(self) -> None:
        listener = socket.socket(socket.AF_UNIX)
        listener.bind(f"{self.stack.work}/overlap")
        listener.listen()
        threading.Thread(target=self.serve, args=(listener,), daemon=True).start()

    def serve(self, listener: socket.socket) -> None:
        with listener:
            while True:
                with listener.accept()[0] as client, self.deploying:
                    code, text = self.deploy(client)
                    log(text.splitlines()[-1])
                    with suppress(OSError):
                        client.sendall(json.dumps([code, text]).encode())

    def close(self) -> None:
        """Waits until the other version has ended, too. After a failure, systemd runs `stack down`."""
        with self.deploying, self.stack.pause_lock:
            if self.route:
                self.put_route("")
            if self.others:
                raise Failed("the containers of its other version could not be removed")

    # ---- One deploy ----
    def deploy(self, client: socket.socket) -> tuple[int, str]:
        stack, answer = self.stack, (DONE, "the new version serves")
        try:
            new = self.read_definition()
            if new.facts == stack.facts and read_unit(stack) == self.unit:
                return DONE, "this version serves already"
            new.ending, new.slot, new.later = stack.ending, "" if stack.slot else "-b", find_later(new)
            early = [each for each in new.containers.values() if each.name not in new.later]
            if why := self.find_obstacle(new, early):
                answer = NEEDS_RESTART, f"restarts while its visitors wait, because {why}"
            elif not stack.ending.is_set():
                self.replace(new, early, client)
        except OSError as error:
            if self.others:
                stack.ending.set()
                return NEEDS_RESTART, f"restarts, because podman has failed: {error}"
            answer = OLD_SERVES, str(error)
        return (DONE, "has stopped or moved. Its next start has the new version") if stack.ending.is_set() else answer

    def find_obstacle(self, new: Stack, early: list[Container]) -> str:
        old = self.stack
        if changed := [title for key, title in FIXED.items() if old.facts.get(key) != new.facts.get(key)]:
            return f"its {changed[0]} has changed"
        if read_unit(old) != self.unit:
            return "its port or its unit has changed"
        doubled = [old.containers[each.name] for each in early if each.name in old.containers]
        if not is_serving(old) or not all(each.pid or each.completed.is_set() for each in doubled):
            return "the old version is not healthy"
        return find_embedded(early, old.ending)

    def replace(self, new: Stack, early: list[Container], client: socket.socket) -> None:
        # The journal knows a container by the name that it has at its start. So the old ones give up their names.
        names = {each: each.title for each in self.stack.containers.values() if each.title in titles_of(early)}
        started: list[Container] = []
        with ThreadPoolExecutor() as background:
            try:
                for each, title in names.items():
                    rename(each, f"{title}.outgoing")
                self.others = started = early
                self.start(new, background, client)
                old = self.switch(new)
            except OSError:
                end_threads(new)
                background.shutdown()
                remove(new, started)
                for each, title in names.items():
                    rename(each, title)
                self.others = []
                self.stack.note_failures()
                raise
        self.publish(new.later)
        drain(old)
        end_threads(old)
        remove(old, self.others)
        self.others, workers, new.later = [], sorted(new.later), set()
        new.launch(workers)
        new.note_failures()
        await_start(new)
        self.publish(())

    def publish(self, held: Collection[str]) -> None:
        if ports_of(self.stack):
            self.stack.publish(held)

    def start(self, new: Stack, background: ThreadPoolExecutor, client: socket.socket) -> None:
        log(f"the new version starts next to the old one: {', '.join(titles_of(self.others))}")
        new.write_files()
        new.make_network()
        # With podman 4, the node would use the MAC addresses of this slot's last containers for half a minute.
        run("ip", "neighbour", "flush", "dev", new.bridge)
        # It waits for the database without a limit.
        starting = background.submit(new.start, new.containers)

        def check() -> None:
            if starting.done():
                starting.result()
            if new.ending.is_set() or select.select([client], [], [], 0)[0]:
                raise Failed("The deploy was interrupted.")

        await_health(new, self.others, check)

    def switch(self, new: Stack) -> Stack:
        """Returns the old version. A stack that ends takes the lock first, so it stops exactly one of the two."""
        stack = self.stack
        with stack.pause_lock:
            if stack.ending.is_set():
                raise Failed("The deploy was interrupted.")
            self.put_route(route_to(new))
            old = copy.copy(stack)
            old.overlap, self.others = None, list(old.containers.values())
            for each in self.others:
                each.stack = old
            stack.facts, stack.containers, stack.slot, stack.threads = new.facts, new.containers, new.slot, new.threads
        log("the new version gets the visitors, and the old one finishes its requests")
        return old

    # ---- The way of the visitors ----
    def put_route(self, route: str) -> None:
        """Changes it in one moment. Open connections keep their container."""
        nftables.replace_table(f"ip {self.table}", route)
        self.route = route

    def restore_route(self, tables: Collection[str]) -> None:
        with self.stack.pause_lock:
            if (self.table in tables) != bool(self.route):
                self.put_route(self.route)


def route_to(version: Stack) -> str:
    """The first slot has the port from podman. This rule comes before podman's, and after the waiting room."""
    if not version.slot:
        return ""
    ((ip, port),) = ((each.ip, port) for each in version.containers.values() for port in each.facts["ports"])
    return f"""chain visitors {{ type nat hook output priority -105;
  ip daddr 127.0.0.1 tcp dport {port["published"]} dnat to {ip}:{port["target"]}; }}
chain source {{ type nat hook postrouting priority 95; ip saddr 127.0.0.0/8 ip daddr {ip} masquerade; }}
"""


def await_start(new: Stack) -> None:
    """The next deploy recognises workers only if they run. One that fails is left to the health check."""
    until = time.monotonic() + WORKERS_S
    while not all(each.started.is_set() for each in new.containers.values()):
        if time.monotonic() > until or new.ending.wait(0.1):
            return


def read_unit(stack: Stack) -> str:
    return read_text(f"/etc/systemd/system/compose-{stack.service}.service")


def titles_of(containers: Collection[Container]) -> list[str]:
    return [each.title for each in containers]


def rename(container: Container, title: str) -> None:
    if container.title != title:
        podman.run("rename", container.title, title)
        container.title = title


# ---- The end of one version ----
def drain(old: Stack) -> None:
    until = time.monotonic() + DRAIN_S
    while not old.ending.wait(0.5):
        if time.monotonic() > until or not any(map(has_connections, old.containers.values())):
            return
    old.finish_requests()


def has_connections(container: Container) -> bool:
    """The web server opens one for each request."""
    published = [*container.facts["ports"], *container.facts.get("further", [])]
    ports = tuple(f":{port['target']:04X}" for port in published)
    for table in ("tcp", "tcp6"):
        with suppress(OSError):
            rows = read_rows(f"/proc/{container.pid}/net/{table}")
            if any(row[1].endswith(ports) and row[3] in AT_WORK for row in rows):
                return True
    return False


def end_threads(version: Stack) -> None:
    """Its containers are no longer started again. Until now, it shared this event with the other version."""
    version.ending = threading.Event()
    version.ending.set()


def remove(version: Stack, containers: Collection[Container]) -> None:
    version.stop()
    while containers:
        for each in version.threads:
            each.join(1)
        # A thread may be in the middle of a start.
        is_over = not any(each.is_alive() for each in version.threads)
        podman.run("rm", "--force", "--ignore", "--time=0", *titles_of(containers))
        if is_over:
            break
    shutil.rmtree(f"{version.work}/files{version.slot}", ignore_errors=True)
