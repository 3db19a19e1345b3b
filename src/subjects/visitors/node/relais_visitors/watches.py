"""Watches the queue in front of one program: PHP, or a program behind `proxy:`."""

import os
from typing import TypedDict

from relais_visitors import sockets
from relais_visitors.logs import Request
from relais_visitors.programs import Question, Workers, ask_page, ask_workers
from relais_visitors.queues import BURST_S, Queue

PHP_SOCKET = "/run/php/php-fpm.sock"
# A program is asked whether it is late when so many requests wait for it.
SUSPECT = 10


class Settings(TypedDict):
    # `php`, or the port of the program.
    name: str
    sites: list[str]
    # A page of the program; empty for PHP.
    page: str


class Watch:
    fewest = 1

    def __init__(self, settings: Settings, front_ports: tuple[int, ...]) -> None:
        """Apache needs a thread for each request that waits. Further ones wait at its own ports: `front_ports`."""
        self.settings, self.front_ports = settings, front_ports
        self.queue = Queue(self.fewest)
        # Visitors are the reason if a page is late. They would be just as many on another node.
        self.is_crowded = False

    def answers(self, request: Request) -> bool:
        raise NotImplementedError

    def look(self, now: float) -> None:
        raise NotImplementedError

    def workers(self) -> Workers | None:
        return None

    def in_front(self) -> int:
        return sockets.accept_queue(self.front_ports) if self.front_ports else 0


class PhpWatch(Watch):
    """The kernel knows how many requests wait for a worker."""

    def __init__(self, settings: Settings, front_ports: tuple[int, ...]) -> None:
        super().__init__(settings, front_ports)
        self.status = Question(ask_workers)

    def answers(self, request: Request) -> bool:
        return request.is_php

    def look(self, now: float) -> None:
        waiting = sockets.unix_queue(os.path.realpath(PHP_SOCKET))
        self.queue.look(now, waiting and waiting + self.in_front(), now if waiting else None)
        stands = self.queue.stood_s(now) >= BURST_S / 2
        if stands:
            self.status.repeat(now, 1)
        # A php-fpm that hangs has a queue, too, but does not tell of its workers.
        workers = self.workers()
        self.is_crowded = stands and workers is not None and workers["inScript"] > 0 and self.queue.is_moving(now)

    def workers(self) -> Workers | None:
        return self.status.answer


class ProgramWatch(Watch):
    """Such a program accepts every connection, and may let a request wait on purpose. So its page is asked, too."""

    fewest = SUSPECT

    def __init__(self, settings: Settings, front_ports: tuple[int, ...]) -> None:
        super().__init__(settings, front_ports)
        self.page = Question(lambda: ask_page(settings["page"], settings["sites"][0]))
        self.looked_at = float("-inf")

    def answers(self, request: Request) -> bool:
        return request.kind != "files" and request.site in self.settings["sites"]

    def look(self, now: float) -> None:
        # The kernel goes through all connections for this, which takes a millisecond.
        every_s = 0 if self.queue.stands_since else 0.25 if now - self.queue.answered_at < 5 else 2
        if now - self.looked_at < every_s:
            return
        self.looked_at = now
        waiting = sockets.unanswered(int(self.settings["name"]))
        if waiting >= SUSPECT:
            self.page.repeat(now, 1)
        is_late = waiting >= SUSPECT and self.page.waited_s(now) >= BURST_S
        self.queue.look(now, waiting + (self.in_front() if is_late else 0), now - BURST_S if is_late else None)
        self.is_crowded = waiting >= SUSPECT and now - self.queue.answered_at < 5
