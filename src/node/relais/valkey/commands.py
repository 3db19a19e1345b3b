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
Tests, with real servers: src/subjects/valkey/roles.long.test.ts.
"""

import json
import os
import signal
import sys

from relais.contracts.valkey import State
from relais.valkey.machine import Machine, installed_name, this_machine
from relais.valkey.of_stack import machine_of_stack, stack_names
from relais.valkey.program import SETTINGS
from relais.valkey.roles import arrive, leave, left, look_at_others
from relais.valkey.server_settings import read_settings
from relais.valkey.servers import look_at

AGENT_TASKS = {"leave": leave, "left": left, "arrive": arrive}
# The address never waits longer. Less than the limits in src/subjects/address/address-resource.ts.
AGENT_LIMIT_S = 90
USAGE = "usage: valkey [of NAME] leave | left | arrive | watch | repair | state | kept PATH [COMMAND...]"


def main() -> None:
    """Visitors wait for the steps of a hand-over, so the other commands import their modules themselves."""
    task, *words = sys.argv[1:] or [""]
    if task == "kept" and words:
        from relais.valkey.kept import open_kept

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
    from concurrent.futures import ThreadPoolExecutor

    machines = {name: machine_of_stack(name) for name in stack_names()}
    with ThreadPoolExecutor(len(machines) or 1) as pool:
        print(json.dumps(dict(zip(machines, pool.map(read_state, machines.values()), strict=True))))


def carry_out(machine: Machine, task: str) -> None:
    if task == "state":
        print(json.dumps(read_state(machine)))
    elif task == "watch":
        from relais.valkey.watch import watch

        watch(machine)
    elif task == "repair":
        from relais.valkey.repair import repair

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


def read_state(machine: Machine) -> State:
    try:
        with machine.connect(machine.name) as own:
            here = look_at(machine.name, own)
            memory = own.info(["memory"])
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
        "hasPassword": here.password != "",
        "memory": {
            # The server leaves out the buffers for its AOF and its copies: getMaxmemoryState in its evict.c.
            "usedBytes": int(memory["used_memory"]) - int(memory["mem_not_counted_for_evict"]),
            "maxBytes": int(memory["maxmemory"]),
            "policy": memory["maxmemory_policy"],
        },
    }
