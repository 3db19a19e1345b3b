"""Watches the queue in front of one program: PHP, or a program behind `proxy:`."""

import glob
import os
import socket
import time
from contextlib import suppress
from functools import lru_cache

from relais.contracts.visitors import QueueSettings, Workers
from relais.system.package import read_stamp
from relais.system.paths import PAUSED_SITES, held_port
from relais.visitors import sockets
from relais.visitors.logs import Request
from relais.visitors.programs import Question, ask_page, ask_site_workers, ask_workers
from relais.visitors.queues import BURST_S, MOST_WAITING, PATIENCE_S, STOP_S, Queue

PHP_SOCKET = "/run/php/php-fpm.sock"
WEB_PORTS = (80, 443)
FIRST_PAUSE_S = 0.04
# A program is asked whether it is late when so many requests wait for it.
SUSPECT = 10
# The kernel tries a held connection again after so many seconds at most.
NEXT_TRY_S = 35
# Debian's Apache has 150 threads, and its other sites need some.
MOST_HELD_THREADS = 100
# A program that has answered nothing for so many seconds gets only so many. Apache can't take them back.
THREADS_OF_A_SILENT_PROGRAM = ((BURST_S, MOST_HELD_THREADS), (STOP_S, 30))


class Watch:
    fewest = 1

    def __init__(self, settings: QueueSettings, front_ports: tuple[int, ...], proxies: sockets.Networks = ()) -> None:
        """Apache needs a thread for each request that waits. Further ones wait at its own ports: `front_ports`."""
        self.settings, self.front_ports = settings, front_ports
        self.queue = Queue(self.fewest, lambda: sockets.active_connections(WEB_PORTS, PATIENCE_S, proxies))
        # Visitors are the reason if a page is late. They would be just as many on another node.
        self.is_crowded = False
        # Scripts hold all workers, and none ends. That may or may not be the fault of this node.
        self.is_blocked = False
        # Requests that wait for the start of this program, and of all others.
        self.held, self.held_by_others = 0, 0

    def answers(self, request: Request) -> bool:
        raise NotImplementedError

    def look(self, now: float) -> None:
        raise NotImplementedError

    def workers(self) -> Workers | None:
        return None

    def is_busy(self, now: float) -> bool:
        return self.queue.stands_since is not None or self.queue.has_crowd(now)

    def in_front(self) -> int:
        return sockets.accept_queue(self.front_ports) if self.front_ports else 0


class PhpWatch(Watch):
    """The kernel knows how many requests wait for a worker."""

    def __init__(self, settings: QueueSettings, front_ports: tuple[int, ...], proxies: sockets.Networks = ()) -> None:
        super().__init__(settings, front_ports, proxies)
        self.pool = settings["name"].partition("-")[2]
        self.status = Question((lambda: ask_site_workers(self.pool)) if self.pool else ask_workers)
        # The queue at the last call for a worker, the time of that, and the pause until the next one.
        self.called = (0, 0.0, FIRST_PAUSE_S)

    def answers(self, request: Request) -> bool:
        if self.pool:
            return request.is_php and request.site in self.settings["sites"]
        return request.is_php and not request.has_own_pool

    def look(self, now: float) -> None:
        path = f"/run/site-php/{self.pool}.sock" if self.pool else find_php_socket(read_stamp(PHP_SOCKET))
        waiting = sockets.unix_queue(path, now)
        if self.pool:
            self.call_worker(now, waiting)
        self.queue.look(now, waiting and waiting + self.in_front(), now if waiting else None)
        stands = self.queue.stood_s(now) >= BURST_S / 2
        if stands:
            self.status.repeat(now, 1)
        # A php-fpm that hangs has a queue, too, but does not tell of its workers.
        workers = self.workers()
        is_at_work = stands and workers is not None and workers["inScript"] > 0
        if stands and workers is None:
            # PHP 7 has no status socket. Answers that come while the queue stands show that it works.
            is_at_work = now - self.queue.answered_at < min(BURST_S, self.queue.stood_s(now) - BURST_S)
        self.is_crowded = is_at_work and self.queue.is_moving(now)
        self.is_blocked = is_at_work and not self.is_crowded

    def call_worker(self, now: float, waiting: int) -> None:
        """With pm = ondemand, php-fpm starts one worker for all requests that came at once, as after a move.

        An empty connection starts another one. If it only lengthens the queue, all workers are in use.
        """
        before, at, pause_s = self.called
        if not waiting:
            self.called = (0, now, FIRST_PAUSE_S)
        elif now - at >= pause_s:
            self.called = (waiting, now, 2 * pause_s if 0 < before < waiting else pause_s)
            with suppress(OSError), socket.socket(socket.AF_UNIX, socket.SOCK_STREAM | socket.SOCK_NONBLOCK) as php:
                php.connect(f"/run/site-php/{self.pool}.sock")

    def workers(self) -> Workers | None:
        return self.status.answer


