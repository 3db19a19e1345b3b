"""The actions of ocf:relais:unit. unit.sh has its metadata, and answers the monitor while nothing is to be done."""

import os
import re
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from typing import NamedTuple

from relais.system import process
from relais.system.output import log
from relais.system.paths import PROGRAMS, STACKS
from relais.websites.health.check import look
from relais.websites.health.machine import age_s, call, first_line, overwrite, read_output, read_uptime, set_attribute
from relais.websites.health.options import ERRORS, HEALTHY, SILENT, UNAVAILABLE, WEB_SERVERS, Options

HEALTH = f"{PROGRAMS}/health"
# ocf(7)
SUCCESS, FAILURE, NOT_RUNNING = 0, 1, 7
# It is added to the exit code. So unit.sh can tell a result from a Python that has failed.
RESULT_OFFSET = 70


class LastResult(NamedTuple):
    result: str = ""
    lasted_s: int = 0


def run_action(options: Options, action: str) -> None:
    agent = Agent(options)
    actions: dict[str, Callable[[], int | None]] = {
        "start": agent.start,
        "stop": agent.stop,
        "probe": agent.probe,
        "monitor": agent.monitor,
        "reload-agent": start_watch,
        "how-ended": lambda: print(agent.describe_end()),
    }
    sys.exit(RESULT_OFFSET + (actions[action]() or SUCCESS))


