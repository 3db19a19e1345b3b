"""Times as the admin reads and writes them, and how long ago something was."""

import re
import time
from collections.abc import Iterable

from relais.offsite.programs import Refused, call


def time_text(at: float) -> str:
    return time.strftime("%Y-%m-%d %H:%M:%S %Z", time.localtime(at))


def read_time(text: str) -> int:
    """Uses this node's clock and zone. A time of day that is yet to come is that of yesterday."""
    age = re.fullmatch(r"(\d+) ?([smhd])", text)
    if age:
        return int(time.time()) - int(age[1]) * {"s": 1, "m": 60, "h": 3600, "d": 86400}[age[2]]
    try:
        at = int(call("date", f"--date={text}", "+%s"))
        if at > time.time() and re.fullmatch(r"[\d:]+", text):
            at = int(call("date", f"--date=yesterday {text}", "+%s"))
    except Refused:
        raise Refused(f'"{text}" is not a time. Write 14:29, "yesterday 14:29:30" or "2026-12-22 14:29".') from None
    if at > time.time():
        raise Refused(f"{time_text(at)} is in the future: it is {time_text(time.time())} on the nodes.")
    return at


def join_spans(spans: Iterable[tuple[int, int]]) -> list[tuple[int, int]]:
    """Returns beginning and end of each time without a gap."""
    found: list[tuple[int, int]] = []
    for first, last in sorted(each for each in spans if each[0] <= each[1]):
        if found and first <= found[-1][1] + 1:
            found[-1] = (found[-1][0], max(found[-1][1], last))
        else:
            found.append((first, last))
    return found


def spans_text(spans: Iterable[tuple[int, int]]) -> str:
    return "; ".join(f"from {time_text(first)} to {time_text(last)}" for first, last in join_spans(spans)[-5:])


def has_passed(seconds: float, since: float | None) -> bool:
    """`since` is a value of time.monotonic, which no clock changes. None: never."""
    return since is None or time.monotonic() - since >= seconds
