"""Keeps a line for each minute with requests, for a day: MINUTE REQUESTS ERRORS REFUSED ABANDONED LATE P90_MS."""

from collections.abc import Iterable

from relais.system.files import write_file
from relais.system.output import report
from relais.visitors.counts import Tally, figures_of
from relais.visitors.logs import Request

KEPT_LINES = 1440


class History:
    def __init__(self, path: str) -> None:
        self.path = path
        self.minute = 0
        self.tally = Tally()

    def add(self, epoch_s: float, requests: Iterable[tuple[Request, int]]) -> None:
        minute = int(epoch_s) // 60 * 60
        if minute != self.minute:
            self.save()
            self.minute = minute
        for request, count in requests:
            self.tally.add(request, count)

    def save(self) -> None:
        """A full disk costs this minute, and nothing else."""
        figures, self.tally = figures_of([self.tally]), Tally()
        if figures["requests"] == 0:
            return
        line = " ".join(str(figure) for figure in (self.minute, *figures.values())).encode()
        try:
            with open(self.path, "a+b") as file:
                file.seek(0)
                *lines, torn = file.read().split(b"\n")
                if not torn and len(lines) < KEPT_LINES + 60:
                    file.write(line + b"\n")
                    return
            write_file(self.path, b"".join(each + b"\n" for each in [*lines, line][-KEPT_LINES:]), is_durable=False)
        except OSError as error:
            report(f"The figures of the last minute were not saved: {error}")
