"""Collects the answers of the server and of its pages, and makes one result of them."""

import select
import time

from relais.websites.health.curl import Curl
from relais.websites.health.machine import (
    age_s,
    find_files,
    first_line,
    is_busy,
    is_volume_slow,
    now,
    read_recent_words,
)
from relais.websites.health.options import CUT, ERRORS, HEALTHY, SILENT, UNAVAILABLE, UNKNOWN, Options, worst
from relais.websites.health.other_nodes import compare_missing
from relais.websites.health.page import Page
from relais.websites.health.server import Server, judge_ports

APACHE_PID_FILE = "/run/apache2/apache2.pid"
START_S = 90


def look(options: Options) -> str:
    """Asks once."""
    if not options.urls:
        return judge_ports(options)
    check = Check(options)
    check.curl.start(1)
    while check.curl.process and not check.has_silent_page():
        check.read_answers(now())
    check.curl.stop()
    if any(page.result is None for page in check.pages):
        return SILENT
    for page in check.pages:
        compare_missing(options, page, 0)
    return worst([ERRORS if page.is_lacking else page.result or SILENT for page in check.pages])


class Check:
    def __init__(self, options: Options) -> None:
        by_url = {url: Page(url, options.expected.get(url, [])) for url in options.urls}
        self.options, self.pages = options, list(by_url.values())
        self.curl = Curl(options, [by_url[url] for url in options.urls])
        self.server = Server(options.unit, {page.port for page in self.pages if page.port is not None})
        self.began_at = now()
        # Whether a page that was healthy has just given a bad answer.
        self.is_worse = False
        # The last sign of life before the silence that was noticed last.
        self.silent_after: float | None = None

    # ---- Answers ----
    def listen_for_a_second(self) -> None:
        """Probes the server, and collects what it and curl answer. Bad news ends that second."""
        server, began = self.server, now()
        if self.pages:
            self.curl.keep_running()
        server.probe()
        look_at: float | None = began + 0.25
        self.is_worse = False
        while not self.is_worse and (wait_s := began + 1 - now()) > 0:
            if look_at and now() >= look_at:
                look_at = None
                if server.is_late() and server.is_stopped():
                    server.stopped_after = server.alive_at
                if server.is_late() and server.accepts_others():
                    server.note_alive(now())
            # A silence is noticed when it is long enough, and not up to a second later.
            if server.has_ever_answered and server.alive_at != self.silent_after:
                wait_s = min(wait_s, server.patience_s())
                if wait_s <= 0:
                    self.silent_after = server.alive_at
                    break
            if look_at and server.probes:
                wait_s = min(wait_s, max(0.01, look_at - now()))
            self.receive(wait_s, began, self.curl.fileno())
        self.receive(0, began, self.curl.fileno())
        if now() - began > 2:
            self.excuse_pause()

    def excuse_pause(self) -> None:
        """If this program itself was held up, it has heard nothing. That says nothing about the server."""
        self.curl.printed_at = now()
        self.server.note_alive(now())

    def receive(self, wait_s: float, since: float, curl: int | None) -> None:
        """Waits for a probe, or for this pipe. Without a wait, an answer may have been there ever since `since`."""
        sources = select.poll()
        for number in (*self.server.probes, *(() if curl is None else (curl,))):
            sources.register(number, select.POLLIN)
        for number, _ in sources.poll(1000 * wait_s):
            if number != curl:
                self.server.read_probe(number)
                continue
            # curl prints the end of an answer letter by letter.
            if wait_s > 0 and not self.options.expected:
                time.sleep(0.005)
            self.read_answers(now() if wait_s > 0 else since)

    def read_answers(self, alive_at: float) -> None:
        """If there is an answer, the server was alive at that time."""
        for page, status, body, took_s, size in self.curl.read():
            result = page.judge(status, body)
            # A server may give up a request that has waited for a program, as Apache does with acquire=.
            if result == UNAVAILABLE and took_s > 0.9 and self.is_crowded(page):
                result = SILENT
            self.is_worse |= page.result == HEALTHY and result != HEALTHY
            page.note(result, status, took_s, size)
            if status != 0:
                self.server.note_alive(alive_at)

    def review_pages(self) -> None:
        # A curl that hangs has brought no answer. The next second begins with a new one.
        if self.pages and self.curl.hangs():
            self.curl.stop()
            self.curl.printed_at = now()
            for page in self.pages:
                page.result, page.status = SILENT, 0
        # A new version reaches the nodes one after the other, so a page is first compared after 3 s.
        # And only one at a time, because this program hears nothing of its own server meanwhile.
        if any(compare_missing(self.options, page, 3) for page in self.pages):
            self.excuse_pause()

    def has_silent_page(self) -> bool:
        return any(page.result == SILENT for page in self.pages)

    # ---- One result ----
    def judge(self) -> str:
        if self.is_cut():
            return CUT
        if not self.pages:
            return judge_ports(self.options)
        return SILENT if self.is_silent() else worst([self.judge_page(page) for page in self.pages])

    def judge_page(self, page: Page) -> str:
        if page.is_lacking:
            return ERRORS
        if page.result is None:
            return UNKNOWN
        result = page.bad_result if page.result == HEALTHY and page.was_just_bad() else page.result
        if result != SILENT:
            return result
        is_excused = (
            # A page without an answer says something only if the server itself has just given one.
            self.server.is_late()
            or self.is_crowded(page)
            or self.is_starting(page)
            # A server that has ended is not late.
            or (not self.server.refused and is_busy() and now() - (page.answered_at or self.began_at) < 30)
        )
        return UNAVAILABLE if not is_excused else HEALTHY if page.answered_at else UNKNOWN

    def is_silent(self) -> bool:
        server = self.server
        # If a server never answers a probe, only its pages show whether it is alive.
        if not server.has_ever_answered:
            return now() - server.alive_at > 2 * self.curl.round_s + self.curl.wait_s
        if server.patience_s() > 0:
            return False
        if server.accepts_others():
            server.note_alive(now())
            return False
        if (now() - server.alive_at < 30 and self.is_held_up()) or self.was_reloaded():
            return False
        # It may have had its turn just before that look.
        self.receive(0, server.alive_at, None)
        return server.patience_s() <= 0

    def is_held_up(self) -> bool:
        waits_for_volume = is_volume_slow() and not self.server.refused and not self.server.is_stopped()
        return waits_for_volume or self.is_overrun() or self.server.is_starved()

    def is_listening_apache(self) -> bool:
        return self.options.is_apache and not self.server.refused

    def is_overrun(self) -> bool:
        """Whether all workers of Apache may wait for programs that lack a processor. It accepts nothing meanwhile."""
        has_load = is_busy() or bool(read_recent_words(self.options.crowded_file))
        return self.is_listening_apache() and has_load and not self.server.is_stopped()

    def was_reloaded(self) -> bool:
        """After a reload, Apache may start its new processes only after a second. It writes this file at each one."""
        return self.is_listening_apache() and abs(age_s(APACHE_PID_FILE)) < 3 and not self.server.is_stopped()

    def is_starting(self, page: Page) -> bool:
        """A reload ends the applications that Apache runs itself, as with Passenger. logrotate does that each night."""
        if page.answered_at is None or not self.is_listening_apache():
            return False
        since_reload_s = age_s(APACHE_PID_FILE)
        # Its last answer may be from an old process, and it must have worked until then.
        return 0 <= since_reload_s < START_S and -10 < now() - page.answered_at - since_reload_s < 30

    def is_crowded(self, page: Page) -> bool:
        """Whether it waits in a queue behind visitors, who would go with the address. They use up all of Apache."""
        return not self.server.refused and any(
            self.options.is_apache or each in (page.site, f":{page.port}")
            for each in read_recent_words(self.options.crowded_file)
        )

    def is_cut(self) -> bool:
        """The address agent notes the interface that its visitors come by. One that is down has no carrier to read."""
        interfaces = map(first_line, find_files(self.options.run, "relais-interface-"))
        return any(first_line(f"/sys/class/net/{each}/carrier") in ("", "0") for each in interfaces if each)
