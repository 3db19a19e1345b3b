"""The thread that talks to Corosync, and renews the lease. It hangs when Corosync hangs, and the lease then ends."""

import os
import select
import time
from contextlib import closing, suppress

from relais.address import tables
from relais.address.corosync import Corosync
from relais.address.machine import Node
from relais.address.rules import Rules

RENEWALS_IN_A_LEASE = 6


def now() -> float:
    """Unlike the monotonic clock, this one also counts while the machine is suspended."""
    return time.clock_gettime(time.CLOCK_BOOTTIME)


class Bell:
    """Ends the wait of another thread."""

    def __init__(self) -> None:
        self.file, self.other_end = os.pipe2(os.O_NONBLOCK | os.O_CLOEXEC)

    def ring(self) -> None:
        with suppress(BlockingIOError):
            os.write(self.other_end, b"x")


class Renewer:
    def __init__(self, node: Node, lease_s: float) -> None:
        self.node, self.lease_s = node, lease_s
        self.renewal, self.revocation = tables.Signal(tables.RENEW), tables.Signal(tables.REVOKE)
        self.bell, self.new_lease = Bell(), Bell()
        self.until = 0.0
        self.has_served = False

    def left_s(self) -> float:
        return self.until - now()

    def run(self) -> None:
        while True:
            with suppress(ConnectionError), closing(Corosync()) as corosync:
                corosync.connect()
                self.follow(corosync)
            time.sleep(0.25)

    def follow(self, corosync: Corosync) -> None:
        rules = Rules(corosync.own, self.node, lambda: os.urandom(8).hex(), self.has_served)
        turned_at = now()
        while True:
            began_at, was_confirmed = now(), rules.is_confirmed()
            is_quorate = corosync.is_quorate()
            for news in corosync.receive():
                rules.hear(news, now(), self.left_s() > 0)
            # After a pause, all that it has heard may be old.
            is_fresh = now() - turned_at < self.lease_s
            turned_at = began_at
            if not is_quorate:
                self.revoke()
            if not is_quorate or not is_fresh:
                rules.start_over()
            if is_quorate and (self.left_s() > 0 or (was_confirmed and rules.is_confirmed())):
                self.renew(began_at)
                rules.has_served = self.has_served = True
                rules.start_over()
                rules.announce()
            elif is_quorate:
                rules.ask(now())
            while rules.outbox and corosync.send(rules.outbox[0]):
                rules.outbox.pop(0)
            if not rules.is_confirmed():
                wait_s = 0.02 if rules.outbox or rules.question else self.lease_s / RENEWALS_IN_A_LEASE
                if self.bell.file in select.select([*corosync.files, self.bell.file], [], [], wait_s)[0]:
                    os.read(self.bell.file, 1 << 16)

    def renew(self, asked_at: float) -> None:
        is_new = self.left_s() <= 0
        self.until = asked_at + self.lease_s
        self.renewal.send()
        # The machine was paused just before that packet.
        if self.left_s() <= 0:
            self.revoke()
        elif is_new:
            self.new_lease.ring()

    def revoke(self) -> None:
        self.until = 0
        self.revocation.send()
