"""The parameters of ocf:relais:unit, and the results of its health check."""

import os

from relais.system.paths import VISITORS

# All pages are as they should be.
HEALTHY = "well"
# A page has not answered yet. Visitors neither come nor leave because of that.
UNKNOWN = "unknown"
# A page answers 502, 503 or 504, or nothing in time: a program or database behind it is in trouble.
UNAVAILABLE = "unavailable"
# A page is an error, is not what is expected of it, or is missing or forbidden only on this node.
ERRORS = "errors"
# The server itself answers nothing.
SILENT = "silent"
# The interface that visitors come by has no link.
CUT = "cut"

WEB_SERVERS = ("apache2.service", "haproxy.service", "nginx.service")

# The HTTP status, or None for any; and words that stand on the page.
Expectation = tuple[int | None, bytes]


class Options:
    def __init__(self) -> None:
        unit, attribute, pages, expected, listens, timeout = (
            os.environ.get(f"OCF_RESKEY_{name}", "")
            for name in ("unit", "ready", "pages", "expected", "listens", "timeout")
        )
        self.unit, self.attribute = unit, attribute
        self.is_apache = unit.startswith("apache2") and not unit[7:8].replace("_", "a").isalnum()
        # As bytes, because a text is also split at spaces that are not ASCII.
        self.urls = [os.fsdecode(url) for url in os.fsencode(pages).split()]
        self.expected: dict[str, list[Expectation]] = {}
        for fields in (each.split(None, 2) for each in os.fsencode(expected).split(b";")):
            if len(fields) > 1:
                expectation = (None if fields[0] == b"any" else int(fields[0]), b"".join(fields[2:]))
                self.expected.setdefault(os.fsdecode(fields[1]), []).append(expectation)
        # The ports of a server without pages: 80, 53/udp.
        self.listens = listens.split()
        # The time that an answer may take.
        self.limit_s = float(timeout or 0) or 3
        # By this, the agent knows whether the watch checks what it wants. unit.sh has the same text.
        self.signature = f"{pages}|{expected}|{listens}|{timeout or 3}|2"

        self.run = os.environ.get("HA_RSCTMP", "/run")
        # Contains starting (not healthy since its last start), well, away (its visitors were sent away),
        # or updating (an apply restarts it).
        self.state_file = f"{self.run}/relais-{attribute}"
        # Contains the time of the last result, the result, the time of the first such result, and the signature.
        # Times are those of /proc/uptime.
        self.result_file = f"{self.state_file}.seen"
        # relais-visitors.service writes these two.
        self.crowded_file = os.environ.get("RELAIS_CROWDED", f"{VISITORS}/crowded")
        self.blocked_file = f"{os.path.dirname(self.crowded_file)}/blocked"


def worst(results: list[str]) -> str:
    return next((each for each in (SILENT, CUT, ERRORS, UNAVAILABLE, UNKNOWN) if each in results), HEALTHY)
