"""Adds up the requests of the last minute, and finds sites whose visitors are not served."""

from collections import Counter, deque
from collections.abc import Iterable
from typing import Literal

from relais.contracts.visitors import Figures, Trouble
from relais.visitors.logs import Kind, Request

# A trouble needs failures in so many different seconds: a scanner's burst, or a restart, is over sooner.
FEWEST_SECONDS = 5
JUDGED_S = 30
# It is over after so long without a failure, or after a shorter time in which others were served.
QUIET_S, SERVED_S, FEWEST_SERVED = 10, 3, 5
# A quiet site never has so many. It is in trouble if so many requests in a row fail, so far apart, within that time.
# The row `pages` has all requests for its program, and `forms` only those that change something.
IN_A_ROW: dict[Kind, int] = {"forms": 3, "pages": 5}
APART_S, ROW_S = 5, 3600


class Tally:
    def __init__(self) -> None:
        self.outcomes: Counter[str] = Counter()
        # How often programs needed so many milliseconds.
        self.times: Counter[int] = Counter()
        # How often a status and path failed.
        self.failures: Counter[tuple[int, str]] = Counter()

    def add(self, request: Request, count: int) -> None:
        self.outcomes[request.outcome] += count
        if request.kind != "files" and request.outcome in ("served", "late"):
            self.times[rounded(request.ms)] += count
        if request.outcome in ("errors", "abandoned", "late") and len(self.failures) < 100:
            self.failures[request.status, request.path] += count


def rounded(ms: int) -> int:
    """Two digits are enough, and keep the number of different times small."""
    return ms if ms < 100 else round(ms, 2 - len(str(ms)))


def figures_of(tallies: Iterable[Tally]) -> Figures:
    outcomes: Counter[str] = Counter()
    times: Counter[int] = Counter()
    for tally in tallies:
        outcomes.update(tally.outcomes)
        times.update(tally.times)
    left, p90 = times.total() * 0.9, 0
    for p90 in sorted(times):
        left -= times[p90]
        if left <= 0:
            break
    return {
        "requests": outcomes.total(),
        "errors": outcomes["errors"],
        "refused": outcomes["refused"],
        "abandoned": outcomes["abandoned"],
        "late": outcomes["late"],
        "p90Ms": max(p90, 1) if times else 0,
    }


# Site, kind, and whether PHP answered.
Group = tuple[str, Kind, bool]


class Counts:
    def __init__(self) -> None:
        self.seconds: deque[tuple[int, dict[Group, Tally]]] = deque()
        # The failures of each site since its last success.
        self.rows: dict[tuple[str, Kind], deque[tuple[int, Request]]] = {}

    def add(self, second: int, requests: Iterable[tuple[Request, int]]) -> None:
        """`second` does not jump when the clock is set."""
        for request, count in requests:
            if not self.seconds or self.seconds[-1][0] != second:
                self.seconds.append((second, {}))
            groups, group = self.seconds[-1][1], (request.site, request.kind, request.is_php)
            if group not in groups:
                groups[group] = Tally()
            groups[group].add(request, count)
            if request.kind != "files":
                self.note_in_rows(second, request)
        while self.seconds and self.seconds[0][0] <= second - 60:
            self.seconds.popleft()

    def note_in_rows(self, second: int, request: Request) -> None:
        if request.outcome in ("errors", "abandoned"):
            self.extend_row("pages", second, request)
        elif request.status < 499:
            self.rows.pop((request.site, "pages"), None)
        if request.kind == "forms" and request.outcome == "errors":
            self.extend_row("forms", second, request)
        elif request.kind == "forms" and request.status < 400:
            self.rows.pop((request.site, "forms"), None)

    def extend_row(self, kind: Kind, second: int, request: Request) -> None:
        row = self.rows.setdefault((request.site, kind), deque(maxlen=IN_A_ROW[kind]))
        if not row or second - row[-1][0] >= APART_S:
            row.append((second, request))

    def figures(self, since: int = 0) -> Figures:
        return figures_of(tally for at, groups in self.seconds if at >= since for tally in groups.values())

    def troubles(self, now: int) -> list[Trouble]:
        """Each kind is judged alone: a thousand pictures must not hide that every order fails."""
        by_group: dict[Group, list[tuple[int, Tally]]] = {}
        for at, groups in self.seconds:
            if at > now - JUDGED_S:
                for group, tally in groups.items():
                    by_group.setdefault(group, []).append((at, tally))
        found = []
        for group, seconds in sorted(by_group.items()):
            # Many programs let requests wait on purpose, for a chat. PHP has too few workers for that.
            trouble = judge(group, seconds, now, "errors") or (group[2] and judge(group, seconds, now, "waits"))
            if trouble:
                found.append(trouble)
        for (site, kind), row in sorted(self.rows.items()):
            if all(each["site"] != site for each in found) and (rare := judge_row(kind, row, now)):
                found.append(rare)
        return found


def judge_row(kind: Kind, row: deque[tuple[int, Request]], now: int) -> Trouble | None:
    """It ends when the next request is long overdue: the visitors may have gone to another node."""
    (first_at, _), (last_at, last) = row[0], row[-1]
    if len(row) < IN_A_ROW[kind] or last_at - first_at > ROW_S or now - last_at > 2 * (last_at - first_at):
        return None
    return {
        "site": last.site,
        "kind": kind,
        "what": "errors" if last.outcome == "errors" else "waits",
        "failed": len(row),
        "requests": len(row),
        "seconds": now - first_at + 1,
        "status": last.status,
        "path": last.path,
        "isRare": True,
    }


def judge(group: Group, seconds: list[tuple[int, Tally]], now: int, what: Literal["errors", "waits"]) -> Trouble | None:
    outcomes, least_share = (("errors",), 0.05) if what == "errors" else (("abandoned", "late"), 0.9)
    failing = [at for at, tally in seconds if any(tally.outcomes[each] for each in outcomes)]
    if len(failing) < FEWEST_SECONDS or now - failing[-1] > QUIET_S:
        return None
    served_since = sum(tally.outcomes["served"] for at, tally in seconds if at > failing[-1])
    if now - failing[-1] >= SERVED_S and served_since >= FEWEST_SERVED:
        return None
    # Answers from before it began say nothing about it.
    tallies = [tally for at, tally in seconds if at >= failing[0]]
    failed = sum(tally.outcomes[each] for tally in tallies for each in outcomes)
    requests = sum(tally.outcomes.total() - tally.outcomes["refused"] for tally in tallies)
    if failed < least_share * requests:
        return None
    failures: Counter[tuple[int, str]] = Counter()
    for tally in tallies:
        failures.update({key: count for key, count in tally.failures.items() if (key[0] >= 500) == (what == "errors")})
    status, path = max(sorted(failures), key=failures.__getitem__, default=(0, ""))
    return {
        "site": group[0],
        "kind": group[1],
        "what": what,
        "failed": failed,
        "requests": requests,
        "seconds": now - failing[0] + 1,
        "status": status,
        "path": path,
        "isRare": False,
    }
