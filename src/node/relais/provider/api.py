"""Requests to a provider, by curl(1). They are repeated while its interface is busy or does not answer."""

import json
import re
import time
from abc import ABC, abstractmethod
from collections.abc import Mapping
from typing import Any, NamedTuple

from relais.contracts.provider import Login
from relais.provider import files
from relais.system.process import attempt

CURL_SETTINGS = 'silent\nshow-error\ninclude\nsuppress-connect-headers\ngloboff\nstderr = "-"\n'
# A server or address that is locked does something else for a second or two.
# A limit allows some requests again after each second.
LONGEST_PAUSES_S = {409: 1, 423: 1, 429: 2}
# Pacemaker shows only the beginning of a reason.
HINTS = {401: "the login is wrong: ", 403: "the login may not do this: "}

Options = list[tuple[str, str]]


class Refused(Exception):
    """The request is wrong or not allowed. `status` is that of HTTP, and `code` the provider's word for it."""

    def __init__(self, text: str, status: int = 0, code: str = "") -> None:
        super().__init__(text)
        self.status, self.code = status, code

    def is_about_unknown_id(self) -> bool:
        return self.status == 404 or "NotFound" in self.code


class Late(Exception):
    """No answer in time."""


class Deadline:
    def __init__(self, limit_s: float) -> None:
        self.until = time.monotonic() + limit_s

    def left_s(self) -> float:
        return self.until - time.monotonic()

    def pause(self, seconds: float, why: str) -> None:
        """Waits before something is tried again, or gives up."""
        if seconds >= self.left_s():
            raise Late(why)
        time.sleep(seconds)


class Request(NamedTuple):
    method: str
    path: str
    data: Mapping[str, Any] | None


class Response(NamedTuple):
    # 0 without an answer. Then `body` is the reason.
    status: int
    head: str
    body: str


class Failure(NamedTuple):
    status: int
    code: str
    message: str


class Api(ABC):
    """A driver fills in what differs between providers."""

    title: str
    # Whether it gets forms in the place of JSON.
    has_forms = False
    longest_answer_s = 15
    # Some providers block a node that tries a wrong login again and again.
    # So it waits this long, or until relais apply writes another login.
    pause_after_wrong_login_s = 0

    def __init__(self, name: str, deadline: Deadline) -> None:
        self.name, self.deadline = name, deadline
        self.login: Login = {}

    @abstractmethod
    def base_url(self) -> str: ...

    @abstractmethod
    def authorize(self, method: str, url: str, body: str) -> Options:
        """Returns options of curl."""

    @abstractmethod
    def read_error(self, answer: Any) -> tuple[object, object]:
        """Returns its code and its message."""

    @abstractmethod
    def is_busy(self, failure: Failure, request: Request) -> bool: ...

    def decode(self, body: str) -> Any:
        return files.parse_json(body)

    def read_login(self) -> None:
        path = files.login_path(self.name)
        if (text := files.read(path)) is None:
            raise Refused(f"{path} can't be read")
        self.login = json.loads(text)
        refused_at = self.pause_after_wrong_login_s and files.changed_at(files.memory_path(f"{self.name}.refused"))
        if refused_at >= files.changed_at(path) and time.time() - refused_at <= self.pause_after_wrong_login_s:
            raise Refused("the login is wrong, so it is not tried again for some minutes")

    def get(self, path: str) -> Any:
        return self.call(Request("GET", path, None))

    def post(self, path: str, data: Mapping[str, Any] | None = None) -> Any:
        return self.call(Request("POST", path, data))

    def call(self, request: Request) -> Any:
        """Returns the answer as data. It tries again as long as it makes sense."""
        wait_s = 0.5
        while True:
            status, head, body = self.send(request)
            answer = self.decode(body) if status else None
            if 200 <= status < 300:
                return {} if answer is None else answer
            code, message = map(to_text, self.read_error(answer)) if status else ("", body)
            why = " ".join(str(each) for each in (status, code, message and f"({message})") if each)
            if 0 < status < 500 and status != 429 and not self.is_busy(Failure(status, code, message), request):
                if status == 401 and self.pause_after_wrong_login_s:
                    files.remember(f"{self.name}.refused", "")
                raise Refused(f"{HINTS.get(status, '')}{why}, {request.method} {request.path}", status, code)
            after = re.search(r"^retry-after: *([0-9]+)", head, re.IGNORECASE | re.MULTILINE)
            trouble = "is busy" if status else "does not answer"
            self.deadline.pause(max(wait_s, int(after[1]) if after else 0), f"its interface {trouble}: {why}")
            wait_s = min(LONGEST_PAUSES_S.get(status, 5), 2 * wait_s)

    def send(self, request: Request) -> Response:
        """All of it goes through curl's stdin, so that no list of processes has the token."""
        if (left_s := self.deadline.left_s()) <= 0:
            return Response(0, "", "no time is left")
        url = (self.login["url"] if "url" in self.login else self.base_url()) + request.path
        limit_s = max(1, min(self.longest_answer_s, left_s))
        body, media_type = ("", "") if request.data is None else self.encode(request.data)
        options = [
            *(("request", request.method), ("url", url), ("proto", "=http,https")),
            *(("connect-timeout", f"{min(5, limit_s):g}"), ("max-time", f"{limit_s:.1f}")),
            *self.authorize(request.method, url, body),
            *([("header", f"Content-Type: {media_type}"), ("data-raw", body)] if media_type else []),
        ]
        done = attempt("curl", "-q", "--config", "-", stdin=CURL_SETTINGS + "".join(map(print_option, options)))
        return read_response(done.text, done.code)

    def encode(self, data: Mapping[str, Any]) -> tuple[str, str]:
        if not self.has_forms:
            return files.print_json(data), "application/json"
        from urllib.parse import quote, urlencode

        return urlencode(sorted(data.items()), quote_via=quote), "application/x-www-form-urlencoded"


def print_option(option: tuple[str, str]) -> str:
    """In curl's configuration a value stands between quotes: curl(1), --config."""
    key, value = option
    escaped = value.replace("\\", "\\\\").replace('"', '\\"').replace("\r", "").replace("\n", "")
    return f'{key} = "{escaped}"\n'


def read_response(output: str, exit_code: int) -> Response:
    status, head = 0, ""
    # A proxy and `100 Continue` have headers of their own.
    while found := re.match(r"HTTP/[0-9.]+ ([0-9]+).*?\r?\n\r?\n", output, re.DOTALL):
        status, head, output = int(found[1]), found[0], output[found.end() :]
    if exit_code == 0 and status:
        return Response(status, head, output)
    why = re.search(r"^curl: \([0-9]+\) (.*)", output, re.MULTILINE)
    return Response(0, "", why[1] if why else "no answer")


def dig(answer: Any, *keys: str) -> Any:
    """Returns None if the answer lacks one of these fields, or has null there."""
    for key in keys:
        answer = answer.get(key) if isinstance(answer, dict) else None
    return answer


def to_list(value: Any) -> list[Any]:
    """For an answer that must be a list. Another one must not pass for "there are none"."""
    if not isinstance(value, list):
        raise TypeError("its answer is not a list")
    return value


def to_text(value: object) -> str:
    """An id is a number in some answers, and a text in others."""
    return "" if value is None else str(value)
