"""What is known about one page."""

import re

from relais.websites.health.machine import now
from relais.websites.health.options import ERRORS, HEALTHY, SILENT, UNAVAILABLE, Expectation

# curl(1)
NO_CONNECTION, NO_TLS = 7, 35


class Page:
    def __init__(self, url: str, expected: list[Expectation]) -> None:
        self.url, self.expected = url, expected
        parts = re.match(r"(https?)://(\[[^]]*\]|[^/:]*)(?::([0-9]+))?", url)
        self.site = parts[2] if parts else ""
        self.port = int(parts[3] or (443 if parts[1] == "https" else 80)) if parts else None
        # The result of its last answer, and the HTTP status: 0 without an answer. None before the first request.
        self.result: str | None = None
        self.status: int | None = None
        # Its last bad result, and the time of that.
        self.bad_result, self.bad_at = "", 0.0
        # The bytes of its last answer, noted again when they have changed by a quarter.
        self.size: int | None = None
        # The times of its last three answers.
        self.took_s = (0.0, 0.0, 0.0)
        # When it last answered in time.
        self.answered_at: float | None = None
        # The https URL that it leads visitors to, and whether nobody answers that on this node.
        self.https_url: str | None = None
        self.is_plain = False
        # Whether it gives 403 or 404 here, while another node has it; and when that is compared next.
        self.is_lacking = False
        self.compare_at: float | None = None

    def asked_url(self) -> str:
        return self.https_url or self.url

    def is_bad(self) -> bool:
        return self.result not in (None, HEALTHY)

    def was_just_bad(self) -> bool:
        """Bad answers count for three seconds, so that visitors are not led to and fro."""
        return bool(self.bad_result) and now() - self.bad_at < 3

    def judge(self, status: int, body: bytes) -> str:
        if status == 0:
            return SILENT
        if status in (502, 503, 504):
            return UNAVAILABLE
        if status >= 500 or any(wanted not in (None, status) or words not in body for wanted, words in self.expected):
            return ERRORS
        return HEALTHY

    def note(self, result: str, status: int, took_s: float, size: int | None) -> None:
        """`size` is None for an answer that is not complete."""
        self.result, self.status, self.took_s = result, status, (took_s, *self.took_s[:2])
        if size is not None and (not self.size or abs(size - self.size) > self.size / 4):
            self.size = size
        if result != HEALTHY:
            self.bad_result, self.bad_at = result, now()
        if status != 0:
            self.answered_at = now()

    def change_url(self, status: int, curl_code: int, location: str) -> bool:
        """Returns whether the page must be asked at another URL from now on.

        A site that leads all visitors to https shows nothing but that by http, whatever is wrong with its pages.
        If nobody answers https here, a machine in front of this one does.
        """
        if self.https_url:
            if self.answered_at is not None or curl_code not in (NO_CONNECTION, NO_TLS):
                return False
            self.https_url, self.is_plain = None, True
            return True
        if status // 100 != 3 or self.is_plain or self.expected:
            return False
        target = re.fullmatch(r"https://([^/:?#\s]+)\S*", location, re.I | re.A)
        if not target or not re.match(rf"http://{re.escape(target[1])}(?:[:/]|$)", self.url, re.I | re.A):
            return False
        self.https_url, self.answered_at = location, None
        return True
