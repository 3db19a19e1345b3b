"""Runs the command of `migrate:` in one container of the next version, with the real volumes."""

import sys
import threading

from relais.compose.retry import keep_trying
from relais.compose.stack import Stack


def run_migration(stack: Stack, name: str, command: str) -> int:
    """Returns its exit code. `stack` is a trial, so it publishes no port."""
    container, log, is_over = stack.containers[name], f"{stack.work}/migration.log", threading.Event()
    # The entrypoint of an image may ignore its arguments, and start the server.
    options = [each for each in container.facts["options"] if not each.startswith(("--entrypoint=", "--log-"))]
    options += ['--entrypoint=["sh"]', "--log-driver=k8s-file", f"--log-opt=path={log}"]
    container.facts["options"], container.facts["command"] = options, ["-c", command]
    stack.keeps_writes = True
    stack.later = set(stack.containers)
    printer = threading.Thread(target=print_log, args=(log, is_over))
    try:
        # In a first apply, its servers may still start.
        keep_trying(60, lambda: stack.start(stack.containers))
        printer.start()
        return container.run_once()
    finally:
        is_over.set()
        if printer.is_alive():
            printer.join()
        if not container.may_run:
            container.pid = 0


def print_log(path: str, is_over: threading.Event) -> None:
    """A line has the time, the stream, P if it continues or else F, and the text. conmon may replace the file."""
    offset, is_last = 0, False
    while not is_last:
        is_last = is_over.wait(0.3)
        with open(path, "a+b") as file:
            file.seek(offset)
            lines = file.read().split(b"\n")[:-1]
        for line in lines:
            offset += len(line) + 1
            _, _, kind, text, *_ = (*line.split(b" ", 3), b"", b"", b"")
            sys.stdout.buffer.write(text if kind == b"P" else text + b"\n")
        sys.stdout.buffer.flush()
