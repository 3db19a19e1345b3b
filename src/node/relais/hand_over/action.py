"""One process for each action of the address agent, and never two for one address."""

import fcntl
import os
import signal
import sys
import time
import traceback
from contextlib import suppress

from relais.hand_over.machine import Machine
from relais.hand_over.node import Failed
from relais.hand_over.order import ACTIONS

# Commands of an earlier action get this share of Pacemaker's limit to end by themselves.
PATIENCE = 0.05


def main() -> None:
    """The work is done by a child with its own session, so that it can continue after the agent has returned."""
    if len(sys.argv) != 2 or sys.argv[1] not in ACTIONS or "OCF_RESKEY_ip" not in os.environ:
        sys.exit("Only Pacemaker's address agent runs this program. To move a service, type: relais move")
    results, result = os.pipe()
    if os.fork() == 0:
        os.close(results)
        work(sys.argv[1], result)
        os._exit(0)
    os.close(result)
    reason = os.read(results, 4096).decode().split("\n")[0] or "its process was killed"
    if reason != "done":
        sys.exit(f"ocf-exit-reason:hand-over failed: {reason}")


def work(action: str, result: int) -> None:
    def answer(text: str) -> None:
        """Only the first answer is read."""
        with suppress(BrokenPipeError):
            os.write(result, f"{text}\n".encode())

    machine = Machine(os.environ, lambda: answer("done"))
    os.setsid()
    os.chdir("/")
    nothing = os.open(os.devnull, os.O_RDWR)
    for stream in range(3):
        os.dup2(nothing, stream)
    try:
        lock = take_turn(machine.lock, action, PATIENCE * machine.timeout_s)
        # Machine.wait blocks, so this runs to its end. Only the simulator switches between nodes there.
        with suppress(StopIteration):
            ACTIONS[action](machine).send(None)
    except Exception as error:  # noqa: BLE001
        if not isinstance(error, Failed | OSError):
            machine.log(traceback.format_exc())
        machine.log(f"hand-over failed: {error}")
        answer(str(error))
    else:
        os.close(lock)
        answer("done")


def take_turn(path: str, action: str, patience_s: float) -> int:
    """Ends the process of an earlier action, and waits for its commands. Returns the lock, which these share."""
    os.makedirs(os.path.dirname(path), mode=0o700, exist_ok=True)
    lock = os.open(path, os.O_RDWR | os.O_CREAT, 0o600)
    if not becomes_free(lock, 0) and (words := os.pread(lock, 100, 0).split()):
        leader = int(words[0])
        kill(leader, leader)
        if not becomes_free(lock, 0 if words[1] == b"arrived" else patience_s):
            for pid in filter(str.isdigit, os.listdir("/proc")):
                kill(int(pid), leader)
    fcntl.flock(lock, fcntl.LOCK_SH)
    with suppress(OSError):
        os.pwrite(lock, f"{os.getpid()} {action}".ljust(40).encode(), 0)
    return lock


def becomes_free(lock: int, limit_s: float) -> bool:
    until = time.monotonic() + limit_s
    while True:
        with suppress(BlockingIOError):
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return True
        if time.monotonic() >= until:
            return False
        time.sleep(0.02)


def kill(pid: int, leader: int) -> None:
    """Only a process of that session. Its number may belong to another program by now."""
    with suppress(OSError):
        if os.getsid(pid) == leader:
            with open(f"/proc/{pid}/environ", "rb") as environment:
                if b"OCF_RESKEY_ip=" in environment.read():
                    os.kill(pid, signal.SIGKILL)
