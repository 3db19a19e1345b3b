"""Reads the log that nginx or Apache writes for this program. Its formats are in src/subjects/visitors/servers.ts."""

import os
import re
from collections import Counter
from functools import lru_cache
from typing import Literal, NamedTuple

Outcome = Literal["served", "errors", "refused", "abandoned", "late"]
Kind = Literal["files", "pages", "forms"]

# A visitor who leaves earlier has only clicked on something else.
ABANDONED_MS = 3000
LATE_MS = 10_000
# Apache's time includes the transfer, so a large request or answer is never late.
LARGE_BYTES = 300_000
# Older lines are skipped: some 200,000 requests.
MOST_BYTES = 8 << 20
READING_METHODS = (b"GET", b"HEAD", b"OPTIONS", b"PROPFIND", b"REPORT")
# nginx has closed a new connection unread, or could not accept it. Only its error log has these visitors.
TURNED_AWAY = re.compile(
    rb"\S+ \S+ \[\w+\] \d+#\d+: (\d+ worker_connections are not enough$|accept4?\(\) failed \(2[34]: )"
)


class Request(NamedTuple):
    site: str
    # Files are all that the web server answers itself. Pages and forms go to a program; forms change something.
    kind: Kind
    is_php: bool
    outcome: Outcome
    status: int
    ms: int
    # Only its beginning, and only of a request that failed or went to a program.
    path: str
    has_own_pool: bool = False


@lru_cache(maxsize=4096)
def read_line(line: bytes) -> Request | None:
    """Returns None for a line that is cut off or of another format."""
    try:
        server, site, status_text, method, program, took, sizes, refusal, path = line.split(b"\t")
        status = int(status_text)
        if server == b"n":
            is_program = program not in (b"", b"-")
            # The time until the program's answer began, if it did. There are several after an internal redirect.
            waited = took.rpartition(b" ")[2]
            ms = round(1000 * float(sizes if waited in (b"", b"-") else waited))
        else:
            is_program = program.startswith(b"proxy") or b"php" in program or b"cgi" in program
            is_large = any(size.isdigit() and int(size) > LARGE_BYTES for size in sizes.split())
            ms = 0 if is_large or status == 101 else int(took)
    except (ValueError, OverflowError):
        return None
    outcome = outcome_of(status, ms if is_program else None, refusal)
    kind: Kind = "pages" if method in READING_METHODS else "forms"
    return Request(
        site=site.decode("ascii", "replace")[:200],
        kind=kind if is_program or outcome == "refused" else "files",
        is_php=b"php" in program,
        outcome=outcome,
        status=status,
        ms=ms,
        path=read_path(path) if is_program or outcome != "served" else "",
        has_own_pool=b"/site-php/" in program,
    )


def read_path(logged: bytes) -> str:
    """The web server has cut it, and added one slash, or two if it has left something out. Other text is not kept."""
    if not logged.startswith(b"/") or not logged.endswith(b"/"):
        return ""
    path = logged[:-1][:100].decode("ascii", "replace")
    return f"{path}*" if path.endswith("/") else path or "/"


def count_turned_away(lines: list[bytes]) -> int:
    return sum(TURNED_AWAY.match(line) is not None for line in lines)


def outcome_of(status: int, program_ms: int | None, refusal: bytes) -> Outcome:
    if refusal == b"full":
        return "refused"
    if refusal == b"behind":
        return "errors"
    if program_ms is None:
        # The web server's own 503 is a page for maintenance. 501 and 505 are for scanners.
        return "errors" if status in (500, 502, 504, 507) else "served"
    if status == 499:
        return "abandoned" if program_ms >= ABANDONED_MS else "served"
    if status >= 500 and status not in (501, 505):
        return "errors"
    return "late" if program_ms >= LATE_MS else "served"


class Log:
    """Follows a file from its end, as tail -F does."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.rest = b""
        self.file = self.open()
        if self.file is not None:
            os.lseek(self.file, 0, os.SEEK_END)

    def open(self) -> int | None:
        try:
            # The web server's account may own the folder.
            return os.open(self.path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
        except OSError:
            return None

    def take(self) -> list[tuple[Request, int]]:
        """Returns the requests since the last call, each with how often it came. Equal lines are read only once."""
        return [(request, count) for line, count in Counter(self.take_lines()).items() if (request := read_line(line))]

    def take_lines(self) -> list[bytes]:
        text = self.read()
        if not text:
            text = self.read() if self.follow() else b""
        if not text:
            return []
        *lines, rest = (self.rest + text).split(b"\n")
        self.rest = rest[-10_000:]
        return lines

    def read(self) -> bytes:
        if self.file is None:
            return b""
        at, size = os.lseek(self.file, 0, os.SEEK_CUR), os.fstat(self.file).st_size
        if at == size:
            return b""
        if at > size or size - at > MOST_BYTES:
            at = os.lseek(self.file, max(0, size - MOST_BYTES), os.SEEK_SET)
            self.rest = b""
        return os.read(self.file, size - at)

    def follow(self) -> bool:
        """Goes on with a new file. After logrotate, the server writes to the old one until the new one has a line."""
        try:
            there = os.stat(self.path)
        except OSError:
            return False
        if there.st_size == 0 or (self.file is not None and os.path.samestat(there, os.fstat(self.file))):
            return False
        if self.file is not None:
            os.close(self.file)
        self.file, self.rest = self.open(), b""
        return True
