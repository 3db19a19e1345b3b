"""Runs the real order of a hand-over on two simulated nodes, with a simulated clock, Corosync and Pacemaker.

A case has random parts, durations and a kind. It runs once without a fault, and then with each fault after each of
its steps. `python3 hand_over_simulator.py SEED FAULT STEP` prints one run.
"""

import heapq
import random
import sys
from itertools import count

from hand_over_node import Process, SimulatedNode, Violation, pause, require

from relais.hand_over.node import Part

KINDS = ["live", "sequential", "live", "sequential", "live", "cancelled", "live", "stop", "live", "cut off"]
FAULTS = [f"{what} {node}" for what in ("power", "kill", "freeze", "loss", "failure") for node in ("old", "new")]


def make_parts(draw):
    def part(name, kind, needs, *steps):
        more = [step for step in ("expect", "prepare", "start") if draw.random() < 0.4]
        return Part(name, kind, needs, dict.fromkeys(["release", "finish", *steps, *more], ()))

    data = [part(f"data{at}", "data", [], "check", "take") for at in range(draw.randint(1, 3))]
    needs = [[each.name for each in data if draw.random() < 0.7] for _ in range(draw.randint(0, 2))]
    parts = data + [part(f"program{at}", "exclusive", own, "take") for at, own in enumerate(needs)]
    parts[-1] = parts[-1]._replace(precedes=parts[-1].needs[1:])
    parts.append(part("visitors", "gate", [each.name for each in parts], "admit", "hush"))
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
        # Each site is the set of parts that it needs.
        self.sites = [frozenset(name for name in sorted(self.names) if draw.random() < 0.5) for _ in range(3)]
        self.has_gates = seed % 8 != 4
        self.kind = KINDS[seed % len(KINDS)]
        self.old, self.new = SimulatedNode(self, "old"), SimulatedNode(self, "new")
        self.old.peer, self.new.peer = self.new, self.old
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
        require(not any(node.is_closed or node.gates for node in nodes), "gate stays closed")
        require(self.fault or not self.has_recovered, "needless recovery")
        return self

    async def move(self):
        """Pacemaker Explained, "Migrating Resources". A lost node is fenced before anything starts."""
        old, new = self.old, self.new
        old.is_leaving = self.kind not in ("stop", "cut off")
        has_arrived = False
        if old.is_leaving and await old.call("leave-live") and self.kind != "cancelled":
            await self.sleep(self.random.choice([0.05, 1]))
            if await new.call("arrive-live"):
                require(not new.gates, "gate stays closed")
                await new.add_address()
                has_arrived = new.has_ip
            self.has_recovered = not has_arrived
        for node in self.random.sample([old, new], 2) if old.is_leaving and not has_arrived else [old]:
            await node.stop()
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
            needed = {name for needs in self.sites if needs not in node.gates for name in needs}
            needed |= self.names - node.marks
            require(not is_serving or node.holds >= needed - self.absent, "gate opens early")
            require(not is_serving or not node.unapplied & needed - self.absent, "old rows")
        if len(self.log) == self.after_step:
            fault, name = self.fault.split()
            self.later(0, lambda: getattr(self, name).suffer(fault))

    def check_begin(self, node, part, step):
        self.step(f"{node.name}: {step} {part.name}")
        require(part.name not in node.running, "two commands")
        if step == "take":
            require(part.name not in node.peer.holds, "two nodes")
            # The watchers of a part follow the address, unless it is marked.
            is_claimed = node.peer.has_ip and part.name not in node.peer.marks | self.absent
            require(not (node.has_ip and is_claimed), "two watchers")
            missing = {*part.needs} - (node.holds - node.running)
            require(missing <= {*part.precedes}, "taken before its needs")
            require(not node.has_ip or missing <= node.marks, "taken before a need without a mark")
        if step == "hush":
            require(node.peer.has_ip or self.fault, "nobody has the address")
        if step == "release" and node is self.new and part.kind != "gate":
            require(part.name in node.used, "released before it was taken")
        if step == "release" and not self.has_failed:
            users = {user.name for user in self.parts if part.name in user.needs}
            require(not users & node.holds - node.marks, "released while in use")
        if step == "release" and part.kind == "gate":
            require(node.holds, "visitors wait for nothing")

    def may_skip(self, node, part):
        """Visitors have written on the new node of a failed move only behind an open gate."""
        is_unused = node is self.new and part.name not in node.used - self.absent
        return is_unused or not node.has_power or (self.has_failed and part.kind == "exclusive")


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
