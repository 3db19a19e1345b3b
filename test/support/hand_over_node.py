"""One node of hand_over_simulator.py: its processes, commands, messages and faults."""

import types

from relais.hand_over import order
from relais.hand_over.node import Ended, Failed, State

MAY_FAIL = ("expect", "prepare", "admit")


class Violation(Exception):
    pass


def require(holds, rule):
    if not holds:
        raise Violation(rule)


@types.coroutine
def pause(seconds):
    yield seconds


class Process:
    def __init__(self, world, coroutine):
        self.world, self.coroutine = world, coroutine
        self.events, self.result, self.turn = [], None, 0
        self.is_alive, self.is_frozen, self.has_joined, self.on_end = True, False, False, lambda: None
        self.wake()

    def wake(self, after_s=0):
        self.turn = turn = self.turn + 1
        self.world.later(after_s, lambda: self.turn == turn and self.is_alive and not self.is_frozen and self.resume())

    def resume(self):
        try:
            self.wake(self.coroutine.send(None))
        except StopIteration:
            self.end(True)
        except Failed:
            self.end(False)

    def end(self, result):
        if self.is_alive:
            self.is_alive, self.result = False, result if self.result is None else self.result
            self.coroutine.close()
            self.on_end()

    def deliver(self, event):
        self.events.append(event)
        self.wake()


class SimulatedNode:
    """The interface Node of relais/hand_over/node.py, and below it the address agent."""

    timeout_s = 300

    def __init__(self, world, name):
        self.world, self.name, self.parts = world, name, world.parts
        self.state, self.process, self.running = State(), None, set()
        self.has_power, self.is_member, self.is_noted = True, True, False
        self.is_sequential = world.kind == "sequential"
        self.has_ip, self.is_leaving, self.is_closed, self.holds = False, False, False, set()
        self.losses, self.failures, self.delivered_at = 0, 0, 0
        # Closed gates by what they need, the parts that are marked as elsewhere, and those that visitors may have used.
        self.gates, self.marks, self.used = set(), set(), set()
        # Data of which this node has not yet applied all that it has received.
        self.unapplied = set()

    def now(self):
        return self.world.now

    def load(self):
        return self.state

    def save(self, state):
        self.state = state

    def begin(self, part, step, _limit_s):
        self.world.check_begin(self, part, step)
        self.running.add(part.name)
        if step == "take":
            self.holds.add(part.name)
            self.unapplied |= {part.name} if part.kind == "data" else set()
        process = self.process
        self.world.later(self.world.durations[part.name, step], lambda: self.end_command(process, part, step))

    def end_command(self, process, part, step):
        self.running.discard(part.name)
        self.unapplied.discard(part.name)
        is_success = not (step == "check" and part.name in self.world.absent)
        # The release of data has no such failure here: their engines decide, and have tests of their own.
        if self.failures and (step in MAY_FAIL or (step == "release" and part.kind == "exclusive")):
            self.failures, is_success = 0, False
            self.world.has_failed = True
        elif step == "admit":
            self.has_ip = True
        elif step in ("release", "finish") and part.kind == "gate":
            self.is_closed = step == "release"
        elif step in ("release", "finish"):
            require(step == "release" or part.name not in self.holds or self.world.may_skip(self, part), "no release")
            self.holds.discard(part.name)
        self.world.step(f"{self.name}: {step} {part.name} {'has ended' if is_success else 'has failed'}")
        process.deliver(Ended(part, is_success))

    async def wait(self, limit_s):
        process = self.process
        if not process.events:
            await pause(limit_s)
        return process.events.pop(0) if process.events else None

    def detach(self):
        self.process.result = True
        self.world.pacemaker.wake()

    def pause_sites(self):
        if self.world.has_gates:
            self.gates, self.marks = set(self.world.sites), set(self.world.names)
        return self.world.has_gates

    def resume_sites(self, taken):
        self.gates, self.marks = {needs for needs in self.gates if not needs <= {*taken}}, self.marks - {*taken}
        if self.has_ip:
            self.used |= {*taken}
            self.world.step(f"{self.name}: opens gates")

    def mark_elsewhere(self, part):
        self.marks.add(part.name)

    def join(self):
        self.process.has_joined = True
        self.world.step(f"{self.name}: joins")
        return bool(self.peer.process and self.peer.process.has_joined)

    def send(self, message):
        if self.losses:
            self.losses -= 1
        else:
            self.to_peer(message)

    def to_peer(self, event):
        """Corosync keeps the order."""
        if (process := self.peer.process) and process.has_joined:
            self.delivered_at = max(self.delivered_at, self.now() + self.world.random.random() * 0.05) + 1e-6
            self.world.later(self.delivered_at - self.now(), lambda: process.deliver(event))

    def note_mode(self):
        self.is_noted = not self.is_sequential

    def is_noted_as_sequential(self):
        return not (self.peer.is_noted and self.peer.is_member)

    def is_peer_member(self):
        return self.peer.is_member

    def is_unhealthy(self):
        return self.world.is_urgent

    def has_address(self):
        return self.has_ip

    def has_quorum(self):
        return self.world.kind != "cut off"

    def has_begun_to_leave(self):
        return self.is_leaving

    def is_address_elsewhere(self):
        return self.world.kind not in ("stop", "cut off")

    def find_target(self):
        pass

    # ---- The agent ----
    async def call(self, action):
        """As action.py: the former process ends, and so do its commands."""
        if self.process:
            self.process.end(False)
        while self.running:
            await pause(1)
        if not self.has_power:
            return False
        self.process = process = Process(self.world, order.ACTIONS[action](self))
        process.on_end = lambda: self.leave_group(process)
        self.world.step(f"{self.name}: {action}")
        until = self.now() + self.timeout_s
        while process.result is None and self.now() < until:
            await pause(self.timeout_s)
        return bool(process.result)

    def leave_group(self, process):
        if process.has_joined:
            process.has_joined = False
            self.to_peer("peer gone")
        self.world.pacemaker.wake()

    async def call_twice(self, action):
        return await self.call(action) or await self.call(action)

    async def add_address(self):
        self.has_ip, self.gates, self.marks = self.has_power, set(), set()
        self.world.step(f"{self.name}: has the address")
        await self.call_twice("arrived")

    async def stop(self):
        await self.call_twice("leave")
        self.has_ip, self.is_leaving = False, False
        await self.call_twice("left")
        self.gates, self.marks = set(), set()

    def suffer(self, fault):
        if fault in ("power", "freeze") and self.process:
            self.process.is_frozen = True
        if fault == "power":
            self.has_power = False
            self.world.later(self.world.random.choice([0.1, 3]), self.be_lost)
        elif fault == "kill" and self.process:
            self.process.end(False)
        self.losses, self.failures = 3 * (fault == "loss"), fault == "failure"

    def be_lost(self):
        self.is_member = False
        if self.process:
            self.process.end(False)
