"""The life of a stack's unit: the verbs run, down, hold and expect."""

from __future__ import annotations

import glob
import os
import shutil
import signal
import sys
import threading
from contextlib import nullcontext
from typing import TYPE_CHECKING

from relais.compose.move.before_move import Request
from relais.compose.network.commit import end_queue
from relais.compose.new_volumes import switch_to_volume
from relais.compose.places import DEFINITIONS, is_cluster_node
from relais.compose.stack import Stack, is_stopped
from relais.system.files import remove
from relais.system.paths import PROGRAMS, STACKS
from relais.system.process import succeeds

if TYPE_CHECKING:
    from relais.compose.move.follow import Follower


def keep_running(service: str) -> None:
    """It imports nothing once it serves: `relais leave` deletes its modules while it runs."""
    stack, is_stopping = Stack(service), threading.Event()

    def stop(*_: object) -> None:
        is_stopping.set()
        stack.ending.set()

    signal.signal(signal.SIGTERM, stop)
    if not await_adoption(stack):
        return
    stack.hold(is_held=True)
    keep_rules(stack)
    follower = follower_of(stack)
    if follower and "overlap" in stack.facts:
        from relais.compose.versions.overlap import Overlap

        stack.overlap = Overlap(stack, lambda: Stack(service))
    if follower and not follower.await_address(stack.follow_requests):
        return
    with stack.waiting_room() if follower else nullcontext():
        switch_to_volume(stack)
        stack.start(stack.containers)
        stack.await_answer()
    stack.hold(is_held=stack.ending.is_set())
    if follower:
        watch_page(stack)
    if stack.overlap:
        stack.overlap.listen()
    stack.ending.wait()
    stack.hold(is_held=True)
    if follower and follower.has_left:
        stack.stop()
        begin_again(stack, is_stopping)
        return
    with stack.waiting_room() if follower else nullcontext():
        stack.finish_requests()
        stack.stop()


def await_adoption(stack: Stack) -> bool:
    """Returns False if the unit stops while Docker still has the stack."""
    if stack.is_in_docker():
        # A power cut may have ended a switch.
        succeeds(f"{PROGRAMS}/adopt-stack", "back", stack.service)
    while stack.is_in_docker():
        if stack.ending.wait(0.1):
            return False
    return True


# ---- A server that relais has left has none of these ----
def keep_rules(stack: Stack) -> None:
    if is_cluster_node():
        from relais.compose.network.rules import RuleKeeper

        threading.Thread(target=RuleKeeper(stack).keep, daemon=True).start()


def follower_of(stack: Stack) -> Follower | None:
    if "site" not in stack.facts or not is_cluster_node():
        return None
    from relais.compose.move.follow import Follower

    return Follower(STACKS, stack.service, stack.facts["addresses"][0], stack.ending)


def watch_page(stack: Stack) -> None:
    from relais.compose.health.watch import Watch

    threading.Thread(target=Watch(stack).keep, daemon=True).start()


def begin_again(stack: Stack, is_stopping: threading.Event) -> None:
    """The unit keeps its process, so Pacemaker notices nothing. Returns only if the unit stops."""
    for each in stack.threads:
        each.join(10)
    # The address need not wait until podman has removed what has ended.
    may_run = any(each.is_alive() for each in stack.threads) or any(each.may_run for each in stack.containers.values())
    if not may_run:
        shutil.rmtree(stack.folder, ignore_errors=True)
        remove_marks(stack.service)
    stack.remove()
    remove_marks(stack.service)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    if not is_stopping.is_set():
        os.execv(sys.argv[0], sys.argv)


# ---- The short verbs ----
def down(service: str) -> None:
    stack = Stack(service)
    stack.hold(is_held=True)
    stack.remove()
    end_queue(service)
    remove_marks(service)


def remove_marks(service: str) -> None:
    for mark in glob.glob(f"{STACKS}/.at/*/{service}"):
        remove(mark)


def hold(service: str) -> None:
    if is_stopped(service):
        # In the first apply, only the next version is there yet.
        Stack(service, is_trial=not os.path.exists(f"{DEFINITIONS}/{service}.json")).hold(is_held=True)
        # After a power cut, its containers are still listed, and keep their images from being removed.
        Stack(service).remove()


def expect(service: str) -> None:
    """See move/before_move.py"""
    stack = Stack(service)
    if "site" in stack.facts and not (os.path.exists(stack.folder) or stack.is_in_docker() or is_stopped(service)):
        request = Request(f"{STACKS}/.expected-{service}")
        request.make()
        request.await_end(20)
