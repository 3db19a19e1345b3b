"""Made by relais: the parts of the program `stack` that rules.py and watch.py use."""

import os
import sys
import threading
from collections.abc import Collection, Mapping
from typing import Any, Protocol


class Container(Protocol):
    name: str
    title: str
    ip: str
    # 0 while its program does not run.
    pid: int
    facts: dict[str, Any]
    failures: dict[str, Any]

    def has_network(self) -> bool: ...


class Stack(Protocol):
    service: str
    folder: str
    bridge: str
    subnet: str
    facts: dict[str, Any]
    containers: Mapping[str, Container]
    ending: threading.Event

    def restore_hold(self) -> None: ...
    def reload_network(self) -> None: ...
    def restart(self, names: Collection[str]) -> None: ...
    def status_of_page(self) -> int: ...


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
