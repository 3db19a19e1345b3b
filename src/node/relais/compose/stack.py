"""The containers of one compose.yaml, with their network and the visitors who wait for them."""

from __future__ import annotations

import glob
import ipaddress
import json
import os
import shutil
import threading
import time
import urllib.parse
from collections.abc import Callable, Collection, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from typing import TYPE_CHECKING

from relais.clients import podman
from relais.compose.container import Container
from relais.compose.move.before_move import Request
from relais.compose.network import ports as further
from relais.compose.network.commit import await_delivery, queue_packets
from relais.compose.network.forwarding import allow_forwarding, allow_ports
from relais.compose.network.hold import put_hold
from relais.compose.network.proxies import Proxies, await_removal
from relais.compose.network.requests import has_requests
from relais.compose.network.waiting import room_if_slow
from relais.compose.new_volumes import await_volume, make_folders
from relais.compose.owners import await_owners
from relais.compose.places import ADOPTIONS, DEFINITIONS, is_cluster_node
from relais.compose.servers.databases import await_valkey, prepare_database
from relais.compose.volumes import VOLUMES
from relais.contracts.stack_definition import StackDefinition
from relais.system.files import read_json, write_file
from relais.system.output import log
from relais.system.paths import STACKS, held_port
from relais.system.process import run, succeeds
from relais.system.waiting import wait_until

if TYPE_CHECKING:
    from relais.compose.versions.overlap import Overlap

# Requests under way get so long before the containers stop, as with Apache and nginx.
REQUESTS_S = 5


