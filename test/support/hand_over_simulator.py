"""Runs the real order of a hand-over on two simulated nodes, with a simulated clock, Corosync and Pacemaker.

A case has random parts, durations and versions. It runs once without a fault, and then with each fault after each of
its steps. `python3 hand_over_simulator.py SEED FAULT STEP` prints one run.
"""

import heapq
import random
import sys
import types
from itertools import count

from relais_handover import order
from relais_handover.node import Ended, Failed, Part, State

KINDS = ["live", "from released", "live", "to released", "live", "cancelled", "live", "stop", "live", "cut off"]
FAULTS = [f"{what} {node}" for what in ("power", "kill", "freeze", "loss", "failure") for node in ("old", "new")]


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
    """The interface Node of relais_handover/node.py, and below it the address agent."""

    timeout_s = 300

    def __init__(self, world, name):
        self.world, self.name, self.parts = world, name, world.parts
        self.state, self.process, self.running = State(), None, set()
        self.has_power, self.is_member, self.is_current = True, True, True
        self.has_ip, self.is_leaving, self.is_closed, self.holds = False, False, False, set()
        self.losses, self.failures, self.delivered_at = 0, 0, 0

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
        process = self.process
        self.world.later(self.world.durations[part.name, step], lambda: self.end_command(process, part, step))

    def end_command(self, process, part, step):
        self.running.discard(part.name)
        is_success = not (step == "check" and part.name in self.world.absent)
        # The release of data has no such failure here: their engines decide, and have tests of their own.
        if self.failures and (step in ("expect", "prepare") or (step == "release" and part.kind == "exclusive")):
            self.failures, is_success = 0, False
            self.world.has_failed = True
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

    def are_both_announced(self):
        return self.peer.is_current and self.peer.is_member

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
        return self.is_leaving

    def find_target(self):
        pass

    # ---- The agent ----
    async def call(self, action):
        """As process.py: the former process ends, and so do its commands."""
        if self.process:
            self.process.end(False)
        while self.running:
            await pause(1)
        if not self.has_power:
            return False
        if not self.is_current:
            return self.act_as_released(action)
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

    def act_as_released(self, action):
        """An earlier relais asks nobody."""
        if action in ("arrive", "arrive-live"):
            require(not (self.peer.has_power and self.peer.holds), "two nodes")
            self.holds = set(self.world.names)
        elif action != "arrived":
            self.holds, self.is_closed = set(), action != "left"
        return True

    async def call_twice(self, action):
        return await self.call(action) or await self.call(action)

    async def add_address(self):
        self.has_ip = self.has_power
        self.world.step(f"{self.name}: has the address")
        await self.call_twice("arrived")

    async def stop(self):
        await self.call_twice("leave")
        self.has_ip, self.is_leaving = False, False
        await self.call_twice("left")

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


def make_parts(draw):
    def part(name, kind, needs, *steps):
        more = [step for step in ("expect", "prepare", "start") if draw.random() < 0.4]
        return Part(name, kind, needs, dict.fromkeys(["release", "finish", *steps, *more], ()))

    data = [part(f"data{at}", "data", [], "check", "take") for at in range(draw.randint(1, 3))]
    needs = [[each.name for each in data if draw.random() < 0.7] for _ in range(draw.randint(0, 2))]
    parts = data + [part(f"program{at}", "exclusive", own, "take") for at, own in enumerate(needs)]
    parts.append(part("visitors", "gate", [each.name for each in parts]))
    return draw.sample(parts, len(parts))


