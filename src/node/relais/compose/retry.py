"""Waits for a server or a page that still starts."""

import time
from collections.abc import Callable


def keep_trying(limit_s: float, attempt: Callable[[], object]) -> None:
    """Raises the last failure."""
    until = time.monotonic() + limit_s
    while True:
        try:
            attempt()
        except OSError:
            if time.monotonic() > until:
                raise
            time.sleep(0.2)
        else:
            return
