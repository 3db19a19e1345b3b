"""Nodes for tests of relais.valkey: real servers on loopback, and stand-ins for the address, nftables and systemd.

A test moves the watches on itself, with `settle` or `look`, so it decides who is quicker.
"""

import glob
import json
import os
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from relais.valkey import roles
from relais.valkey.commands import read_state
from relais.valkey.machine import Machine, installed_name
from relais.valkey.repair import repair
from relais.valkey.watch import Watcher

TOP = os.environ["TEST_FOLDER"]
reserved: list[socket.socket] = []
nodes: list["Node"] = []


def reserve_port() -> int:
    """A server can listen there. While none does, nobody else gets the port."""
    holder = socket.socket()
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", 0))
    reserved.append(holder)
    return int(holder.getsockname()[1])


class Node(Machine):
    def __init__(self, name: str, ports: dict[str, int], settings: str) -> None:
        top = f"{TOP}/{name}"
        super().__init__(name, "", ports, f"{top}/server.conf", ("127.0.0.1", ports[name]))
        self.nobody, self.folder, self.data = ("127.0.0.1", reserve_port()), f"{top}/run", f"{top}/data"
        self.set_aside_program = os.environ["SET_ASIDE"]
        self.is_serving, self.is_cut_off = False, False
        self.programs_at: int | None = None
        self.server: subprocess.Popen[bytes] | None = None
        self.watcher = Watcher(self)
        os.makedirs(self.data)
        self.configure(settings)

    # ---- Stand-ins ----

    def has_address(self) -> bool:
        return self.is_serving

    def send_programs_to(self, port: int | None) -> None:
        self.programs_at = port

    def restart_with_settings(self) -> None:
        pass

    def note(self, text: str) -> None:
        with open(f"{TOP}/notes", "a") as notes:
            print(text, file=notes)

    # ---- What happens to a node ----

    def configure(self, settings: str) -> None:
        with open(self.server_file, "w") as file:
            file.write(f"dir {self.data}\nlogfile {self.data}/../log\nappendfsync always\n{settings}\n")

    def start_server(self) -> bool:
        options = f"""--bind 127.0.0.1 --port {self.own[1]} --appendonly yes --replicaof 127.0.0.1 {self.nobody[1]}
            --replica-announce-ip 127.0.0.1 --replica-announce-port {self.own[1]} {os.environ["COPY_OPTIONS"]}"""
        command = [f"{installed_name()}-server", self.server_file, *options.split()]
        server = self.server = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *command])
        until(lambda: server.poll() is not None or self.state()["role"] != "stopped")
        return server.poll() is None

    def start(self) -> None:
        """As the unit does it."""
        for _ in range(3):
            repair(self, installed_name())
            if self.start_server():
                self.forget("starting")
                return
        raise AssertionError(f"the server of {self.name} does not start")

    def signal(self, number: int) -> None:
        assert self.server
        self.server.send_signal(number)

    def kill_server(self) -> None:
        if self.server:
            self.server.kill()
            self.server.wait()

    def power_off(self) -> None:
        self.kill_server()
        self.server, self.is_serving, self.programs_at, self.watcher = None, False, None, Watcher(self)
        shutil.rmtree(self.folder, ignore_errors=True)

    def snapshot(self) -> None:
        until(self.has_saved)
        shutil.copytree(self.data, f"{self.data}.snapshot")

    def has_saved(self) -> bool:
        with self.connect(self.name) as own:
            info = own.info()
        is_tidy = len(glob.glob(f"{self.data}/appendonlydir/*")) == 3
        return is_tidy and info["aof_rewrite_in_progress"] == info["aof_rewrite_scheduled"] == "0"

    def revert(self) -> None:
        shutil.rmtree(self.data)
        shutil.copytree(f"{self.data}.snapshot", self.data)

    def lose_data(self) -> None:
        shutil.rmtree(self.data)
        os.mkdir(self.data)

    def get_address(self) -> None:
        with suppress(ConnectionRefusedError):
            roles.arrive(self)
        self.is_serving = True

    def look(self) -> None:
        self.watcher.look(is_cut_off=self.is_cut_off)

    # ---- What programs and admins do ----

    def ask(self, *words: str | int) -> Any:
        with self.connect(self.name, 10) as own:
            return own.ask(*words)

    def write(self, prefix: str, count: int) -> None:
        """Returns when the history has them, and all copies that are connected."""
        with self.connect(self.name, 10) as own:
            for number in range(count):
                own.ask("SET", f"{prefix}-{number}", number)
        self.look()
        for copy in nodes:
            if copy is not self and copy.server and copy.state().get("copied"):
                until(lambda copy=copy: copy.history() == self.history())

    def history(self) -> str:
        with self.connect(self.name) as own:
            own.ask("SELECT", 15)
            return str(own.ask("GET", "relais"))

    def accepts_writes(self) -> bool:
        return self.state()["role"] == "writes"

    def state(self) -> dict[str, object]:
        return read_state(self)

    def file(self, end: str) -> str:
        [file] = glob.glob(f"{self.data}/appendonlydir/*{end}")
        return file

    def keys(self) -> dict[str, int]:
        return count_prefixes(self.ask("KEYS", "*"))

    def kept(self) -> dict[str, object]:
        """What the remedy of relais status prints for each: a dump's keys, or else the text."""
        found: dict[str, object] = {}
        for path in sorted(glob.glob(f"{self.data}/*.kept-*")):
            code = "import sys; from relais.valkey.kept import open_kept; open_kept(sys.argv[1], ['keys', '*'])"
            text = subprocess.run(["python3", "-B", "-c", code, path], capture_output=True, text=True, check=True)
            name = os.path.basename(path).partition(".kept-")[0]
            name += " again" if name in found else ""
            found[name] = count_prefixes(text.stdout.split()) if name.endswith(".rdb") else text.stdout
        return found


