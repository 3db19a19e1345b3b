"""Asks the programs behind the web server how they are. Each question runs in a thread: the answer may never come."""

import contextlib
import glob
import json
import re
import socket
import struct
import threading
import time
from collections.abc import Callable
from typing import Generic, TypeVar

from relais.contracts.visitors import Workers

Answer = TypeVar("Answer")


class Question(Generic[Answer]):
    """Is asked again and again, but once at a time."""

    def __init__(self, ask: Callable[[], Answer]) -> None:
        self.ask = ask
        self.thread: threading.Thread | None = None
        self.asked_at = float("-inf")
        self.answer: Answer | None = None
        self.took_s = 0.0
        # When the last question that got an answer was asked.
        self.passed_at = float("-inf")

    def is_open(self) -> bool:
        return self.thread is not None and self.thread.is_alive()

    def repeat(self, now: float, every_s: float) -> None:
        if self.is_open() or now - self.asked_at < every_s:
            return
        if now - self.asked_at - self.took_s > 3 * every_s:
            self.answer, self.took_s = None, 0.0
        self.asked_at = now
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def run(self) -> None:
        began, answer = time.monotonic(), None
        with contextlib.suppress(OSError, ValueError, KeyError):
            answer = self.ask()
            self.passed_at = self.asked_at
        self.answer, self.took_s = answer, time.monotonic() - began

    def waited_s(self, now: float) -> float:
        """Returns how long the last answer took, or the open one, if that is longer."""
        return max(self.took_s, now - self.asked_at if self.is_open() else 0)


def ask_page(url: str, site: str) -> int:
    """Waits in the program's queue as a visitor does."""
    # They take 3 MiB, and only a long queue leads here.
    import http.client
    import ssl
    from urllib.parse import urlsplit

    parts = urlsplit(url)
    connection = http.client.HTTPConnection(parts.netloc, timeout=10)
    if parts.scheme == "https":
        # The program is on this machine.
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        connection = http.client.HTTPSConnection(parts.netloc, timeout=10, context=context)
    with contextlib.closing(connection):
        target = f"{parts.path}?{parts.query}" if parts.query else parts.path
        try:
            connection.request("GET", target, headers={"Host": site, "User-Agent": "relais"})
            return connection.getresponse().status
        except http.client.HTTPException as error:
            raise OSError(repr(error)) from error


def ask_workers() -> Workers:
    """php-fpm answers at pm.status_listen even if all workers are in use."""
    pool = "".join(text_of(path) for path in sorted(glob.glob("/etc/php/*/fpm/pool.d/*.conf")))

    def setting(name: str, usual: str) -> str:
        return str([usual, *re.findall(rf"""(?m)^\s*pm\.{name}\s*=\s*["']?(/[^\s"';$]+)["']?\s*$""", pool)][-1])

    return ask_status(setting("status_listen", "/run/php/relais-status.sock"), setting("status_path", "/relais-status"))


def ask_site_workers(pool: str) -> Workers:
    return ask_status(f"/run/site-php/{pool}.d/status.sock", "/relais-status")


def ask_status(listener: str, path: str) -> Workers:
    names = {"SCRIPT_NAME": path, "SCRIPT_FILENAME": path, "REQUEST_METHOD": "GET", "QUERY_STRING": "json&full"}
    return read_workers(ask_fastcgi(listener, names))


def read_workers(answer: bytes) -> Workers:
    """php-fpm does not escape all that visitors send, so the text is not read as JSON. Nothing of a query is kept."""
    scripts: dict[str, list[float]] = {}
    workers = answer.decode("utf-8", "replace").split('{"pid":')[1:]
    for worker in workers:
        running = re.match(r'\d+,"state":"Running",[^{]*?"request duration":(\d+),', worker)
        named = re.findall(r'"script":("(?:[^"\\]|\\.)*"),"last request cpu"', worker)
        if running and named:
            # The duration is nonsense in the moment in which a request begins.
            seconds = int(running[1]) / 1e6
            scripts.setdefault(json.loads(named[-1], strict=False), []).append(seconds if seconds < 1e7 else 0)
    if not workers:
        raise ValueError("no workers")
    script = max(sorted(scripts), key=lambda each: sum(scripts[each]), default="")
    times = scripts.get(script, [])
    return {"all": len(workers), "script": script[:300], "inScript": len(times), "longestS": int(max(times, default=0))}


def ask_fastcgi(path: str, names: dict[str, str]) -> bytes:
    """The FastCGI specification: 1 begins a request, 4 has its names, 5 its body, 6 the answer, and 3 ends it."""

    def record(kind: int, content: bytes) -> bytes:
        return struct.pack("!BBHHxx", 1, kind, 1, len(content)) + content

    pairs = b"".join(
        struct.pack("!II", len(name) | 1 << 31, len(value) | 1 << 31) + f"{name}{value}".encode("ascii")
        for name, value in names.items()
    )
    with socket.socket(socket.AF_UNIX) as server:
        server.settimeout(2)
        server.connect(path)
        server.sendall(record(1, struct.pack("!HB5x", 1, 0)) + record(4, pairs) + record(4, b"") + record(5, b""))
        answer = b""
        with server.makefile("rb") as stream:
            while len(head := stream.read(8)) == 8 and head[1] != 3 and len(answer) < 1 << 20:
                length, padding = struct.unpack_from("!HB", head, 4)
                content = stream.read(length + padding)[:length]
                answer += content if head[1] == 6 else b""
        return answer


def text_of(path: str) -> str:
    with open(path, errors="replace") as file:
        return file.read() + "\n"
