"""Before and after each run of a job. It may begin only when all nodes know of it."""

import os
import time
from collections.abc import Callable

from relais.jobs import machine
from relais.jobs.machine import ask, call, discard, node_name, read_ring, uptime_s
from relais.jobs.record import Record, Run, now, to_number
from relais.jobs.service import Service, is_behind
from relais.jobs.times import should_run
from relais.system.files import read_or_empty
from relais.system.output import report
from relais.system.paths import PROGRAMS

NOTIFY = f"{PROGRAMS}/notify"
# For a value to come back from the cluster.
ANSWER_S = 15


# ---- Before a run ----
def begin(service: Service, job: str) -> bool:
    """Returns whether the job has to run here."""
    # Started by its timer, or by `catch-up`. Otherwise by an admin, at any time.
    is_by_clock = discard(service.mark("late", job)) or bool(os.environ.get("TRIGGER_UNIT"))
    turn = service.read_turn()
    if machine.list_lacking_data():
        if not is_by_clock:
            report(f"{job} does not run, because this node may lack data. See: relais status")
        return False
    if not turn:
        if not is_by_clock:
            report(f"{job} runs only on the node with the address of {service.name}.")
        return False
    if job not in service.jobs:
        return False
    if is_by_clock and not should_run(service, service.jobs[job], service.read_record().runs.get(job)):
        return False
    # First the mark, then the question: a stop looks in the other order, so it finds each run that begins.
    service.write_mark("runs", job)
    is_paused = service.is_paused()
    if not is_paused and service.read_turn() == turn and claim(service, job):
        return True
    discard(service.mark("runs", job))
    why = (
        f"{service.name} is moving to another node."
        if is_paused
        else f"The cluster does not confirm that this node has the address of {service.name}."
    )
    report(f"{why} {'The job is tried' if is_by_clock else 'Try'} again in some seconds.")
    return False


def claim(service: Service, job: str) -> bool:
    """Writes the run into the record of all nodes. It may begin only when they have it: one may take over next."""
    ring = read_ring()
    if not is_in_charge(service, job, ring):
        return False
    former: Run | None = None

    def add_run(record: Record) -> Record:
        nonlocal former
        former = record.runs.get(job)
        before = "ok" if former is None else former.before if former.state == "running" else former.state
        return record.with_run(job, Run(now(), node_name(), "running", 0, before))

    if is_delivered(service, service.change_record(add_run)) and read_ring() == ring:
        return True
    service.change_record(lambda record: record.with_run(job, former))
    return False


def is_in_charge(service: Service, job: str, ring: str) -> bool:
    """A machine that was frozen, or lost its network, may have lost the service without knowing it.

    That needs a new ring, so one proof counts for a ring, as long as `catch-up` shows that the machine is not frozen.
    """
    if is_proven(service, ring):
        return True
    # Two values: see is_delivered.
    unique = f"{os.getpid()}.{uptime_s():.2f}"
    if not all(is_echoed(f"relais-echo-{service.name}.{job}", f"{unique}.{count}") for count in (1, 2)):
        return False
    # Nodes that have just found each other need a moment to exchange their values.
    if machine.is_ring_new():
        time.sleep(2)
    if service.is_replaced() or not ask("crm_node", "--quorum").startswith("1") or read_ring() != ring:
        return False
    note_proof(service, ring)
    return True


def is_echoed(attribute: str, value: str) -> bool:
    machine.set_value(attribute, value, node_name())
    return wait_until(lambda: machine.read_values(attribute).get(node_name()) == value)


def note_proof(service: Service, ring: str) -> None:
    service.write_mark("ring", text=f"{now()} {ring}")


def is_proven(service: Service, ring: str) -> bool:
    at, _, proven = read_or_empty(service.mark("ring")).partition(" ")
    return at != "" and proven == ring and abs(now() - to_number(at)) < 15


def is_delivered(service: Service, record: Record) -> bool:
    """A value comes back through Corosync, but also without the other nodes if this one has the token just then.

    A second value needs the token again: so the others have got the first one, or the nodes have formed a new ring.
    """

    def is_at(*nodes: str) -> bool:
        shared = service.read_shared()
        return not any(is_behind(shared.get(node), record) for node in nodes)

    def comes_back() -> bool:
        service.share(record, [node_name()])
        return is_at(node_name())

    return wait_until(lambda: is_at(*service.other_nodes)) and wait_until(comes_back)


def wait_until(is_there: Callable[[], bool]) -> bool:
    until, pause_s = uptime_s() + ANSWER_S, 0.05
    while not is_there():
        if uptime_s() > until:
            return False
        time.sleep(pause_s)
        pause_s = min(2 * pause_s, 1)
    return True


# ---- After a run ----
class NotRunningHere(Exception):
    """The record has no run of this node that could end."""


def end(service: Service, job: str) -> None:
    """The result is in the environment: systemd.exec(5)."""
    result, code, status = (os.environ.get(name, "") for name in ("SERVICE_RESULT", "EXIT_CODE", "EXIT_STATUS"))
    if result == "exec-condition":
        return
    discard(service.mark("runs", job))
    failure = result if status in ("", "0") else status
    state = "ok" if (code, status) == ("exited", "0") else "cut" if service.has_mark("leaving") else failure

    def end_run(record: Record) -> Record:
        run = record.runs.get(job)
        if run is None or run.state != "running" or run.node != node_name():
            raise NotRunningHere
        return record.with_run(job, run._replace(state=state, ended=now()))

    try:
        record = service.change_record(end_run)
    except NotRunningHere:
        return
    announce(service, job, record.runs[job])


def announce(service: Service, job: str, run: Run) -> None:
    """One notice when a job begins to fail, and one when it works again."""
    outcomes = {"ok": "works again.", "cut": "was cut off, and its result is unknown."}
    text = f"The job {job} of {service.name} {outcomes.get(run.state, f'failed on {node_name()} ({run.state}).')}"
    if run.state == "cut":
        # A node that lost its power could not write this into its own journal.
        call("logger", "--priority", "warning", "--tag", f"{service.name}:{job}", text)
        if job in service.jobs and service.jobs[job]["repeats"]:
            return
    if run.state == run.before or (run.before, run.state) == ("cut", "ok") or not os.access(NOTIFY, os.X_OK):
        return
    notice = text if run.state == "ok" else f"{text} To see what to do, run: relais status"
    # As Pacemaker's user, and apart from the job, which must not wait for it.
    call("systemd-run", "--quiet", "--no-block", "--collect", "--uid=hacluster", NOTIFY, "tell", notice)
