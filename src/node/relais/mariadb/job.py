"""A command that runs beside the watcher, once at a time."""

from relais.system.process import Failed, Process, start


class Job:
    def __init__(self) -> None:
        # Until its end was collected.
        self.is_started = False
        self.process: Process | None = None

    def start(self, *words: str) -> None:
        if self.is_started:
            return
        self.is_started = True
        try:
            self.process = start(*words)
        except Failed:
            self.process = None

    def collect(self) -> int | None:
        """Returns its exit code once, when it has ended."""
        if not self.is_started:
            return None
        code = self.process.poll() if self.process else 127
        self.is_started = code is None
        return code