def count_prefixes(keys: list[str]) -> dict[str, int]:
    prefixes = [key.partition("-")[0] for key in keys]
    return {prefix: prefixes.count(prefix) for prefix in prefixes}


def until(condition: Callable[[], object]) -> None:
    end = time.monotonic() + 60
    while not condition():
        if time.monotonic() > end:
            raise AssertionError(f"waited in vain: {[node.state() for node in nodes]}")
        time.sleep(0.05)


def look_until(condition: Callable[[], object], *watching: Node) -> None:
    def has_come() -> object:
        for node in watching or nodes:
            if node.server:
                node.look()
        return condition()

    until(has_come)


def settle() -> None:
    """Until the node with the address accepts writes, and all others that run copy it."""

    def is_right(node: Node) -> bool:
        has_role = node.accepts_writes() if node.is_serving else node.state().get("copied") and node.has_saved()
        return bool(has_role and node.watcher.is_ready)

    look_until(lambda: all(is_right(node) for node in nodes if node.server))


def let_pass(seconds: int, writer: Node) -> None:
    """The history's time passes, without a wait."""
    writer.watcher.recorded_at -= seconds
    writer.write("", 0)


def cluster(names: str = "ab", settings: str = "") -> list[Node]:
    """The first node has the address, and all have ten keys `old`."""
    roles.PATIENCE_S = 0
    ports = {name: reserve_port() for name in names}
    nodes.extend(Node(name, ports, settings) for name in names)
    for node in nodes:
        node.start()
    nodes[0].get_address()
    settle()
    nodes[0].write("old", 10)
    return nodes


def move(old: Node, new: Node) -> None:
    roles.leave(old)
    new.get_address()
    old.is_serving = False
    roles.left(old)


def append(file: str, content: bytes) -> None:
    with open(file, "ab") as end:
        end.write(content)


def report(**more: object) -> None:
    running = [node for node in nodes if node.server and node.server.poll() is None]
    seen = {node.name: {"keys": node.keys(), "kept": node.kept()} for node in running}
    print(json.dumps({**seen, **more}))
    for node in running:
        node.signal(signal.SIGKILL)
