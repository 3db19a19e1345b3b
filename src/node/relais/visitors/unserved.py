"""Keeps a line for each second in which visitors got no page: SECOND ERRORS REFUSED. Planned work adds them up."""

import contextlib
import os
from collections import Counter
from collections.abc import Iterable

from relais.visitors.logs import Request

# Some four hours of failures without a pause. The file before it is kept, too.
MOST_BYTES = 256 << 10


class Unserved:
    def __init__(self, path: str) -> None:
        self.path = path
        self.second = 0
        self.outcomes: Counter[str] = Counter()

    def add(self, epoch_s: float, requests: Iterable[tuple[Request, int]]) -> None:
        if int(epoch_s) != self.second:
            self.save()
            self.second = int(epoch_s)
        for request, count in requests:
            self.outcomes[request.outcome] += count

    def save(self) -> None:
        """The history reports a full disk, once a minute."""
        errors, refused = self.outcomes["errors"], self.outcomes["refused"]
        self.outcomes.clear()
        if errors or refused:
            with contextlib.suppress(OSError), open(self.path, "a") as file:
                file.write(f"{self.second} {errors} {refused}\n")
                if file.tell() > MOST_BYTES:
                    os.replace(self.path, f"{self.path}.1")
