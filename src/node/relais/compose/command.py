"""The program `stack`: runs the containers of a compose.yaml with podman. See docs/containers.md

    stack run SERVICE     for its unit: starts them in their order, and starts again those that end or hang
    stack down SERVICE    removes what a run has left
    stack hold SERVICE    visitors wait until a run answers
    stack try SERVICE     for relais apply: checks the next version, and starts it next to the running one.
                          The names of all stacks in relais.yaml follow
    stack migrate SERVICE CONTAINER COMMAND
                          for relais apply: runs the command in that container of the next version
    stack overlap SERVICE for relais apply: the run replaces its containers without a pause
    stack await SERVICE   for relais restart: waits until its page answers
    stack prepare SERVICE, stack rehearse SERVICE
                          for relais adopt: makes its database, and starts it without visitors
    stack expect SERVICE, stack stop-workers SERVICE
                          before a planned move, on the next node and on this one
    stack state           for relais status, as JSON

/etc/relais/stacks/SERVICE.json describes them. A container is called SERVICE-NAME: podman exec -it web-app sh
Behind a site, SERVICE is the name of the stack, and a run has containers only while the address is on this node.
"""

import os
import signal
import sys
from collections.abc import Callable

from relais.compose import unit
from relais.compose.move.workers import stop_workers
from relais.compose.servers.databases import prepare_database
from relais.compose.stack import Stack
from relais.system.output import log
from relais.system.process import Failed


def main() -> None:
    os.environ["PODMAN_IGNORE_CGROUPSV1_WARNING"] = "1"
    if len(sys.argv) < 2 or sys.argv[1] not in VERBS:
        log(f"stack {'|'.join(VERBS)}")
        sys.exit(64)
    if sys.argv[1] in ("try", "migrate", "rehearse"):
        signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
        signal.signal(signal.SIGHUP, lambda *_: sys.exit(129))
    try:
        VERBS[sys.argv[1]](*sys.argv[2:])
    except Failed as failure:
        log(str(failure).strip())
        sys.exit(1)


# ---- These verbs load modules that a run and a move do without ----
def try_next(service: str, *in_file: str) -> None:
    from relais.compose.versions import trial

    trial.try_next(service, *in_file)


def migrate(service: str, container: str, command: str) -> None:
    from relais.compose.versions import trial

    trial.migrate(service, container, command)


def rehearse(service: str) -> None:
    from relais.compose.versions import trial

    trial.rehearse(Stack(service, is_trial=True))


def overlap(service: str) -> None:
    from relais.compose.versions.overlap import request_deploy

    sys.exit(request_deploy(Stack(service)))


def await_page(service: str) -> None:
    from relais.compose.versions.new_version import await_visit

    await_visit(Stack(service))


def state() -> None:
    from relais.compose.health.state import print_states

    print_states()


VERBS: dict[str, Callable[..., None]] = {
    "run": unit.keep_running,
    "down": unit.down,
    "hold": unit.hold,
    "try": try_next,
    "await": await_page,
    "state": state,
    "expect": unit.expect,
    "overlap": overlap,
    "migrate": migrate,
    "prepare": lambda service: prepare_database(Stack(service, is_trial=True)),
    "stop-workers": lambda service: stop_workers(Stack(service)),
    "rehearse": rehearse,
}
