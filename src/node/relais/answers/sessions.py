"""Asks sessions/service.py which nodes have PHP's sessions. A page without a session costs no question."""

import glob
import os
import select
import socket
import time
from collections.abc import Generator, Set
from contextlib import suppress

from relais.system import inotify
from relais.system.package import read_stamp
from relais.system.paths import SESSIONS

PAUSE_S = 0.1


class Sessions:
    title = "PHP's sessions"

    def __init__(self, own: str, folder: str, copier: str = f"{SESSIONS}/state.socket") -> None:
        self.own, self.folder, self.copier = own, folder, copier
        self.connection: socket.socket | None = None
        self.events, self.ready = inotify.open_inotify(), select.poll()
        self.ready.register(self.events, select.POLLIN)
        self.watched_for: object = ()
        # The nodes that had all sessions at the last question.
        self.confirmed: set[str] = set()

    def follow(self, awaited: Set[str]) -> Generator[Set[str], None, None]:
        ready = [file for file, _ in self.ready.poll(0)]
        if self.connection is not None and self.connection.fileno() in ready:
            self.close()
            self.watch()
        if self.events not in ready and self.confirmed >= awaited:
            yield self.confirmed
        # The kernel notes each change before PHP goes on. What is left causes one more question.
        with suppress(BlockingIOError):
            os.read(self.events, 1 << 16)
        self.confirmed = {self.own}
        try:
            while True:
                with suppress(OSError):
                    yield from self.ask(self.connection or self.connect(), awaited)
                self.close()
                yield self.confirmed
                time.sleep(PAUSE_S)
        finally:
            # A late reply must not count for the next question.
            if not self.confirmed >= awaited:
                self.close()

    def forget(self) -> None:
        self.confirmed = set()

    def ask(self, connection: socket.socket, awaited: Set[str]) -> Generator[Set[str], None, None]:
        connection.sendall(f"{' '.join(awaited)}\n".encode())
        replies = b""
        while True:
            with suppress(TimeoutError):
                if not (received := connection.recv(4096)):
                    return
                replies += received
                self.confirmed.update(replies.decode().split("\n")[:-1])
            yield self.confirmed

    def connect(self) -> socket.socket:
        self.connection = socket.socket(socket.AF_UNIX)
        self.ready.register(self.connection, select.POLLIN)
        self.connection.settimeout(PAUSE_S)
        self.connection.connect(self.copier)
        self.watch()
        return self.connection

    def watch(self) -> None:
        """The copier starts again for a new subfolder. To list them takes long among many sessions."""
        if self.watched_for == (stamp := read_stamp(self.copier)):
            return
        self.watched_for = stamp
        for place in (self.folder, *glob.glob(f"{self.folder}/site-*/")):
            with suppress(FileNotFoundError):
                inotify.add_watch(self.events, place, inotify.CLOSE_WRITE | inotify.DELETE)

    def close(self) -> None:
        if self.connection is not None:
            self.ready.unregister(self.connection)
            self.connection.close()
        self.connection = None
