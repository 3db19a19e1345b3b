"""Made by relais: the parts of the program `stack` that the modules use."""

import os
import sys
import threading
from collections.abc import Collection, Mapping
from typing import Any, Protocol

RUN = "/run/relais-stacks"


class Container(Protocol):
    name: str
    title: str
    ip: str
    # 0 while its program does not run.
    pid: int
    facts: dict[str, Any]
    failures: dict[str, Any]
    started: threading.Event
    completed: threading.Event
    stack: "Version"

    def file(self, kind: str) -> str: ...
    def has_network(self) -> bool: ...
    def last_lines(self, count: int) -> str: ...
    def path_of(self, mount: Mapping[str, Any]) -> str: ...


class Overlap(Protocol):
    def restore_route(self, tables: Collection[str]) -> None: ...


class Stack(Protocol):
    service: str
    is_trial: bool
    folder: str
    bridge: str
    subnet: str
    facts: dict[str, Any]
    containers: Mapping[str, Container]
    ending: threading.Event
    overlap: Overlap | None

    def is_in_docker(self) -> bool: ...
    def restore_hold(self) -> None: ...
    def publish(self, held: Collection[str] = ()) -> None: ...
    def reload_network(self) -> None: ...
    def restart(self, names: Collection[str]) -> None: ...
    def status_of_page(self) -> int: ...


class Version(Stack, Protocol):
    """A stack of which two versions may run."""

    work: str
    # "" or "-b". Each slot has its own addresses and files. In the second one, podman chooses the published port.
    slot: str
    # Containers that are not started yet, and that none waits for: their old version still runs.
    later: set[str]
    threads: list[threading.Thread]
    gate: threading.Lock

    def write_files(self) -> None: ...
    def make_network(self) -> None: ...
    def start(self, names: Collection[str]) -> None: ...
    def launch(self, names: Collection[str]) -> None: ...
    def finish_requests(self) -> None: ...
    def stop(self) -> None: ...
    def note_failures(self) -> None: ...


def has_modules() -> bool:
    """A server that relais has left lacks the programs that most of them need. Its stacks and databases are set up."""
    return "STACKS" not in os.environ


def log(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


def read_text(path: str) -> str:
    """Returns nothing for a process that has ended meanwhile."""
    try:
        with open(path, errors="replace") as file:
            return file.read()
    except OSError:
        return ""


def write_text(path: str, text: str) -> None:
    with open(f"{path}.new", "w") as file:
        file.write(text)
    os.replace(f"{path}.new", path)
