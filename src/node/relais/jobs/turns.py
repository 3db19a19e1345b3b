"""Pacemaker gives this node its turn with the jobs of a service. During it, the node starts what the timers missed."""

import sys
from contextlib import suppress

from relais.jobs.machine import call, discard, list_lacking_data, node_name, read_ring
from relais.jobs.record import Record, merge, now
from relais.jobs.runs import announce, is_proven, note_proof
from relais.jobs.service import Service
from relais.jobs.times import find_next_time, should_run
from relais.system.locks import locked
from relais.system.process import DEVNULL, Failed, Options, start

# A run that should have begun more recently is left to its timer.
TIMER_S = 5


def take(service: Service) -> None:
    """The jobs begin to run on this node. A run that another node has begun and not ended was cut off.

    A new turn would make an old record the newest one, so it waits until this node is current: see `monitor`.
    """
    if "files" in list_lacking_data():
        service.write_mark("waits")
        return
    shared, turns = service.read_shared().values(), service.read_turns()
    cut = []

    def begin_turn(own: Record) -> Record:
        record = merge(own, *shared)
        for job, run in sorted(record.runs.items()):
            if run.state == "running" and not (run.node == node_name() and service.has_mark("runs", job)):
                cut.append(job)
                record = record.with_run(job, run._replace(state="cut", ended=now()))
        # With the time, a node whose record is old or lost does not use a turn again.
        return record._replace(turn=1 + max(record.turn, *turns, now()))

    record = service.change_record(begin_turn)
    service.share(record, [node_name()])
    service.share_turn(str(record.turn))
    discard(service.mark("leaving"))
    discard(service.mark("ring"))
    service.write_mark("turn", text=str(record.turn))
    discard(service.mark("waits"))
    for job in cut:
        announce(service, job, record.runs[job])
    start_catch_up(service)


def monitor(service: Service, *, is_probe: bool) -> bool:
    """Returns whether the jobs are on this node. The agent answers the usual case without this program."""
    # A node that joins learns what has run meanwhile. After a power cut of all nodes, they learn it from their disks.
    if is_probe and not service.read_turn():
        latest = service.learn(service.read_shared().values())
        if latest.turn:
            service.share(latest, [node_name()])
    if service.has_mark("waits"):
        take(service)
        return True
    if not service.read_turn():
        return False
    if not is_probe:
        start_catch_up(service)
    return True


def start_catch_up(service: Service) -> None:
    """Pacemaker must not wait for this, because on a busy machine it would take a slow answer for a failure."""
    with suppress(Failed):
        apart = Options(is_own_session=True)
        start(sys.argv[0], "catch-up", service.name, stdout=DEVNULL, stderr=DEVNULL, options=apart)


def catch_up(service: Service) -> None:
    """Starts what should have begun some seconds ago. Timers start the rest."""
    with suppress(BlockingIOError), locked(service.mark("catch-up"), waits=False):
        if not service.read_turn() or not confirm_turn(service):
            return
        service.update_others(is_for_all=False)
        if not list_lacking_data():
            start_late_jobs(service)


def confirm_turn(service: Service) -> bool:
    ring = read_ring()
    if is_proven(service, ring):
        note_proof(service, ring)
    elif service.is_replaced():
        discard(service.mark("turn"))
        return False
    else:
        # A node that leaves a ring loses its values.
        service.share_turn(service.read_turn())
    return True


def start_late_jobs(service: Service) -> None:
    runs = service.read_record().runs
    for name, job in service.jobs.items():
        run = runs.get(name)
        if (service.has_mark("runs", name) and service.is_active(name)) or not should_run(service, job, run):
            continue
        if (run is not None and run.state == "cut") or find_next_time(service, job, run) <= now() - TIMER_S:
            service.write_mark("late", name)
            call("systemctl", "start", "--no-block", service.unit_of(name))