@lru_cache(maxsize=1)
def find_php_socket(_stamp: object) -> str:
    """Its links are followed again only if they lead to another file."""
    return os.path.realpath(PHP_SOCKET)


class ProgramWatch(Watch):
    """Such a program accepts every connection, and may let a request wait on purpose. So its page is asked, too."""

    fewest = SUSPECT

    def __init__(self, settings: QueueSettings, front_ports: tuple[int, ...], proxies: sockets.Networks = ()) -> None:
        super().__init__(settings, front_ports, proxies)
        self.page = Question(lambda: ask_page(settings["page"], settings["sites"][0]))
        self.looked_at = float("-inf")
        # nginx makes a connection for each request. Without TLS, its first byte from the program is the answer.
        self.is_first_byte_answer = not front_ports and settings["page"].startswith("http:")

    def answers(self, request: Request) -> bool:
        return request.kind != "files" and request.site in self.settings["sites"]

    def look(self, now: float) -> None:
        # The kernel goes through all connections for this, which takes a millisecond.
        every_s = 0.25 if self.held or now - self.queue.answered_at < 5 else 2
        if not self.is_busy(now) and now - self.looked_at < every_s:
            return
        self.looked_at = now
        accepted, knocking = self.count_waiting(now)
        # Requests that wait for a start are no traffic spike: a move or a new version would cost the other requests.
        age_s = self.since_start_s() if accepted + knocking else NEXT_TRY_S
        self.held = (accepted if age_s < STOP_S else 0) + (knocking if age_s < NEXT_TRY_S else 0)
        waiting = accepted + knocking - self.held
        if waiting >= SUSPECT:
            self.page.repeat(now, 1)
        is_late = waiting >= SUSPECT and (self.page.waited_s(now) >= BURST_S or self.queue.has_crowd(now))
        self.queue.look(now, waiting + (self.in_front() if is_late else 0), now - BURST_S if is_late else None)
        self.is_crowded = waiting >= SUSPECT and now - self.queue.answered_at < 5
        if self.held and self.held + self.held_by_others > self.find_most_held():
            self.queue.refuse(now)
        if self.front_ports and is_late:
            silent_s = min(self.page.waited_s(now), now - self.queue.answered_at)
            if any(silent_s >= after_s and waiting > most for after_s, most in THREADS_OF_A_SILENT_PROGRAM):
                self.queue.refuse(now)

    def find_most_held(self) -> int:
        """In a move, the paused sites of hand_over/pauses.py have a share, too."""
        most = MOST_HELD_THREADS if self.front_ports else MOST_WAITING
        return most * 6 // 10 if glob.glob(f"{PAUSED_SITES}/*.closed") else most

    def count_waiting(self, now: float) -> tuple[int, int]:
        """Returns the requests in the queue, and the connections that are not made yet.

        A request that the page has overtaken is in no queue: it is a long poll, or a message on a WebSocket.
        """
        unanswered = sockets.unanswered(int(self.settings["name"]))
        newer = [each for each in unanswered if each.is_made and now - each.sent_ms / 1000 > self.page.passed_at]
        return (
            sum(not (each.has_received and self.is_first_byte_answer) for each in newer),
            sum(not each.is_made for each in unanswered),
        )

    def since_start_s(self) -> float:
        """Returns 0 while a stack starts, and holds new connections to its port. It empties the mark afterwards."""
        try:
            mark = os.stat(held_port(self.settings["name"]))
        except OSError:
            return float("inf")
        return 0 if mark.st_size > 0 else abs(time.time() - mark.st_mtime)
