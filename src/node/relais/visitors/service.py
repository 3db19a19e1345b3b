"""The loop: reads the log, looks at the queues, and writes what the web server and `relais status` read.

In its folder below /run, which systemd removes when this program ends:
    full-NAME   while it is there, the web server refuses new requests for that program
    crowded     the sites and ports whose pages are late because of their visitors, for the health check
    blocked     the sites whose workers are all held by scripts that do not end, for the same
    state       JSON, for `relais status`
    figures     those of the last minute, for the metrics
    trouble     the sites whose visitors are not served, for the notices
"""

import contextlib
import json
import os
import signal
import socket
import sys
import time
from ipaddress import ip_network

from relais.contracts.visitors import FullQueue, Settings, State
from relais.system.addresses import find_held
from relais.system.files import remove, write_file
from relais.system.package import Inputs
from relais.visitors.counts import Counts
from relais.visitors.history import History
from relais.visitors.logs import Log, Request, count_turned_away
from relais.visitors.look_back import LookBack
from relais.visitors.unserved import Unserved
from relais.visitors.watches import PhpWatch, ProgramWatch, Watch

SETTINGS = "/etc/relais/visitors.json"
CALM_S, BUSY_S = 0.25, 0.05
# A queue is reported for so long after it was full: it is full and not full many times in a second.
REPORTED_S = 3
# An alert lasts longer: workers that a slow script holds become free together, and are all held again soon after.
ALERTED_S = 30
# A longer pause between two turns was one of the whole machine.
LONGEST_TURN_S = 5
WITHOUT_CONNECTION = Request(site="", kind="files", is_php=False, outcome="refused", status=0, ms=0, path="")


class Service:
    def __init__(self, settings: Settings, run: str, state: str) -> None:
        self.run = run
        self.logs = [Log(path) for path in settings["logs"]]
        self.error_logs = [Log(path) for path in settings.get("errorLogs", [])]
        self.turned_away_at = float("-inf")
        self.addresses = settings.get("addresses", [])
        # The share of the addresses that this node has, and the time of the last turn.
        self.share, self.turned_at = 0.0, 0.0
        self.counts = Counts()
        self.look_back = LookBack(f"{state}/look-back")
        self.history = History(f"{state}/minutes", self.look_back.save)
        self.unserved = Unserved(f"{state}/unserved")
        front = tuple(settings["frontPorts"])
        proxies = [ip_network(each) for each in settings.get("proxies", [])]
        self.watches: list[Watch] = [
            (ProgramWatch if each["page"] else PhpWatch)(each, front, proxies) for each in settings["queues"]
        ]
        self.written: dict[str, str | None] = {}
        self.reported_at = 0

    def turn(self, now: float) -> float:
        """Returns the seconds until the next one."""
        requests = [each for log in self.logs for each in log.take()]
        if turned_away := sum(count_turned_away(log.take_lines()) for log in self.error_logs):
            requests.append((WITHOUT_CONNECTION, turned_away))
            self.turned_away_at = now
        self.counts.add(int(now), requests)
        self.history.add(time.time(), requests, self.share * min(now - self.turned_at, LONGEST_TURN_S))
        self.turned_at = now
        self.look_back.add(time.time(), requests)
        self.look_back.lacks_connections |= turned_away > 0
        self.unserved.add(time.time(), requests)
        answered = [(request, count) for request, count in requests if request.outcome in ("served", "late", "errors")]
        held = sum(watch.held for watch in self.watches)
        for watch in self.watches:
            watch.held_by_others = held - watch.held
            # A visitor who left got no answer, and neither did one for whom the web server found no program.
            count = sum(count for request, count in answered if watch.answers(request) and request.status < 499)
            watch.queue.note_answers(now, count)
            watch.look(now)
            self.write(f"full-{watch.settings['name']}", "" if watch.queue.is_full else None)
        crowded = [watch.settings for watch in self.watches if watch.is_crowded]
        if crowded:
            words = [word for each in crowded for word in (*each["sites"], f":{each['name']}")]
            self.write("crowded", f"{int(now)} {' '.join(words)}\n")
        if blocked := [site for watch in self.watches if watch.is_blocked for site in watch.settings["sites"]]:
            self.write("blocked", f"{int(now)} {' '.join(blocked)}\n")
        if int(now) != self.reported_at:
            self.reported_at = int(now)
            self.report(now)
        return BUSY_S if any(watch.is_busy(now) for watch in self.watches) else CALM_S

    def report(self, now: float) -> None:
        full = self.overloaded_since(now - REPORTED_S)
        minute, troubles = self.counts.figures(), self.counts.troubles(int(now))
        queues: list[FullQueue] = [
            {
                "name": watch.settings["name"],
                "waiting": watch.queue.waiting,
                "answersPerS": round(watch.queue.rate(now), 1),
                "workers": watch.workers(),
            }
            for watch in full
        ]
        recent = self.counts.figures(int(now) - 5) if full else None
        state: State = {"minute": minute, "recent": recent, "troubles": troubles, "queues": queues}
        if now - self.turned_away_at < 60:
            state["lacksConnections"] = True
        self.look_back.note(state)
        with contextlib.suppress(OSError):
            self.share = len(find_held(self.addresses)) / len(self.addresses) if self.addresses else 1
        self.write("state", json.dumps(state))
        self.write("figures", " ".join(str(figure) for figure in minute.values()) + "\n")
        sites = {trouble["site"] for trouble in troubles}
        sites.update(site for each in self.overloaded_since(now - ALERTED_S) for site in each.settings["sites"])
        self.write("trouble", " ".join(sorted(sites)) + "\n" if sites else None)

    def overloaded_since(self, since: float) -> list[Watch]:
        """A queue that does not move is reported, too, although nobody may be refused."""
        return [watch for watch in self.watches if max(watch.queue.full_at, watch.queue.stuck_at) > since]

    def write(self, name: str, text: str | None) -> None:
        """Changes the file in one moment. None removes it."""
        if self.written.get(name) == text:
            return
        path = f"{self.run}/{name}"
        if text is None:
            remove(path)
        else:
            write_file(path, text, is_durable=False)
        self.written[name] = text


def tell_systemd() -> None:
    """sd_notify(3): systemd ends a program that hangs, so that no queue stays full."""
    address = os.environ.get("NOTIFY_SOCKET", "").replace("@", "\0", 1)
    with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.sendto(b"WATCHDOG=1", socket.MSG_DONTWAIT, address)


def main() -> None:
    inputs = Inputs(SETTINGS)
    with open(SETTINGS) as file:
        service = Service(json.load(file), os.environ["RUNTIME_DIRECTORY"], os.environ["STATE_DIRECTORY"])
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    checked_at = 0.0
    try:
        while True:
            now = time.clock_gettime(time.CLOCK_BOOTTIME)
            if now - checked_at > 4:
                checked_at = now
                tell_systemd()
                # After an apply, systemd starts the new program.
                if inputs.has_changed():
                    return
            time.sleep(service.turn(now))
    finally:
        service.history.save()
        service.unserved.save()
