"""Keeps a line for each minute, for a week: MINUTE REQUESTS ERRORS REFUSED ABANDONED LATE P90_MS SERVED_S.

SERVED_S is for how long this node had the service addresses, and counted. Seconds that no node has are an outage, or
were not counted. Lines of earlier versions lack it. A minute without addresses and requests has no line.
"""

from collections.abc import Callable, Iterable

from relais.contracts.visitors import Figures
from relais.system.files import write_file
from relais.system.look_back import minute_of
from relais.system.output import report
from relais.visitors.counts import Tally, figures_of
from relais.visitors.logs import Request

KEPT_LINES = 7 * 1440


class History:
    def __init__(self, path: str, on_minute: Callable[[int, Figures], None]) -> None:
        self.path, self.on_minute = path, on_minute
        self.served_s = 0.0
        self.minute = 0
        self.tally = Tally()

    def add(self, epoch_s: float, requests: Iterable[tuple[Request, int]], served_s: float) -> None:
        minute = minute_of(epoch_s)
        if minute != self.minute:
            self.save()
            self.minute = minute
        self.served_s += served_s
        for request, count in requests:
            self.tally.add(request, count)

    def save(self) -> None:
        """A full disk costs this minute, and nothing else."""
        figures, self.tally = figures_of([self.tally]), Tally()
        served_s, self.served_s = round(self.served_s), 0
        if self.minute:
            self.on_minute(self.minute, figures)
        if figures["requests"] == 0 and served_s == 0:
            return
        line = " ".join(str(figure) for figure in (self.minute, *figures.values(), served_s)).encode()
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
