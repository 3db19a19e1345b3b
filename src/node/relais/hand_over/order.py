"""The order of a hand-over. The address agents call it, so it is the same whoever moves the address.

A service has parts that run or write on one node only: its visitors, a stack, PostgreSQL, a Valkey, files.
/etc/relais/moves/ADDRESS.json lists them, each with the parts that it needs, and a command for some of these steps:

    step      node   visitors    for example
    check     old    served      PostgreSQL has already left, so this move leaves it out
    expect    new    served      containers are created, and the web server pauses the sites: pauses.py
    prepare   old    served      workers stop, most files are sent, uploads and keep-alive end
    admit     new    paused      it gets the address. Sites that need no part are served
    hush      old    paused      it withdraws the address: it no longer announces it
    release   old    paused      requests end, then containers; then the last files are sent
    take      new    go on       SQLite databases are put in place. A site resumes when it has all its parts
    start     new    served      each stack holds its own visitors until it answers
    finish    old    served      files of late requests are sent

If the sites can't be paused, the address moves after `take`. The old node holds all connections until then.

Parts run side by side unless one needs the other. Each command is safe to repeat.

In any doubt, a live move fails. Pacemaker then stops the address on both nodes, or fences one, and starts it again.
"""

from collections.abc import Callable, Collection, Sequence

from relais.hand_over.node import Failed, Node, Part, State
from relais.hand_over.steps import Steps

# ---- A live move. Both functions run at the same time, unless it is sequential ----


async def leave_live(node: Node) -> None:
    """`migrate_to`, on the old node."""
    steps = Steps(node)
    node.save(State())
    is_urgent = node.is_unhealthy()
    node.note_mode()
    if not node.is_sequential:
        steps.join()
        node.detach()
        steps.tell(parts=[part.name for part in node.parts], is_urgent=is_urgent)
        await steps.until(lambda: steps.heard.is_ready)
    parts = await find_present(steps)
    if not is_urgent:
        await steps.run("prepare", parts)
    if steps.heard.has_gates:
        steps.tell(is_prepared=True)
        await steps.until(lambda: steps.heard.has_address)
        await steps.run("hush", node.parts)
    await release(steps, parts, fail_if_exclusive)
    if not node.is_sequential:
        steps.tell(is_done=True)
        await steps.until(lambda: steps.is_peer_gone)


async def arrive_live(node: Node) -> None:
    """`migrate_from`, on the new node."""
    steps = Steps(node)
    node.save(State())
    if steps.join():
        steps.tell()
        await steps.until(lambda: steps.has_heard)
        if not steps.heard.is_urgent:
            await steps.run("expect", node.parts)
        # During an apply, the old node may have parts for which no site waits.
        is_same = {*steps.heard.parts} == {part.name for part in node.parts}
        steps.tell(is_ready=True, has_gates=is_same and not steps.heard.is_urgent and node.pause_sites())
        if steps.told.has_gates:
            await admit(steps)
        await take(steps, lambda part: steps.heard.is_done or part.name in steps.heard.released)
        await steps.until(lambda: steps.heard.is_done)
    # A lost node has lost its record, too.
    elif not node.is_noted_as_sequential() or not node.is_peer_member():
        raise Failed("the other node has not confirmed that it released the service")
    else:
        await take(Steps(node), lambda _: True)


# ---- A stop and a start. Pacemaker has made sure that they do not overlap, and they must not fail ----


async def leave(node: Node) -> None:
    """`stop`, before the address is removed."""
    state = node.load()
    # Pacemaker also stops what does not run.
    if not node.has_address():
        return
    # In these two cases another node may serve already, so the address must not wait.
    if not node.has_quorum():
        node.save(state._replace(is_cut_off=True))
        return
    is_half_moved = node.has_begun_to_leave() or state.is_arriving
    if not is_half_moved and node.is_address_elsewhere():
        return
    steps = Steps(node)
    parts = await find_present(steps)
    if parts:
        node.find_target()
    if not is_half_moved and not node.is_unhealthy():
        await steps.run("prepare", parts)
    await release(steps, parts)


async def arrive(node: Node) -> None:
    """`start`, before the address is added. A takeover after a failure is only this, and `arrived`."""
    node.save(State())
    await take(Steps(node), lambda _: True)


# ---- After either ----


async def arrived(node: Node) -> None:
    """The address is here. Pacemaker does not wait for this: a program may need minutes to start."""
    node.save(State())
    node.detach()
    await Steps(node).run("start", node.parts)


async def left(node: Node) -> None:
    """The address is gone. Nothing of the service runs here afterwards, even if it was not released."""
    steps = Steps(node)
    if node.load().is_cut_off:
        await release(steps, [part for part in await find_present(steps) if part.kind != "gate"])
    await steps.run("finish", node.parts, lambda part, done: is_unused(part, node.parts, done))
    node.save(State())


# ---- The steps that have an order ----


async def find_present(steps: Steps) -> list[Part]:
    """Returns the parts that still have to be released. Visitors do not wait if there is nothing to wait for."""
    released = steps.node.load().released
    parts = [part for part in steps.node.parts if part.name not in released]
    absent = await steps.run("check", parts)
    names = {part.name for part in parts} - absent
    return [part for part in parts if part.name in names and (part.kind != "gate" or names & {*part.needs})]


async def admit(steps: Steps) -> None:
    """If the move fails from here on, the stop of this node releases only the parts that it has taken."""
    await steps.until(lambda: steps.heard.is_prepared)
    steps.node.save(State(released=[part.name for part in steps.node.parts if part.kind != "gate"], is_arriving=True))
    if await steps.run("admit", steps.node.parts):
        raise Failed("this node can't add the address")
    steps.tell(has_address=True)


async def release(steps: Steps, parts: Sequence[Part], on_failure: Callable[[Part], None] = lambda _: None) -> None:
    """A part is released after those that need it."""

    def note(part: Part, is_success: bool) -> None:
        if not is_success:
            on_failure(part)
        state = steps.node.load()
        released = (*state.released, part.name)
        steps.node.save(state._replace(released=released))
        if steps.heard.has_address:
            steps.node.mark_elsewhere(part)
        steps.tell(released=released)

    await steps.run("release", parts, lambda part, done: is_unused(part, parts, done), note)


async def take(steps: Steps, is_released: Callable[[Part], bool]) -> None:
    """A part is taken after those that it needs."""
    taken: set[str] = set()

    def note(part: Part, _is_success: bool) -> None:
        taken.add(part.name)
        state = steps.node.load()
        steps.node.save(state._replace(released=[name for name in state.released if name not in taken]))
        steps.node.resume_sites(taken)

    await steps.run("take", steps.node.parts, lambda part, done: is_released(part) and has_needs(part, done), note)


def has_needs(part: Part, done: Collection[str]) -> bool:
    return all(name in done or name in part.precedes for name in part.needs)


def is_unused(part: Part, parts: Sequence[Part], done: Collection[str]) -> bool:
    return all(user.name in done for user in parts if part.name in user.needs)


def fail_if_exclusive(part: Part) -> None:
    """Data need no such care: their own engines decide which copy counts, as after a power cut."""
    if part.kind == "exclusive":
        raise Failed(f"{part.name} may still run here")


ACTIONS = {
    "leave-live": leave_live,
    "arrive-live": arrive_live,
    "leave": leave,
    "arrive": arrive,
    "arrived": arrived,
    "left": left,
}
