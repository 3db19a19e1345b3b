"""Collects the slowest paths and the troubles of one minute, for `relais why --at`."""

import time
from collections.abc import Iterable

from relais.contracts.look_back import Path, VisitorsRecord, VisitorsRecordQueues
from relais.contracts.visitors import Figures, State, Trouble
from relais.system.look_back import keep_record
from relais.visitors.logs import Request

KEPT_PATHS, KEPT_TROUBLES = 4, 3
# A scanner asks for thousands of paths. Beyond this number, the quick ones are forgotten.
MOST_PATHS = 1000


class LookBack:
    def __init__(self, folder: str) -> None:
        self.folder, self.started_s = folder, int(time.time())
        self.begin()

    def begin(self) -> None:
        self.paths: dict[tuple[str, str], Path] = {}
        self.troubles: dict[tuple[str, str], Trouble] = {}
        self.queues: dict[str, VisitorsRecordQueues] = {}
        self.lacks_connections = False

    def add(self, epoch_s: float, requests: Iterable[tuple[Request, int]]) -> None:
        for request, count in requests:
            if not request.path or request.outcome == "refused":
                continue
            site, path, ms = request.site, request.path, request.ms
            seen = self.paths.get((site, path)) or self.paths.setdefault(
                (site, path),
                {"site": site, "path": path, "requests": 0, "failed": 0, "totalMs": 0, "longestMs": 0, "beganS": 0},
            )
            seen["requests"] += count
            seen["failed"] += count if request.outcome in ("errors", "abandoned") else 0
            seen["totalMs"] += count * ms
            if ms >= seen["longestMs"]:
                seen["longestMs"], seen["beganS"] = ms, int(epoch_s - ms / 1000)
        if len(self.paths) > MOST_PATHS:
            self.paths = self.choose_paths(MOST_PATHS // 10)

    def choose_paths(self, count: int) -> dict[tuple[str, str], Path]:
        """Returns the slowest, and fewer of those that took most time in all, and of those that failed most."""
        paths = self.paths.values()
        chosen = [
            *sorted(paths, key=lambda each: -each["longestMs"])[:count],
            *sorted(paths, key=lambda each: -each["totalMs"])[: count // 2],
            *sorted((each for each in paths if each["failed"]), key=lambda each: -each["failed"])[: count // 2],
        ]
        return {(each["site"], each["path"]): each for each in chosen}

    def note(self, state: State) -> None:
        """Keeps the worst moment of what `relais status` would have found."""
        for trouble in state["troubles"]:
            key = trouble["site"], trouble["what"]
            self.troubles[key] = max(self.troubles.get(key, trouble), trouble, key=lambda each: each["failed"])
        for queue in state["queues"]:
            before = self.queues.get(queue["name"])
            if before is None or queue["waiting"] >= before["queue"]["waiting"]:
                self.queues[queue["name"]] = {"queue": queue, "recent": state["recent"]}

    def save(self, minute: int, figures: Figures) -> None:
        record: VisitorsRecord = {
            "minute": minute,
            "kind": "visitors",
            "fromS": max(minute, self.started_s),
            "figures": figures,
            "paths": list(self.choose_paths(KEPT_PATHS).values()),
            "troubles": sorted(self.troubles.values(), key=lambda each: -each["failed"])[:KEPT_TROUBLES],
            "queues": sorted(self.queues.values(), key=lambda each: -each["queue"]["waiting"])[:KEPT_TROUBLES],
            "lacksConnections": self.lacks_connections,
        }
        keep_record(record, self.folder)
        self.begin()
