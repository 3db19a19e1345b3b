"""One container of a stack. A thread starts it again when it ends."""

from __future__ import annotations

import json
import os
import re
import resource
import select
import threading
import time
from typing import TYPE_CHECKING, NamedTuple, TypedDict

from relais.clients import podman
from relais.compose.health.last_error import find_error
from relais.compose.images import has_own_init
from relais.compose.move.before_move import Request
from relais.compose.network.names import NameServer
from relais.compose.network.proxies import SERVERS
from relais.compose.volumes import folder_inside, refuse_link
from relais.contracts.stack_definition import ContainerDefinition, Mount
from relais.system.files import write_file
from relais.system.output import log
from relais.system.process import Failed, Options, Process, run

if TYPE_CHECKING:
    from relais.compose.stack import Stack


class Made(NamedTuple):
    pid: int
    # A descriptor for `pid`.
    process: int
    resolv_conf: str
    folders: list[tuple[int, int] | None]


class Failures(TypedDict, total=False):
    """The times of its last ends, and its last error. For failures.json."""

    at: list[float]
    error: str
    isOfPodman: bool


class Container:
    def __init__(self, stack: Stack, facts: ContainerDefinition) -> None:
        self.stack, self.facts, self.name = stack, facts, facts["name"]
        self.title: str = f"{stack.name}-{self.name}"
        self.ip: str = ""
        # 0 while its program does not run.
        self.pid: int = 0
        # From before the start of its program until its end was seen.
        self.may_run = False
        self.made: Made | None = None
        self.stopping: threading.Thread | None = None
        self.started, self.completed = threading.Event(), threading.Event()
        self.failures: Failures = {}
        # The health check has stopped it.
        self.is_restarted = False

    def keep_running(self) -> None:
        pause, stopped = 0.5, Request(self.file("stopped"))
        while not self.stack.ending.is_set():
            if stopped.is_open():
                self.stack.ending.wait(0.5)
                continue
            began, why = time.monotonic(), ""
            try:
                code = self.run_once()
            except OSError as error:
                code, why = 125, str(error)
            self.pid = 0
            if self.stack.ending.is_set():
                return
            if stopped.is_open():
                continue
            if self.is_restarted:
                self.is_restarted = False
                continue
            if code == 0:
                self.completed.set()
                if self.facts["restarts"] != "always" and not self.facts["ports"]:
                    return
            # An error of an earlier run, or of a request long ago, is not the cause.
            self.note_failure(code, why, min(int(time.monotonic() - began) + 2, 60))
            pause = 0.5 if time.monotonic() - began > 30 else min(2 * pause, 15)
            self.stack.ending.wait(pause)

    def note_failure(self, code: int, why: str, within_s: int = 600) -> None:
        error = why or find_error(self.last_lines(50, within_s)) or f"exit code {code}"
        # A missing program or user is a fault of the image.
        is_of_podman = bool(why) and not re.search("exec: |executable file|unable to find (user|group)", why)
        times = [*self.failures.get("at", [])[-99:], time.monotonic()]
        self.failures = {"at": times, "error": error[-300:], "isOfPodman": is_of_podman}
        self.stack.note_failures()
        if not self.stack.is_trial:
            log(f"{self.name} has ended with {code}{f' ({why})' if why else ''}, and is started again")

    def last_lines(self, count: int, within_s: int = 600) -> str:
        words = ("journalctl", "--quiet", "--output=cat", f"--since=-{within_s}s", f"CONTAINER_NAME={self.title}")
        return "\n".join(run(*words, "--lines=50").strip().replace("\n\n", "\n").splitlines()[-count:])

    def make(self) -> Made:
        """It has its network and its volumes afterwards, but its program has not begun."""
        self.forget()
        folders = self.mounted()
        self.create()
        podman.run("init", self.title)
        resolv_conf = podman.run("container", "inspect", "--format={{.ResolvConfPath}}", self.title)
        with open(self.file("pid")) as file:
            pid = int(file.read())
        self.made = Made(pid, os.pidfd_open(pid), resolv_conf, folders)
        return self.made

    def forget(self) -> None:
        if self.made:
            os.close(self.made.process)
        self.made = None

    def mounted(self) -> list[tuple[int, int] | None]:
        """A folder may be replaced before the start. The container would write into the deleted one."""
        paths = [os.path.join(self.path_of(each), each.get("below", "")) for each in self.facts["mounts"]]
        return [identity_of(os.path.normpath(each)) for each in paths]

    def is_made(self) -> bool:
        made = self.made
        return made is not None and made.folders == self.mounted() and not select.select([made.process], [], [], 0)[0]

    def has_network(self) -> bool:
        made = self.made
        return made is not None and os.path.exists(f"/proc/{made.pid}/ns/net")

    def keeps_stopping(self) -> bool:
        """The first call asks podman. Returns False once the program has ended, or podman has given up."""
        self.stopping = self.stopping or threading.Thread(target=podman.succeeds, args=("stop", "-i", self.title))
        if self.stopping.ident is None:
            self.stopping.start()
        return bool(self.pid) and self.stopping.is_alive()

    def run_once(self) -> int:
        """Returns its exit code."""
        pid, process, resolv_conf, _ = self.made if self.made and self.is_made() else self.make()
        proxies: list[Process] = []
        names = NameServer(pid)
        try:
            self.start_names(names, resolv_conf)
            proxies.extend(self.stack.proxies.start(pid, each) for each in self.stack.facts["servers"])
            if not self.await_others():
                return 0
            # health/outside.py counts from here. It may have waited for minutes.
            os.utime(self.file("pid"))
            self.pid, self.may_run = pid, True
            podman.run("start", self.title)
            self.started.set()
            names.serve_until(process)
            self.may_run = False
            return 0 if self.stack.ending.is_set() else int(podman.run("wait", self.title))
        finally:
            self.forget()
            names.stop()
            for each in proxies:
                each.kill()
                each.wait()

    def start_names(self, names: NameServer, resolv_conf: str) -> None:
        """Most programs need only /etc/hosts, so the container starts in any case."""
        try:
            if resolv_conf:
                names.start(self.hosts(), resolv_conf)
        except OSError as why:
            log(f"{self.name} finds the other containers only in /etc/hosts: {why}")

    def hosts(self) -> list[tuple[str, str]]:
        own = [(name, each.ip) for each in self.stack.containers.values() for name in each.facts["names"]]
        return own + [(name, SERVERS) for each in self.stack.facts["servers"] for name in each["names"]]

    def await_others(self) -> bool:
        """Returns False where the stack ends before."""
        waits = [("", self.stack.may_start.is_set)]
        for name, what in self.facts["after"].items():
            other = self.stack.containers[name]
            signs = {"started": other.started.is_set, "completed": other.completed.is_set}
            if name not in self.stack.later:
                waits.append((f"{name} is {what}", signs.get(what, other.is_healthy)))
        for text, is_done in waits:
            logged_at = time.monotonic()
            while not is_done():
                if self.stack.ending.wait(0.5 if text.endswith("healthy") else 0.05):
                    return False
                if text and time.monotonic() - logged_at > 30:
                    logged_at = time.monotonic()
                    log(f"{self.name} waits until {text}")
        return not self.stack.ending.is_set()

    def is_healthy(self) -> bool:
        if not self.pid or not self.started.is_set():
            return False
        try:
            podman.run("healthcheck", "run", self.title)
            return True
        except Failed as why:
            return "no defined healthcheck" in str(why)

    def file(self, kind: str) -> str:
        return f"{self.stack.work}/{self.name}.{kind}{'' if kind == 'stopped' else self.stack.slot}"

    def needs_init(self) -> bool:
        """Process 1 gets only signals that it handles, so each stop would take 10 s. But s6 has to be process 1."""
        options = self.facts["options"]
        if any(each.startswith("--init=") for each in options):
            return False
        config = json.loads(podman.run("image", "inspect", "--format={{json .Config}}", self.facts["pin"]))
        return not has_own_init(config, options, self.facts["command"])

    def create(self) -> None:
        stack, facts = self.stack, self.facts
        # Values stay out of the process list. The file has a line for each, and podman reads none over 64 KiB.
        long = {
            name: value for name, value in facts["environment"].items()
            if "\n" in value or "\r" in value or len(value.encode()) > 60_000
        }
        lines = (f"{name}={value}\n" for name, value in facts["environment"].items() if name not in long)
        write_file(self.file("env"), "".join(lines), is_durable=False)
        ports = [
            f"{each['ip'] or '0.0.0.0'}:{'' if stack.slot else each['published']}:{each['target']}/{each['protocol']}"
            for each in ([] if stack.is_trial else facts["ports"])
        ]
        podman.run(
            "create", "--replace", "--pull=never", "--image-volume=ignore", f"--name={self.title}",
            *(["--init"] if self.needs_init() else []), "--cgroup-parent=stacks.slice",
            f"--label=relais.stack={stack.name}", f"--pidfile={self.file('pid')}", "--cgroups=no-conmon",
            "--log-driver=journald", f"--network={stack.network}", f"--ip={self.ip}", f"--hostname={self.name}",
            # As with Docker, each user may listen on port 80.
            "--sysctl=net.ipv4.ip_unprivileged_port_start=0", *limits(),
            f"--env-file={self.file('env')}", *(f"--env={name}" for name in long),
            *(f"--add-host={name}:{ip}" for name, ip in self.hosts()),
            *(f"--publish={each}" for each in ports),
            *(word for each in facts["mounts"] for word in self.mount(each)),
            *(each.replace(":host-gateway", f":{stack.gateway}") for each in facts["options"]),
            facts["pin"], *facts["command"],
            options=Options(env={**os.environ, **long}),
        )

    # ---- Its volumes ----
    def path_of(self, mount: Mount) -> str:
        return {
            "copied": f"{self.stack.volumes}/",
            "cache": f"/var/cache/relais-stacks/{self.stack.service}/",
            "file": f"{self.stack.work}/files{self.stack.slot}/",
            "node": "",
        }[mount["kind"]] + mount["from"]

    def mount(self, mount: Mount) -> list[str]:
        path = self.path_of(mount)
        if mount["kind"] == "node" and not os.path.exists(path):
            return []
        if mount["kind"] in ("copied", "cache"):
            refuse_link(path)
        if "below" in mount:
            path = folder_inside(path, mount["below"])
        mode = "ro" if mount["isReadOnly"] else "O" if not self.stack.keeps_writes and os.path.isdir(path) else "rw"
        return [f"--volume={path}:{mount['to']}:{mode}"]

    def asked_user(self) -> str:
        users = [each.removeprefix("--user=") for each in self.facts["options"] if each.startswith("--user=")]
        return users[-1] if users else ""


def identity_of(path: str) -> tuple[int, int] | None:
    try:
        found = os.stat(path)
    except OSError:
        return None
    return found.st_dev, found.st_ino


def limits() -> list[str]:
    """podman asks for more than a machine may allow that is a container itself."""
    with open("/proc/self/status") as file:
        rights = int(next(line for line in file if line.startswith("CapEff")).split()[1], 16)
    # CAP_SYS_RESOURCE
    if rights >> 24 & 1:
        return []
    files, processes = (resource.getrlimit(each)[1] for each in (resource.RLIMIT_NOFILE, resource.RLIMIT_NPROC))
    return [f"--ulimit=nofile={files}:{files}", f"--ulimit=nproc={processes}:{processes}"]
