"""One curl asks for the pages again and again. Its start costs as much as thirty requests."""

import os
import re
import time
from collections.abc import Iterator
from contextlib import suppress
from typing import NamedTuple

from relais.system.process import PIPE, STDOUT, Failed, Process, start
from relais.websites.health.machine import is_busy, now
from relais.websites.health.options import SILENT, Options
from relais.websites.health.page import Page

# For sites with a password.
LOGINS = "/etc/relais/health.netrc"
# Ends an answer. No page can know it.
MARK = f"relais-{os.urandom(8).hex()}"
END_OF_ANSWER = re.compile(rf"{MARK} (\d+) ([\d.]+) (\d+) (\d+) (.*)\n".encode())


class Answer(NamedTuple):
    page: Page
    status: int
    body: bytes
    took_s: float
    # None if it is not complete.
    size: int | None


class Curl:
    def __init__(self, options: Options, pages: list[Page]) -> None:
        """Two sites may have the same page, which then stands twice in `pages`."""
        self.pages, self.limit_s = pages, options.limit_s
        # Two watches run for a moment when one replaces the other. Each must get its own mark from its curl.
        self.config_file = f"{options.state_file}.{os.getpid()}.asks"
        self.process: Process | None = None
        self.started_at = 0.0
        # How often it asks for all pages, the time from one round to the next, and how long it waits for an answer.
        self.rounds, self.round_s, self.wait_s = 0, 0.0, self.limit_s
        # What it has printed since its last whole answer, and how many answers it has brought.
        self.unread, self.answers = bytearray(), 0
        # When it last reported on a page, with or without an answer.
        self.printed_at = now()
        self.is_outdated = False

    def start(self, rounds: int, round_s: float = 0) -> None:
        """Without `round_s`, it asks for one page right after the other."""
        self.rounds, self.round_s, self.wait_s = rounds, round_s, self.choose_wait_s() if round_s else self.limit_s
        self.stop()
        with open(self.config_file, "wb") as file:
            file.write(os.fsencode(self.make_config()))
        self.unread, self.answers, self.started_at = bytearray(), 0, now()
        with suppress(Failed):
            self.process = start("curl", "--config", self.config_file, stdout=PIPE, stderr=STDOUT)

    def make_config(self) -> str:
        """It asks this very node, whatever host a URL names."""
        config = f"""silent
insecure
globoff
no-buffer
noproxy = "*"
connect-to = "::127.0.0.1:"
user-agent = "relais"
netrc-optional
netrc-file = "{LOGINS}"
max-time = {self.wait_s:g}
write-out = "%{{stderr}}{MARK} %{{http_code}} %{{time_total}} %{{exitcode}} %{{size_download}} %{{redirect_url}}\\n"
"""
        if self.round_s:
            config += f'rate = "{int(3600 * len(self.pages) / self.round_s)}/h"\n'
        one_round = ""
        for page in self.pages:
            url = page.asked_url().replace("\\", "\\\\").replace('"', '\\"')
            one_round += f'url = "{url}"\noutput = "{"-" if page.expected else "/dev/null"}"\n'
        return config + one_round * self.rounds

    def stop(self) -> None:
        if self.process:
            with self.process:
                self.process.kill()
        self.process = None
        with suppress(OSError):
            os.unlink(self.config_file)

    def fileno(self) -> int | None:
        return self.process.stdout.fileno() if self.process and self.process.stdout else None

    def read(self) -> Iterator[Answer]:
        """Waits until curl prints something, or has ended."""
        pipe = self.fileno()
        output = b"" if pipe is None else os.read(pipe, 65536)
        if not output:
            self.stop()
            return
        self.unread += output
        while end := END_OF_ANSWER.search(self.unread):
            status, took_s, curl_code, size = int(end[1]), float(end[2]), int(end[3]), int(end[4])
            location = os.fsdecode(bytes(end[5]))
            # The body stands before the mark, and the next answer after its line.
            body, self.unread = bytes(self.unread[: end.start()]), self.unread[end.end() :]
            page = self.pages[self.answers % len(self.pages)]
            self.answers, self.printed_at = self.answers + 1, now()
            is_void = page.change_url(status, curl_code, location) or has_new_login(page, status)
            self.is_outdated |= is_void
            # All pages have their turn first: a new start begins with the first one.
            if self.is_outdated and self.answers % len(self.pages) == 0:
                self.is_outdated = False
                self.start(self.rounds, self.round_s)
                return
            if not is_void:
                yield Answer(page, status, body, took_s, None if curl_code else size)

    def hangs(self) -> bool:
        """Or it does not start."""
        late_s = now() - self.printed_at - self.round_s - self.wait_s
        return late_s > 2 and (late_s > 20 or not is_busy())

    # ---- Its pace ----
    def keep_running(self) -> None:
        """At about the pace that its pages need. A slower pace begins at once, a quicker one after 30 seconds."""
        round_s = self.choose_round_s()
        is_too_slow = 2 * round_s < self.round_s and now() - self.started_at >= 30
        if not self.process or round_s > 2 * self.round_s or is_too_slow or self.choose_wait_s() != self.wait_s:
            self.start(int(300 / round_s), round_s)

    def choose_wait_s(self) -> float:
        """Only a longer wait tells a slow page from one that hangs. It lasts from a late page until the load ends."""
        was_late = self.wait_s > self.limit_s or any(page.result == SILENT for page in self.pages)
        return max(self.limit_s, 20) if was_late and is_busy() else self.limit_s

    def choose_round_s(self) -> float:
        """One second; more for pages that are many, or work to make. One that hangs occupies the server for long."""
        # The quickest counts. One late answer, as after a start, would delay the next checks for half a minute.
        work_s = sum(min(page.took_s) for page in set(self.pages))
        return max(1, len(self.pages) / 5, 50 * min(work_s, 0.1))


def has_new_login(page: Page, status: int) -> bool:
    """An apply writes the login first, and then the server's file for it. curl has read the former one."""
    with suppress(OSError):
        return status == 401 and page.status not in (None, 401) and time.time() - os.stat(LOGINS).st_ctime < 30
    return False
