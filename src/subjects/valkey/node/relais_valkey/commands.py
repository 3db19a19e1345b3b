"""The commands of /usr/local/lib/relais/valkey.

  valkey leave       a step of the hand-over, before the address leaves this node:
                     another node takes over with the last writes
  valkey left        after it has left
  valkey arrive      before it comes to this node
  valkey watch       for as long as it runs: keeps the roles right, and the node attribute valkey-ready
  valkey repair      before the server starts: makes its files readable after a power cut
  valkey state       prints how it is, as JSON, for relais status
  valkey kept PATH [COMMAND...]    opens data that were set aside: valkey kept PATH keys "*"

A stack behind a site has its own server:
  valkey of NAME leave | left | arrive | watch | repair | state
  valkey stacks state      for all of them

Nobody is elected: the node with the address accepts writes. relais-valkey-link.service connects the nodes.
"""

import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile

from .machine import SETTINGS, Machine, installed_name, this_machine
from .of_stack import machine_of_stack, stack_names
from .repair import repair
from .roles import arrive, leave, left, look_at_others
from .server_settings import read_settings
from .servers import look_at, wait_for
from .watch import watch

AGENT_TASKS = {"leave": leave, "left": left, "arrive": arrive}
# The address never waits longer. Less than the limits in src/subjects/address/address-resource.ts.
AGENT_LIMIT_S = 90
USAGE = "usage: valkey [of NAME] leave | left | arrive | watch | repair | state | kept PATH [COMMAND...]"


def main() -> None:
    task, *words = sys.argv[1:] or [""]
    if task == "kept" and words:
        sys.exit(open_kept(words[0], words[1:]))
    elif task == "stacks":
        print_stacks()
    elif task == "of" and len(words) == 2:
        machine = machine_of_stack(words[0])
        if words[1] == "watch":
            machine.follow_settings()
        carry_out(machine, words[1])
    # Without `valkey: yes`, only stacks have servers.
    elif os.path.exists(SETTINGS):
        carry_out(this_machine(), task)


def print_stacks() -> None:
    # Visitors of a hand-over would wait for this import.
    from concurrent.futures import ThreadPoolExecutor

    machines = {name: machine_of_stack(name) for name in stack_names()}
    with ThreadPoolExecutor(len(machines) or 1) as pool:
        print(json.dumps(dict(zip(machines, pool.map(read_state, machines.values()), strict=True))))


def carry_out(machine: Machine, task: str) -> None:
    if task == "state":
        print(json.dumps(read_state(machine)))
    elif task == "watch":
        watch(machine)
    elif task == "repair":
        repair(machine, installed_name())
    elif task in AGENT_TASKS:
        signal.alarm(AGENT_LIMIT_S)
        sys.exit(help_agent(machine, task))
    else:
        sys.exit(USAGE)


def help_agent(machine: Machine, task: str) -> str | None:
    """Returns what has failed."""
    # A service with another address moves without it.
    if os.environ.get("OCF_RESKEY_ip", machine.address) != machine.address:  # noqa: SIM112
        return None
    try:
        with machine.alone():
            AGENT_TASKS[task](machine)
    except OSError as error:
        return f"{machine.title} on {machine.name}: {error}"
    return None


def read_state(machine: Machine) -> dict[str, object]:
    """See src/subjects/valkey/valkey-fact.ts."""
    try:
        with machine.connect(machine.name) as own:
            here = look_at(machine.name, own)
    except OSError as error:
        log = read_settings(machine.server_file).get("logfile", "")
        return {"role": "stopped", "why": str(error), "server": installed_name(), "log": log}
    is_complete = here.is_connected() or here.accepts_writes()
    return {
        "role": "writes" if here.accepts_writes() else "copy",
        "copied": here.is_connected(),
        "keys": here.history.keys,
        "disk": here.info["aof_last_write_status"] == "ok" and here.info["aof_last_bgrewrite_status"] == "ok",
        "server": installed_name(),
        "otherPassword": [] if is_complete else look_at_others(machine).with_other_password(),
    }


def open_kept(path: str, command: list[str]) -> int:
    """A second server reads a copy of a dump, which no program reaches. Damaged files are only shown."""
    if os.path.isdir(path):
        print("The server could not read these files:", flush=True)
        return subprocess.run(["ls", "-l", "--", path], check=False).returncode
    with open(path, "rb") as file:
        if not file.read(6).startswith((b"REDIS", b"VALKEY")):
            print("The server could not read these writes:")
            file.seek(0)
            for line in file:
                print(repr(line.replace(b"\0", b"").rstrip(b"\r\n"))[2:-1])
            return 0
    name = installed_name()
    with tempfile.TemporaryDirectory() as folder:
        shutil.copy(path, f"{folder}/dump.rdb")
        options = ["--port", "0", "--unixsocket", f"{folder}/socket", "--dir", folder, "--logfile", f"{folder}/log"]
        client = [f"{name}-cli", "-s", f"{folder}/socket"]

        def has_loaded() -> bool:
            return subprocess.run([*client, "ping"], capture_output=True, check=False).stdout.startswith(b"PONG")

        with subprocess.Popen([f"{name}-server", *options, "--save", "", "--appendonly", "no"]) as server:
            try:
                wait_for(lambda: server.poll() is not None or has_loaded(), 600)
                return subprocess.run([*client, *command], check=False).returncode
            finally:
                server.terminate()
