"""Tells whether the pages of a spare still work, by the files of its health checks, and as the other node sees them."""

import glob
import re
import time
from collections.abc import Callable, Collection

from relais.system.files import read_text
from relais.system.paths import server_state
from relais.system.process import attempt

# An application may take 90 s for its start, and answer 503 meanwhile: websites/health/check.py.
START_S, ERROR_S = 100, 20
# A slow page is checked every five seconds.
CHECK_S = 7
# A page that writes gives HTTP 500 next to PostgreSQL's standby. That still shows that visitors reach its program.
REFUSED, REACHED, SERVED = range(3)
# Returns what the other node gets from this one, for each URL.
AskOutside = Callable[[Collection[str]], dict[str, int]]


def read_results() -> dict[str, str]:
    """By the file of each health check that runs."""
    uptime_s = float(read_text("/proc/uptime").split()[0])
    lines = {path: read_text(path).split() for path in glob.glob(server_state("*-ready.seen"))}
    return {path: words[1] for path, words in lines.items() if len(words) > 1 and uptime_s - int(words[0]) < 15}


def ask(urls: Collection[str], address: str) -> dict[str, int]:
    """Returns how well the node at this address serves each."""
    how = ("--silent", "--insecure", "--globoff", "--location", "--noproxy", "*", "--max-time", str(START_S))
    there = ("--connect-to", f"::[{address}]:" if ":" in address else f"::{address}:", "--user-agent", "relais")
    output = ("--proto", "=http,https", "--output", "/dev/null", "--write-out", "%{http_code}")
    return {url: grade(attempt("curl", *how, *there, *output, "--", url).text) for url in urls}


def grade(status: str) -> int:
    """A password is no refusal."""
    return SERVED if re.fullmatch(r"[23]..|401", status) else REACHED if status == "500" else REFUSED


class Pages:
    """Notes those that work now."""

    def __init__(self, ask_outside: AskOutside) -> None:
        self.ask_outside = ask_outside
        results = read_results()
        self.checks = [path for path, result in results.items() if result == "well"]
        # One page that fails must not leave the others of its server untested.
        answers = "".join(read_text(f"{path.removesuffix('.seen')}.answers") for path in results)
        urls = sorted(set(re.findall(r"(?m)^(?:[234]\d\d|500) (\S+)$", answers)))
        self.grades = {url: each for url, each in ask_outside(urls).items() if each != REFUSED}

    def find_broken(self) -> str:
        """Returns the name of one that no longer works, or nothing."""
        began = time.monotonic()
        while True:
            refused = {url for url, each in self.ask_outside(self.grades).items() if each < self.grades[url]}
            time.sleep(CHECK_S)
            results = read_results()
            failing = {path: results.get(path) for path in self.checks if results.get(path) != "well"}
            if not refused and not failing:
                return ""
            is_starting = bool(failing) and "errors" not in failing.values()
            if time.monotonic() - began > (START_S if is_starting else ERROR_S):
                check = min(failing, default="").removeprefix(server_state("")).removesuffix("-ready.seen")
                return min(refused, default=check).partition("?")[0]
