"""Runs a program while new visitors wait, after those who have come are served.

    while-visitors-wait VISITED USES PROGRAM WORDS…
    while-visitors-wait --end-keep-alive|--hold|--release VISITED [USES]     the steps of a hand-over

VISITED has their addresses or ports between commas.
USES is a shell command that prints something as long as requests use what the program interrupts, or ''.
"""

import os
import signal
import sys
import time
from collections.abc import Sequence

from relais.system.connections import list_connections, read_output
from relais.system.held_visitors import Visitors
from relais.system.output import log, report
from relais.system.process import Failed, Options, start


def main() -> None:
    if sys.argv[1].startswith("--"):
        run_step(*sys.argv[1:4])
    else:
        visited, uses, *program = sys.argv[1:]
        sys.exit(0 if run_program(Visitors(visited.split(","), f"process{os.getpid()}"), uses, program) else 1)


def run_step(step: str, visited: str, uses: str = "") -> None:
    visitors = Visitors(visited.split(","), "move")
    if step == "--end-keep-alive":
        visitors.await_uploads()
        visitors.end_keep_alive()
    elif step == "--hold":
        began = time.monotonic()
        if not visitors.hold(has_moved=bool(os.environ.get("RELAIS_HAS_MOVED"))):
            sys.exit("nft does not accept the rules that hold visitors")
        if cut := visitors.finish_requests():
            # src/work/hand-over-times.ts reads this.
            report(f"uploads cut: {cut}")
        await_disuse(visitors, uses, began)
    elif step == "--release":
        visitors.release()


def run_program(visitors: Visitors, uses: str, program: Sequence[str]) -> bool:
    def end(*_: object) -> None:
        visitors.release()
        os._exit(143)

    for each in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(each, end)
    guard = start_guard(visitors)
    visitors.end_keep_alive()
    began = time.monotonic()
    if visitors.hold(has_moved=False):
        visitors.finish_requests()
        await_disuse(visitors, uses, began)
    is_success = run_in_foreground(program)
    visitors.release()
    os.write(guard, b"x")
    report(f"new visitors waited for {time.monotonic() - began:.1f} s")
    return is_success


def await_disuse(visitors: Visitors, uses: str, held_at: float) -> None:
    """A first request that is at work looks like a connection at rest where it uses TLS."""
    while uses and time.monotonic() < held_at + 8 and list_connections(visitors.visited):
        if not read_output("sh", "-c", uses).strip():
            return
        time.sleep(0.1)


def start_guard(visitors: Visitors) -> int:
    """A program that is killed can't release them. Its child sees the pipe end, and is in no group that is killed.

    Returns the pipe. A byte in it means that they are released.
    """
    # Both ends stay open here, so that the byte can also be written if the child is gone.
    reading, writing = os.pipe()
    if os.fork() == 0:
        try:
            os.setsid()
            os.close(writing)
            nothing = os.open(os.devnull, os.O_RDWR)
            for stream in range(3):
                os.dup2(nothing, stream)
            if not os.read(reading, 1):
                visitors.release()
        finally:
            os._exit(0)
    return writing


def run_in_foreground(program: Sequence[str]) -> bool:
    try:
        process = start(*program, stdin=None, options=Options(cwd=None))
    except Failed as error:
        log(str(error))
        return False
    # As with system(3): a key of the terminal reaches the program, and visitors wait until that has ended.
    for each in (signal.SIGINT, signal.SIGQUIT):
        signal.signal(each, signal.SIG_IGN)
    return process.wait() == 0
