"""Decides when the queue in front of a program is full: when a new visitor would wait more than 3 seconds.

Without a limit, a program works for visitors who have left long ago, and soon nobody gets an answer.
"""

from collections import deque

LONGEST_WAIT_S = 3
# A burst of visitors is served, if the queue is empty again within this time.
BURST_S = 1.0
# A short stop, as of a database that moves, refuses nobody: so many may wait, or those of 3 usual seconds.
STOP_S, WAITING_IN_A_STOP = 5.0, 30
# Debian's nginx has 768 connections in a process, and needs two for each request.
MOST_WAITING = 350
# A queue that does not move for longer may be this node's fault.
STILL_S = 30.0


class Queue:
    def __init__(self, fewest: int) -> None:
        """So many may always wait."""
        self.fewest = fewest
        self.answers: deque[tuple[float, int]] = deque()
        self.waiting = 0
        self.rate_before = 0.0
        self.stands_since: float | None = None
        self.moved_at = float("-inf")
        self.answered_at = float("-inf")
        self.full_at = float("-inf")
        self.is_full = False

    def note_answers(self, now: float, count: int) -> None:
        if count > 0:
            self.answers.append((now, count))
            self.moved_at = self.answered_at = now
        while self.answers and self.answers[0][0] <= now - STOP_S:
            self.answers.popleft()

    def rate(self, now: float) -> float:
        """Returns the answers a second: those of the last five seconds, or since the queue stands, if that is more."""
        return max(
            sum(count for at, count in self.answers if at > now - span) / span
            for span in (STOP_S, min(STOP_S, max(BURST_S, self.stood_s(now))))
        )

    def look(self, now: float, waiting: int, stands_since: float | None) -> None:
        """`stands_since` is None while a new request would be taken at once."""
        if waiting < self.waiting or self.stands_since is None:
            self.moved_at = now
        if self.stands_since is None:
            self.rate_before = self.rate(now)
        self.waiting = waiting
        self.stands_since = None if stands_since is None else self.stands_since or stands_since
        stood_s = self.stood_s(now)
        in_a_stop = max(WAITING_IN_A_STOP, LONGEST_WAIT_S * self.rate_before) if stood_s < STOP_S else 0
        most = min(MOST_WAITING, max(self.fewest, in_a_stop, LONGEST_WAIT_S * self.rate(now)))
        self.is_full = False
        if stood_s >= BURST_S and waiting > most:
            self.refuse(now)

    def refuse(self, now: float) -> None:
        """Until the next look."""
        self.is_full, self.full_at = True, now

    def stood_s(self, now: float) -> float:
        return 0 if self.stands_since is None else now - self.stands_since

    def is_moving(self, now: float) -> bool:
        return now - self.moved_at < STILL_S
