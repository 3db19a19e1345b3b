"""Decides when the queue in front of a program is full: in a crowd, when a new visitor would wait over 3 seconds.

Without a limit, a program works for visitors who have left long ago, and soon nobody gets an answer.
"""

from collections import deque
from collections.abc import Callable

LONGEST_WAIT_S = 3
# A burst of visitors is served, if the queue is empty again within this time.
BURST_S = 1.0
# A short stop, as of a database that moves, refuses nobody: a burst may wait, or the requests of 3 usual seconds.
STOP_S = 5.0
# Visitors leave after this time. A queue that is shorter harms nobody.
PATIENCE_S = 10
# So many requests may come within STOP_S, even if each has its own connection.
LARGEST_BURST = 120
# A browser opens 6 to each name of a site, or one with HTTP/2, however many pictures it asks for.
CONNECTIONS_OF_A_VISITOR = 12
# A crowd is over when the queue has not been full for so long. It may be empty for a moment before that.
CROWD_S = 5.0
# Debian's nginx has 768 connections in a process, and needs two for each request.
MOST_WAITING = 350
# A queue that does not move for longer may be this node's fault.
STILL_S = 30.0


class Queue:
    def __init__(self, fewest: int, count_connections: Callable[[], list[int]]) -> None:
        """`fewest` may always wait. `count_connections` returns those on which visitors have just asked, by address."""
        self.fewest, self.count_connections = fewest, count_connections
        self.answers: deque[tuple[float, int]] = deque()
        self.waiting = 0
        self.rate_before = 0.0
        self.stands_since: float | None = None
        self.moved_at = float("-inf")
        self.answered_at = float("-inf")
        self.full_at = float("-inf")
        self.crowd_at = float("-inf")
        self.stuck_at = float("-inf")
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
        most = min(MOST_WAITING, max(self.fewest, LONGEST_WAIT_S * self.rate(now)))
        self.is_full = False
        if stands_since is None or waiting <= most:
            return
        if self.has_crowd(now) or self.begins_crowd(now, most):
            self.crowd_at = now
            self.refuse(now)
        if self.stood_s(now) >= STOP_S and self.rate(now) == 0:
            self.stuck_at = now

    def has_crowd(self, now: float) -> bool:
        return now - self.crowd_at < CROWD_S

    def begins_crowd(self, now: float, most: float) -> bool:
        stood_s = self.stood_s(now)
        # The log has the first answers after half that time. On a slow machine, the other half costs many seconds.
        is_hopeless = stood_s >= BURST_S / 2 and self.waiting > PATIENCE_S * max(self.rate(now), self.rate_before)
        if stood_s < BURST_S and not is_hopeless:
            return False
        if self.waiting > MOST_WAITING:
            return True
        if stood_s < STOP_S:
            harmless = max(LARGEST_BURST, LONGEST_WAIT_S * self.rate_before)
        else:
            harmless = min(LARGEST_BURST, PATIENCE_S * self.rate(now))
        if self.waiting <= harmless:
            return False
        counts = self.count_connections()
        # One client's burst may take longer to arrive. A crowd behind a proxy has one address, too, but keeps coming.
        is_burst = self.waiting <= LARGEST_BURST and stood_s < PATIENCE_S and self.rate(now) > 0
        return sum(counts) - (max(counts, default=0) if is_burst else 0) > max(CONNECTIONS_OF_A_VISITOR, most)

    def refuse(self, now: float) -> None:
        """Until the next look."""
        self.is_full, self.full_at = True, now

    def stood_s(self, now: float) -> float:
        return 0 if self.stands_since is None else now - self.stands_since

    def is_moving(self, now: float) -> bool:
        return now - self.moved_at < STILL_S
