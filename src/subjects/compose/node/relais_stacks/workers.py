"""Made by relais: `stack stop-workers`, before a planned move. They start again if the move does not follow."""

from relais_stacks.before_move import Request, find_workers, may_serve
from relais_stacks.podman import PODMAN
from relais_stacks.programs import run
from relais_stacks.running import Stack


def stop_workers(stack: Stack) -> None:
    service, containers = stack.service, stack.containers
    lines = run(*PODMAN, "ps", f"--filter=label=relais.stack={service}", "--format={{.Names}} {{.Pid}}").splitlines()
    silent = {title for title, pid in map(str.split, lines) if not may_serve(f"/proc/{pid}/net")}
    silent |= {each.title for each in containers.values() if Request(each.file("stopped")).is_open()}
    needed = [name for name, each in containers.items() if each.title not in silent or each.facts["ports"]]
    if names := find_workers({name: each.facts["after"] for name, each in containers.items()}, needed):
        for name in names:
            Request(containers[name].file("stopped")).make()
        run(*PODMAN, "stop", "--ignore", *(containers[name].title for name in names))
