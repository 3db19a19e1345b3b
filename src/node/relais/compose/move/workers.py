"""Made by relais: `stack stop-workers`, before a planned move. They start again if the move does not follow."""

from relais.clients import podman
from relais.compose.move.before_move import Request, find_workers, may_serve
from relais.compose.stack import Stack


def find_silent(service: str) -> set[str]:
    """Returns the running containers that accept no connections, as podman names them."""
    running = podman.list_running(f"relais.stack={service}")
    return {title for title, pid in running.items() if not may_serve(f"/proc/{pid}/net")}


def stop_workers(stack: Stack) -> None:
    containers, silent = stack.containers, find_silent(stack.service)
    silent |= {each.title for each in containers.values() if Request(each.file("stopped")).is_open()}
    needed = [name for name, each in containers.items() if each.title not in silent or each.facts["ports"]]
    if names := find_workers({name: each.facts["after"] for name, each in containers.items()}, needed):
        for name in names:
            Request(containers[name].file("stopped")).make()
        podman.run("stop", "--ignore", *(containers[name].title for name in names))
