"""Waits for what sends no event."""

import time
from collections.abc import Callable


def wait_until(holds: Callable[[], bool], limit_s: float, pause_s: float = 0.02) -> bool:
    """Returns False if the time has run out."""
    until = time.monotonic() + limit_s
    while not holds():
        if time.monotonic() > until:
            return False
        time.sleep(pause_s)
    return True
