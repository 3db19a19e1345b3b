"""A stack behind a site has containers only while the address of that site is on this node."""

import os
import threading
import time
from collections.abc import Callable
from contextlib import suppress

from relais.system.addresses import is_local
from relais.system.changes import Changes
from relais.system.files import touch

# part.py makes a mark before the address leaves. If that move is never finished, the mark ends by itself.
LEAVING_S = 900
# No event reports that a mark has become too old.
LOOK_S = 10


def leaving_mark(folder: str, ip: str) -> str:
    return f"{folder}/.leaving-{ip}"


def running_mark(folder: str, ip: str, name: str) -> str:
    """Exists from before the first container starts until the last one has ended."""
    return f"{folder}/.at/{ip}/{name}"


class Follower:
    def __init__(self, folder: str, name: str, ip: str, ending: threading.Event) -> None:
        self.ip, self.ending = ip, ending
        self.leaving_mark, self.own_mark = leaving_mark(folder, ip), running_mark(folder, ip, name)
        self.elsewhere_mark = f"{folder}/.elsewhere-{name}"
        self.has_left = False
        os.makedirs(os.path.dirname(self.own_mark), mode=0o700, exist_ok=True)
        self.changes = Changes(folder)
        threading.Thread(target=self.wake_at_end, daemon=True).start()

    def await_address(self, meanwhile: Callable[[], None] = lambda: None) -> bool:
        """Returns False if the stack ends before. Otherwise it is ended as soon as the address leaves."""
        while not self.ending.is_set():
            if self.is_staying():
                # In this order, part.py sees this mark, or this program sees the other one.
                touch(self.own_mark)
                if self.is_staying():
                    threading.Thread(target=self.watch, daemon=True).start()
                    return True
                os.unlink(self.own_mark)
            meanwhile()
            self.changes.wait(LOOK_S)
        return False

    def watch(self) -> None:
        while not self.ending.is_set():
            if not self.is_staying():
                self.has_left = True
                self.ending.set()
            self.changes.wait(LOOK_S)

    def wake_at_end(self) -> None:
        self.ending.wait()
        self.changes.wake()

    def is_staying(self) -> bool:
        with suppress(FileNotFoundError):
            if abs(time.time() - os.path.getmtime(self.leaving_mark)) < LEAVING_S:
                return False
        return is_local(self.ip) and not os.path.exists(self.elsewhere_mark)
