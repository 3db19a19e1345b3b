"""Lines for the admin and the journal. The work continues if nobody listens any more, as after ssh has dropped."""

import sys
from contextlib import suppress


def report(text: str) -> None:
    """Progress and results, for relais on the controller."""
    with suppress(OSError):
        print(text, flush=True)


def log(text: str) -> None:
    with suppress(OSError):
        print(text, file=sys.stderr, flush=True)
