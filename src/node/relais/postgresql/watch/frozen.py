"""Notices a server that hangs on a node that is not lost."""

import glob
import select
import socket

from relais.postgresql.settings import data_folder
from relais.postgresql.state import knock
from relais.postgresql.steps import note, read_output

# Seconds without an answer until it counts as frozen, by the state of its processes: proc_pid_stat(5).
# It is stopped, sleeps, waits for a disk, or waits for a processor.
PATIENCE_S = {"T": 0, "S": 2, "D": 5, "R": 30}


def hangs() -> bool:
    """A server that refuses the connection has ended, and Patroni starts it again."""
    with socket.socket(socket.AF_UNIX) as asked:
        asked.settimeout(0.25)
        try:
            knock(asked)
        except OSError:
            return False
        # Turns are counted, not seconds: a pause of the whole machine says nothing about the server.
        turns, patience = 0, 0
        while not select.select([asked], [], [], 0.25)[0]:
            turns += 1
            state = read_process_state()
            patience = 0 if state == "T" else max(patience, PATIENCE_S[state])
            if turns * 0.25 > patience:
                return not select.select([asked], [], [], 0)[0]
        # With an unread answer, the server would log a broken connection.
        asked.recv(1)
        return False


def read_process_state() -> str:
    """T if the main process is stopped. Otherwise the state of its processes that deserves the most patience."""
    with open(f"{data_folder()}/postmaster.pid") as file:
        main = file.readline().strip()
    states = {"S"}
    for path in glob.glob("/proc/[0-9]*/stat"):
        try:
            with open(path) as file:
                state, parent = file.read().rpartition(") ")[2].split()[:2]
        except (OSError, ValueError):
            continue
        is_main = path == f"/proc/{main}/stat"
        if is_main and state == "T":
            return "T"
        if (is_main or parent == main) and state in PATIENCE_S:
            states.add(state)
    return max(states, key=PATIENCE_S.__getitem__)


def kill_server() -> None:
    note("PostgreSQL does not answer: killed")
    read_output("systemctl", "kill", "--signal=KILL", "--kill-whom=all", "patroni.service")
