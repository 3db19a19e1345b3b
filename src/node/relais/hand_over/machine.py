"""The real node behind order.py: its commands, Pacemaker, and Corosync's messages. node.py describes each method."""

import glob
import json
import os
import select
import syslog
import time
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING, Any, NamedTuple

from relais.contracts.move import Plan, Step
from relais.hand_over.node import Ended, Event, Message, Part, State
from relais.system import pacemaker, paths
from relais.system.addresses import find_present
from relais.system.corosync import Group
from relais.system.files import remove, write_file
from relais.system.process import Options, Process, run, start, succeeds

if TYPE_CHECKING:
    from relais.hand_over.pauses import Pauses

PLANS = "/etc/relais/moves"
# A command that waits for a disk can't be killed. It is given up so long after its limit.
GRACE_S = 2
MOST_LINES = 20


class Command(NamedTuple):
    part: Part
    step: Step
    process: Process
    # A file, because a pipe would stay open as long as a daemon that the command has started.
    output: int
    began_at: float
    given_up_at: float


class Machine:
    def __init__(self, agent: Mapping[str, str], on_detach: Callable[[], None]) -> None:
        """`agent` is the environment of the address agent."""
        self.agent, self.on_detach = agent, on_detach
        self.ip, self.resource = agent["OCF_RESKEY_ip"], agent["OCF_RESOURCE_INSTANCE"]
        self.name, self.source, self.target = (
            agent.get(f"OCF_RESKEY_CRM_meta_{key}", "") for key in ("on_node", "migrate_source", "migrate_target")
        )
        self.timeout_s = int(agent.get("OCF_RESKEY_CRM_meta_timeout", "300000")) / 1000
        with open(f"{PLANS}/{self.ip}.json") as file:
            plan: Plan = json.load(file)
        self.service, self.is_sequential = plan["service"], plan.get("isSequential", False)
        self.parts: Sequence[Part] = [Part(**select_fields(each, Part._fields)) for each in plan["parts"]]
        self.pause_plan = plan.get("gates")
        self.pauses: Pauses | None = None
        self.lock, self.state_file = f"{paths.MOVES}/{self.ip}.lock", f"{paths.MOVES}/{self.ip}.json"
        self.state: State | None = None
        # While sites are paused, a stack starts as soon as it is taken. The next action reports the time since then.
        self.taken_file = f"{paths.MOVES}/{self.ip}.taken"
        self.taken_at: dict[str, float] = {}
        self.running: dict[int, Command] = {}
        self.group: Group | None = None

    def now(self) -> float:
        return time.monotonic()

    def detach(self) -> None:
        self.on_detach()

    def log(self, text: str) -> None:
        """`relais move` and `relais why` read these lines: src/work/hand-over-times.ts"""
        syslog.openlog("relais-move", 0, syslog.LOG_DAEMON)
        syslog.syslog(syslog.LOG_NOTICE, f"{self.service}: {text}".replace("\0", ""))

    # ---- The state. Without its file, as with a full /run, the next action only repeats some commands ----
    def load(self) -> State:
        if self.state is None:
            with suppress(OSError, ValueError, TypeError), open(self.state_file) as file:
                self.state = State(**json.load(file))
        return self.state or State()

    def save(self, state: State) -> None:
        self.state = state
        store(self.state_file, state._asdict())

    # ---- Commands ----
    def begin(self, part: Part, step: Step, limit_s: float) -> None:
        # The lock shows the next action that a command still runs, also if this process was killed: see action.py.
        guards = ["flock", "--shared", "--close", self.lock, "timeout", "--kill-after=1", f"{limit_s:.1f}"]
        if step == "hush":
            self.agent = {**self.agent, "RELAIS_HAS_MOVED": "yes"}
        environment = {**self.agent, "RELAIS_MOVE_TO": self.target}
        output, now = os.memfd_create("output"), self.now()
        process = start(*guards, *part.commands[step], stdout=output, stderr=output, options=Options(env=environment))
        began = now
        if step == "start" and part.precedes:
            with suppress(OSError, ValueError, KeyError), open(self.taken_file) as file:
                began = json.load(file)[part.name]
        self.running[os.pidfd_open(process.pid)] = Command(part, step, process, output, began, now + limit_s + GRACE_S)

    async def wait(self, limit_s: float) -> Event | None:
        group = self.group
        if group and group.news:
            news = group.news.pop(0)
            return "peer gone" if news is None else Message(**select_fields(json.loads(news), Message._fields))
        ready = select.select([*self.running, *([group.fileno()] if group else [])], [], [], limit_s)[0]
        if group and group.fileno() in ready:
            group.receive()
        for descriptor, command in self.running.items():
            if descriptor in ready or self.now() > command.given_up_at:
                os.close(descriptor)
                return self.report(self.running.pop(descriptor))
        return None

    def report(self, command: Command) -> Ended:
        part, step, code = command.part, command.step, command.process.poll()
        output = os.pread(command.output, 1 << 16, 0).decode(errors="replace")
        os.close(command.output)
        if step == "check":
            # Only a clear "no" leaves a part out.
            return Ended(part, code != 1)
        for line in output.splitlines()[-MOST_LINES:]:
            self.log(f"{part.name} says: {line}")
        result = "took" if code == 0 else "timed out after" if code in (None, 124) else "failed after"
        self.log(f"{step} {part.name} {result} {(self.now() - command.began_at) * 1000:.0f} ms")
        return Ended(part, code == 0)

    # ---- Pauses and marks ----
    def pause_sites(self) -> bool:
        if not self.pause_plan:
            return False
        # A takeover does not wait for this import.
        from relais.hand_over.pauses import Pauses

        pauses = Pauses(self.pause_plan, self.ip, self.log)
        try:
            for part in self.parts:
                self.mark_elsewhere(part)
            pauses.pause(self.put_mark)
        except OSError as error:
            pauses.resume([part.name for part in self.parts])
            self.log(f"all sites wait together: {error}")
            return False
        self.pauses = pauses
        return True

    def resume_sites(self, taken: Collection[str]) -> None:
        kept = {mark for part in self.parts if part.name not in taken for mark in part.marks}
        for mark in {mark for part in self.parts for mark in part.marks} - kept:
            remove(mark)
        if self.pauses:
            self.pauses.resume(taken)
            self.taken_at = dict.fromkeys(taken, self.now()) | self.taken_at
        store(self.taken_file, self.taken_at)

    def mark_elsewhere(self, part: Part) -> None:
        for mark in part.marks:
            self.put_mark(mark)

    def put_mark(self, path: str) -> None:
        """The agent removes all files of the list, whatever has become of this process and its plan."""
        with open(f"{paths.MOVES}/{self.ip}.marks", "a") as marks:
            marks.write(f"{path}\n")
        os.makedirs(os.path.dirname(path), exist_ok=True)
        # Programs of other users look for it, whatever Pacemaker's umask is.
        os.chmod(os.path.dirname(path), 0o755)
        with suppress(FileExistsError), open(path, "x") as mark:
            mark.write(f"{self.service}\n")

    # ---- The peer. Without an answer, these raise OSError ----
    def join(self) -> bool:
        self.group = Group(f"relais-move-{self.ip}")
        return self.group.has_others() or bool(self.group.news)

    def send(self, message: Message) -> None:
        if self.group:
            self.group.send(json.dumps(message._asdict()).encode())

    def note_mode(self) -> None:
        """During an upgrade or its rollback, the peer may have an earlier relais. That needs the 1 on both nodes."""
        update = ["--private", "--name", f"relais-move-{self.resource}", "--update", "0" if self.is_sequential else "1"]
        for node in (self.source, self.target):
            run("attrd_updater", *update, "--node", node, limit_s=10)

    def is_noted_as_sequential(self) -> bool:
        values = pacemaker.read_attribute(f"relais-move-{self.resource}")
        return any(values.get(node) != "1" for node in (self.source, self.target))

    def is_peer_member(self) -> bool:
        return self.source in pacemaker.list_members()

    # ---- This node. Without an answer, these choose the way that releases all parts in order ----
    def is_unhealthy(self) -> bool:
        # The results of /usr/local/lib/relais/health.
        for path in glob.glob(paths.server_state("*.seen")):
            with suppress(OSError, IndexError), open(path, "rb") as file:
                if file.readline().split()[1] != b"well":
                    self.log(f"all sites wait together: the last health check has failed, says {path}")
                    return True
        if is_urgent := succeeds(f"{paths.PROGRAMS}/dependent-work", "is-lost", self.ip, limit_s=5):
            self.log("all sites wait together: a database accepts no writes here")
        return is_urgent

    def has_address(self) -> bool:
        return bool(find_present([self.ip]))

    def has_quorum(self) -> bool:
        with suppress(OSError):
            return pacemaker.has_quorum()
        return True

    def has_begun_to_leave(self) -> bool:
        folder, name = os.path.split(paths.address_leaving(self.resource))
        return os.path.exists(f"{self.agent.get('HA_RSCTMP', folder)}/{name}")

    def is_address_elsewhere(self) -> bool:
        with suppress(OSError):
            if self.name and (others := {*pacemaker.locate(self.resource)} - {self.name}):
                self.log(f"{self.ip} is on {min(others)}, too: it leaves this node at once")
                return True
        return False

    def find_target(self) -> None:
        with suppress(OSError):
            node = pacemaker.find_next_node(self.resource)
            self.target = node if node and node != self.name else ""


def store(path: str, value: object) -> None:
    """With a full /run, no file is better than an outdated one."""
    try:
        write_file(path, json.dumps(value), is_durable=False)
    except OSError:
        with suppress(OSError):
            remove(path)


def select_fields(values: Mapping[str, Any], names: Collection[str]) -> dict[str, Any]:
    """A later version may have further ones."""
    return {name: values[name] for name in names if name in values}