class World:
    def __init__(self, seed, fault="", after_step=0):
        self.random = draw = random.Random(seed)
        self.now, self.queue, self.numbers, self.log = 0.0, [], count(), []
        self.fault, self.after_step, self.has_failed, self.has_recovered = fault, after_step, False, False
        self.parts = make_parts(draw)
        self.names = {part.name for part in self.parts if part.kind != "gate"}
        self.durations = {(part.name, step): draw.random() ** 3 * 2 for part in self.parts for step in part.commands}
        self.absent = {part.name for part in self.parts if part.kind == "data"} if seed % 3 == 2 else set()
        self.is_urgent = draw.random() < 0.2
        self.kind = KINDS[seed % len(KINDS)]
        self.old, self.new = SimulatedNode(self, "old"), SimulatedNode(self, "new")
        self.old.peer, self.new.peer = self.new, self.old
        self.old.is_current, self.new.is_current = self.kind != "from released", self.kind != "to released"
        self.old.has_ip, self.old.holds = True, self.names - self.absent
        self.pacemaker = Process(self, self.move())

    def later(self, seconds, work):
        heapq.heappush(self.queue, (self.now + seconds, next(self.numbers), work))

    def run(self):
        while self.queue:
            self.now, _, work = heapq.heappop(self.queue)
            require(self.now < 2000, "no end")
            work()
        nodes = [node for node in (self.old, self.new) if node.has_power]
        require([node.holds for node in nodes if node.has_ip or node.holds] == [self.names], "not served")
        require(not any(node.is_closed for node in nodes), "gate stays closed")
        require(self.fault or not self.has_recovered, "needless recovery")
        return self

    async def move(self):
        """Pacemaker Explained, "Migrating Resources". A lost node is fenced before anything starts."""
        old, new = self.old, self.new
        old.is_leaving = self.kind not in ("stop", "cut off")
        if old.is_leaving and await old.call("leave-live") and self.kind != "cancelled":
            await self.sleep(self.random.choice([0.05, 1]))
            if await new.call("arrive-live"):
                await new.add_address()
            self.has_recovered = not new.has_ip
        if old.is_leaving and not new.has_ip:
            await new.stop()
        await old.stop()
        while True:
            await self.sleep(10)
            nodes = [node for node in (old, new) if node.has_power]
            if any(node.has_ip for node in nodes):
                return
            for node in {old, new} - {*nodes}:
                node.holds = set()
            node = self.random.choice(nodes)
            await node.call_twice("arrive")
            await node.add_address()

    async def sleep(self, seconds):
        until = self.now + seconds
        while self.now < until - 1e-9:
            await pause(until - self.now)

    # ---- The rules. A node without power holds its parts until it is fenced: it may only have lost its cable ----
    def step(self, text):
        self.log.append(f"{self.now:7.2f} {text}")
        for node in (self.old, self.new):
            is_serving = node.has_power and node.has_ip and not node.is_closed
            require(not is_serving or node.holds >= self.names - self.absent, "gate opens early")
        if len(self.log) == self.after_step:
            fault, name = self.fault.split()
            self.later(0, lambda: getattr(self, name).suffer(fault))

    def check_begin(self, node, part, step):
        self.step(f"{node.name}: {step} {part.name}")
        require(part.name not in node.running, "two commands")
        if step == "take":
            require(part.name not in node.peer.holds, "two nodes")
            require({*part.needs} <= node.holds - node.running, "taken before its needs")
        if step == "release" and not self.has_failed:
            users = {user.name for user in self.parts if part.name in user.needs}
            require(not users & node.holds, "released while in use")
        if step == "release" and part.kind == "gate":
            require(node.holds, "visitors wait for nothing")

    def may_skip(self, node, part):
        """No visitor has written on the new node of a failed move."""
        return node is self.new or not node.has_power or (self.has_failed and part.kind == "exclusive")


def explore(seeds):
    """Returns the number of runs, and the first violation."""
    runs = 0
    for seed in seeds:
        case = (seed, "", 0)
        try:
            steps = len(World(seed).run().log)
            for case in ((seed, fault, step) for fault in FAULTS for step in range(1, steps + 1)):
                World(*case).run()
                runs += 1
        except Violation as rule:
            return {"runs": runs, "violation": str(rule), "case": case}
    return {"runs": runs}


if __name__ == "__main__":
    world = World(int(sys.argv[1]), sys.argv[2], int(sys.argv[3]))
    try:
        world.run()
    finally:
        print(world.kind, *world.log, sep="\n")