class Stack:
    """A trial has other names and no published ports. Its writes into volumes are thrown away."""

    def __init__(self, service: str, *, is_trial: bool = False) -> None:
        self.service, self.is_trial, self.keeps_writes = service, is_trial, not is_trial
        self.name = f"{service}.trial" if is_trial else service
        self.folder, self.network = f"{STACKS}/{self.name}", f"relais-{self.name}"
        # `folder` tells other programs that it runs here. `work` is there as soon as containers are created.
        self.work, self.gateway = f"{STACKS}/.work-{self.name}", ""
        # Empty before the first apply has written it, and after the last one has removed it.
        self.facts: StackDefinition = read_json(f"{DEFINITIONS}/{service}{'.next' if is_trial else ''}.json", {})
        self.containers = {each["name"]: Container(self, each) for each in self.facts.get("containers", [])}
        self.ending, self.may_start = threading.Event(), threading.Event()
        # A trial may get a snapshot instead.
        self.volumes = f"{VOLUMES}/{service}"
        self.bridge, self.subnet, self.proxies = "", "", Proxies(service)
        # Visitors wait while the stack does not serve, and during each repair.
        self.pause_lock, self.is_held, self.repairs = threading.Lock(), False, 0
        # "" or "-b". Each slot has its own addresses and files. In the second one, podman chooses the published port.
        self.slot = ""
        # Containers that are not started yet, and that none waits for: their old version still runs.
        self.later: set[str] = set()
        self.threads: list[threading.Thread] = []
        self.overlap: Overlap | None = None

    # ---- Start and end ----
    def set_up(self) -> None:
        if os.path.exists(self.folder) or os.path.exists(self.work):
            self.remove()
        self.write_files()
        self.make_network()

    def write_files(self) -> None:
        os.makedirs(self.work, mode=0o700, exist_ok=True)
        for path, text in self.facts["files"].items():
            file = f"{self.work}/files{self.slot}/{path}"
            os.makedirs(os.path.dirname(file), exist_ok=True)
            write_file(file, text, mode=0o755 if text.startswith("#!") else 0o644, is_durable=False)

    def follow_requests(self) -> None:
        """While the address is elsewhere. A container that can't be created now is created at its start."""
        asked, created = Request(f"{STACKS}/.expected-{self.service}"), Request(f"{self.work}/created")
        with suppress(OSError):
            if self.gateway and (asked.is_open() or not created.is_open()):
                self.gateway = ""
                for each in self.containers.values():
                    each.forget()
                self.remove()
            if asked.is_open():
                try:
                    self.set_up()
                    for each in self.containers.values():
                        with suppress(OSError):
                            each.make()
                    created.make()
                finally:
                    os.unlink(asked.path)

    def start(self, names: Collection[str]) -> None:
        if not self.gateway:
            self.set_up()
        os.makedirs(self.folder, mode=0o700, exist_ok=True)
        self.note_failures()
        if not await_volume(self):
            return
        self.queue_packets()
        self.await_owners(20)
        # Where files keep their owners, a new volume is for a container that writes it.
        readers = [each for each in names if "writes" not in self.containers[each].facts]
        for name in sorted(names, key=readers.__contains__) if "keepsOwners" in self.facts else names:
            make_folders(self.containers[name])
        # They are created while the database still starts. With this mark of parts.ts, they also run while it moves.
        mark = f"{STACKS}/.early-{self.name}"
        is_early = os.path.exists(mark)
        with self.proxies.holding_database() if is_early else nullcontext():
            self.launch([name for name in names if name not in self.later])
            await_valkey(self)
            if is_early:
                self.may_start.set()
                await_removal(mark, self.ending)
            prepare_database(self)
        self.may_start.set()

    def is_mirrored(self) -> bool:
        """False while Syncthing still copies its folder: see volume/switch.py"""
        return self.has_volume() and not os.path.exists(f"{VOLUMES}/{self.service}/.stfolder")

    def has_volume(self) -> bool:
        return "volumeNumber" in self.facts and is_cluster_node()

    def queue_packets(self) -> None:
        if self.is_mirrored() and not self.is_trial and self.bridge:
            queue_packets(self.service, self.bridge, self.facts["volumeNumber"])

    def launch(self, names: Collection[str]) -> None:
        for name in names:
            self.threads.append(threading.Thread(target=self.containers[name].keep_running, daemon=True))
            self.threads[-1].start()

    def await_answer(self, is_ready: Callable[[int], bool] = lambda status: 0 < status < 500) -> None:
        """After a minute, visitors get the program's own error."""
        until = time.monotonic() + 60
        while not is_ready(status := self.status_of_page()) and time.monotonic() < until:
            if self.ending.wait(0.2 if status else 0.05):
                return

    def finish_requests(self) -> None:
        # A connection that has just been accepted has no request yet.
        time.sleep(0.5)
        containers = self.containers.values()
        wait_until(lambda: not any(has_requests(each.pid, each.facts["ports"]) for each in containers), REQUESTS_S, 0.1)
        if self.is_mirrored():
            await_delivery(self)

    def stop(self) -> None:
        """Each stops as soon as those that need it have ended. podman cleans up after them meanwhile."""
        self.ending.set()
        left = [each for each in self.containers.values() if each.pid]
        while left:
            last = [each for each in left if not any(each.name in other.facts["after"] for other in left)] or left
            left = [each for each in left if each not in last or each.keeps_stopping()]
            time.sleep(0.02)
        if self.overlap:
            self.overlap.close()
        self.await_owners(3)

    def await_owners(self, limit_s: float) -> None:
        is_needed = "keepsOwners" in self.facts and not self.is_trial and is_cluster_node() and not self.is_mirrored()
        if is_needed and (why := await_owners(self.service, limit_s)):
            log(f"the last files may not have their owners on all nodes: {why}")

    def remove(self) -> None:
        for each in self.containers.values():
            if each.stopping:
                each.stopping.join()
        found = podman.run("ps", "--all", "--quiet", f"--filter=label=relais.stack={self.name}").split()
        # The first attempt only kills a container whose monitor was killed.
        if found and not podman.succeeds("rm", "--force", "--time=0", *found):
            podman.run("rm", "--force", "--ignore", "--time=0", *found)
        if os.path.exists(f"{self.work}/overlap"):
            succeeds("nft", "delete", "table", "ip", f"relais_stack_{self.service}_overlap")
        for folder in (self.folder, self.work):
            shutil.rmtree(folder, ignore_errors=True)

    # ---- Repairs of the health check ----
    def restart(self, names: Collection[str]) -> None:
        with self.holding(), self.waiting_room():
            for name in names:
                podman.succeeds("unpause", self.containers[name].title)
            self.finish_requests()
            for name in names:
                self.containers[name].is_restarted = True
            podman.run("stop", "--ignore", *(self.containers[name].title for name in names))
            # One broken page must not keep visitors from the others for a minute.
            self.await_answer(lambda status: status not in (0, 502, 503, 504))

    def reload_network(self) -> None:
        with self.holding():
            others = self.overlap.others if self.overlap else []
            if titles := [each.title for each in (*self.containers.values(), *others) if each.has_network()]:
                podman.run("network", "reload", *titles)

    # ---- The network ----
    def make_network(self) -> None:
        """Each container has a fixed address. Its name server is that of network/names.py."""
        if not podman.succeeds("network", "exists", self.network):
            podman.run("network", "create", "--disable-dns", self.network)
        (found,) = json.loads(podman.run("network", "inspect", self.network))
        subnet = ipaddress.ip_network(found["subnets"][0]["subnet"])
        self.gateway = str(subnet[1])
        for at, each in enumerate(self.containers.values()):
            each.ip = str(subnet[(110 if self.slot else 10) + at])
        self.bridge, self.subnet = found["network_interface"], str(subnet)
        self.queue_packets()
        allow_forwarding(self.bridge)
        if further.ports_of(self):
            allow_ports(self.bridge)

    def hold(self, *, is_held: bool) -> None:
        with self.pause_lock:
            self.is_held = is_held
            put_hold(self, is_held=is_held or self.repairs > 0)

    def restore_hold(self) -> None:
        with self.pause_lock:
            if self.is_held or self.repairs:
                put_hold(self, is_held=True)

    def publish(self, held: Collection[str] = ()) -> None:
        with self.pause_lock:
            further.publish(self, self.containers if self.is_held or self.repairs else held)

    @contextmanager
    def holding(self) -> Iterator[None]:
        with self.pause_lock:
            if not (self.is_held or self.repairs):
                put_hold(self, is_held=True)
            self.repairs += 1
        try:
            yield
        finally:
            with self.pause_lock:
                self.repairs -= 1
                if not (self.is_held or self.repairs):
                    put_hold(self, is_held=False)

    def waiting_room(self) -> AbstractContextManager[None]:
        """Takes the place of the rule that holds visitors, until `hold` is called again."""
        (port,) = (port["published"] for each in self.facts["containers"] for port in each["ports"])
        return room_if_slow(f"relais_stack_{self.service}", held_port(port), port)

    def is_in_docker(self) -> bool:
        """Docker has its port and its data then."""
        return self.has_mark("docker")

    def has_mark(self, kind: str) -> bool:
        return os.path.exists(f"{ADOPTIONS}/{self.service}.{kind}")

    def status_of_page(self) -> int:
        """Asks the container itself. Returns 0 without an answer, and 200 where the stack has no page."""
        # Its modules take megabytes, which a spare does not need.
        from relais.compose.network.pages import ask_page

        page = urllib.parse.urlsplit(self.facts.get("page") or "")
        published = page.port or (443 if page.scheme == "https" else 80)
        for each in self.containers.values():
            for port in each.facts["ports"]:
                if page.scheme and port["published"] == published:
                    # Before the container is there, a packet to its address would go to the node's router.
                    return ask_page(page, each.ip, port["target"]) if each.pid else 0
        return 200

    def note_failures(self) -> None:
        failures = {each.name: each.failures for each in self.containers.values() if each.failures}
        write_file(f"{self.folder}/failures.json", json.dumps(failures), is_durable=False)


def list_stacks() -> list[str]:
    names = (os.path.basename(path).removesuffix(".json") for path in sorted(glob.glob(f"{DEFINITIONS}/*.json")))
    return [name for name in names if not name.endswith(".next")]


def has_containers(stack: Stack) -> bool:
    return not is_stopped(stack.service) and ("site" not in stack.facts or os.path.exists(stack.folder))


def is_stopped(service: str) -> bool:
    """Fails where systemd gives no answer: visitors of running containers must not be held."""
    state = run("systemctl", "show", "--property=ActiveState", "--value", f"compose-{service}.service")
    return state.strip() in ("inactive", "failed")