class Agent:
    def __init__(self, options: Options) -> None:
        self.options, self.unit = options, options.unit

    def start(self) -> int:
        overwrite(self.options.state_file, "starting\n")
        # Tries a second time at once, because Pacemaker would wait for a minute.
        if not self.come_up():
            time.sleep(1)
            process.succeeds("systemctl", "reset-failed", self.unit)
            if not self.come_up():
                return self.fail(f"{self.unit} {self.describe_end()}")
        start_watch()
        return SUCCESS

    def come_up(self) -> bool:
        """Most servers answer at once, and get visitors with the start. Others get them as soon as they answer."""
        if not (self.is_running() or call("systemctl", "start", self.unit) or self.is_running()):
            return False
        until = seconds() + 5
        while seconds() < until:
            result = self.look()
            if result == HEALTHY:
                self.announce()
                return True
            if result in (ERRORS, UNAVAILABLE):
                break
            if not self.is_running():
                return False
            time.sleep(0.1)
        return self.set_ready(0)

    def stop(self) -> int:
        """Resets the attribute, so that the address returns only after the next start, not together with it.

        The parameters may be missing if the resource was deleted while it ran.
        """
        if self.unit and not self.stop_unit():
            return FAILURE
        if self.options.attribute:
            self.set_ready(0)
        return SUCCESS

    def stop_unit(self) -> bool:
        """Kills a program that does not end in time, because a failed stop would cost the node its power."""
        # Ignores systemd's order: the unit would wait for pacemaker.service, which waits for this agent.
        stop = ("systemctl", "stop", "--job-mode=ignore-dependencies", self.unit)
        last, is_current = self.read_last_result()
        with suppress(OSError):
            os.unlink(self.options.result_file)
        until = seconds() + (10 if is_current and last.result == SILENT else 40)
        if last.result == HEALTHY:
            self.stop_workers()
        while (left_s := until - seconds()) > 0:
            if call("timeout", str(left_s), *stop) or self.ask_systemd() in ("inactive", "failed"):
                return True
            time.sleep(0.5)
        call("systemctl", "kill", "--signal=KILL", self.unit)
        return call("timeout", "10", *stop)

    def stop_workers(self) -> None:
        """The workers of a stack with its own address end while its visitors are still served."""
        stack = re.fullmatch(r"compose-(.*)\.service", self.unit)
        is_stack = stack is not None and os.path.isdir(f"{STACKS}/{stack[1]}")
        if stack and is_stack and read_output("crm_node", "--quorum", limit_s=2).strip() == "1":
            # --foreground: podman itself must finish its stop.
            call("timeout", "--foreground", "12", f"{PROGRAMS}/stack", "stop-workers", stack[1])

    def probe(self) -> int:
        """Reports whether the unit runs, not whether it answers.

        Sets the attribute, because a restarted Pacemaker has forgotten it. Where only the controller was restarted,
        the CIB alone has lost it, and gets a value that has not changed only by a refresh.
        """
        if not self.is_running():
            return NOT_RUNNING
        if self.look() == HEALTHY:
            # If this fails, the watch sets it.
            if not self.announce():
                with suppress(OSError):
                    os.unlink(self.options.state_file)
            call("attrd_updater", "--refresh")
        elif not os.path.exists(self.options.state_file):
            overwrite(self.options.state_file, "starting\n")
            return SUCCESS if self.set_ready(0) else FAILURE
        return SUCCESS

    def monitor(self) -> int:
        """Fails if the unit stays bad: Pacemaker then restarts it."""
        (result, lasted_s), is_current = self.read_last_result()
        if not is_current:
            start_watch()
        elif result == HEALTHY and (self.options.urls or self.options.listens):
            return SUCCESS
        state = first_line(self.options.state_file)
        if state == "updating" and age_s(self.options.state_file) < 120:
            return SUCCESS
        if not self.is_running():
            self.set_ready(0)
            return NOT_RUNNING
        # Waits until the visitors have left, and until a problem on all nodes has shown on each of them.
        hangs = result == SILENT and lasted_s >= 3
        # The errors of a web server come from a program behind it, so a restart does not help.
        has_own_errors = result == ERRORS and lasted_s >= 10 and self.unit not in WEB_SERVERS
        if not is_current or state != "away" or not (hangs or has_own_errors):
            return SUCCESS
        # Without a better node, the unit continues. If it hangs, it is restarted after half a minute.
        if self.serves_elsewhere() or (hangs and lasted_s >= 30):
            return self.fail(f"{self.unit}: still {result} after {lasted_s} s")
        return SUCCESS

    def fail(self, reason: str) -> int:
        """Pacemaker keeps 128 characters."""
        log(f"ocf-exit-reason:{reason}")
        return FAILURE

    # ---- The health check, and the node attribute ----
    def look(self) -> str:
        try:
            return look(self.options)
        except OSError as error:
            log(str(error))
            return ""

    def read_last_result(self) -> tuple[LastResult, bool]:
        """Also returns whether it is current: the watch runs, and checks these pages."""
        fields = re.fullmatch(r" *([0-9]+) +(\w+) +([0-9]+) (.*)", first_line(self.options.result_file))
        if not fields:
            return LastResult(), False
        is_current = seconds() - int(fields[1]) <= 10 and fields[4] == self.options.signature
        return LastResult(fields[2], seconds() - int(fields[3])), is_current

    def set_ready(self, value: int) -> bool:
        return set_attribute(self.options.attribute, value)

    def announce(self) -> bool:
        if is_set := self.set_ready(1):
            overwrite(self.options.state_file, f"{HEALTHY}\n")
        return is_set

    def serves_elsewhere(self) -> bool:
        values = read_output("attrd_updater", "--name", self.options.attribute, "--query", "--all").splitlines()
        own = read_output("crm_node", "--name").strip()
        return any('value="1"' in line and f'host="{own}"' not in line for line in values)

    # ---- The state of the unit ----
    def is_running(self) -> bool:
        return self.ask_systemd() in ("active", "activating", "reloading", "refreshing", "unknown")

    def ask_systemd(self) -> str:
        """While systemd itself restarts (daemon-reexec, an upgrade), it does not answer, so it is asked again."""
        for _ in range(10):
            output = read_output("systemctl", "show", "--property=ActiveState,NeedDaemonReload", self.unit)
            # A file of the unit sets its order at a shutdown, so systemd must read it.
            if "NeedDaemonReload=yes" in output:
                call("systemctl", "daemon-reload")
            if state := re.search("ActiveState=([a-z]+)", output):
                return state[1]
            time.sleep(1)
        return "unknown"

    def describe_end(self) -> str:
        """systemd.exec(5), "Process Exit Codes", has the codes of systemd."""
        match read_output("systemctl", "show", "--property=ExecMainStatus", "--value", self.unit).strip():
            case "203":
                return "did not start: the program of its ExecStart= is not there, or can not be run"
            case "0" | "":
                return "does not run: it ended, or was stopped because it did not answer"
            case status:
                return f"ended at once, with status {status}"


def start_watch() -> None:
    with suppress(process.Failed):
        detached = process.Options(is_own_session=True)
        process.start(HEALTH, "watch", stdout=process.DEVNULL, stderr=process.DEVNULL, options=detached)


def seconds() -> int:
    return int(read_uptime())
