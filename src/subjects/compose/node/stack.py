#!/usr/bin/python3
# Made by relais: runs the containers of a compose.yaml with podman. See docs/containers.md
#
#   stack run SERVICE     for its unit: starts them in their order, and starts again those that end or hang
#   stack down SERVICE    removes what a run has left
#   stack hold SERVICE    visitors wait until a run answers
#   stack try SERVICE     for relais apply: checks the next version, and starts it next to the running one.
#                         The names of all stacks in relais.yaml follow
#   stack overlap SERVICE for relais apply: the run replaces its containers without a pause
#   stack await SERVICE   for relais restart: waits until its page answers
#   stack prepare SERVICE, stack rehearse SERVICE
#                         for relais adopt: makes its database, and starts it without visitors
#   stack expect SERVICE, stack stop-workers SERVICE
#                         before a planned move, on the next node and on this one
#   stack state           for relais status, as JSON
#
# /etc/relais/stacks/SERVICE.json describes them. A container is called SERVICE-NAME: podman exec -it web-app sh
# Behind a site, SERVICE is the name of the stack, and a run has containers only while the address is on this node.
import glob, ipaddress, json, os, re, select, shutil, signal, socket, subprocess, sys
import resource, threading, time, urllib.parse
from collections import namedtuple
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress

sys.dont_write_bytecode = True
from relais_stacks import ports as further
from relais_stacks.before_move import Request
from relais_stacks.databases import await_valkey, prepare_database
from relais_stacks.hold import put_hold
from relais_stacks.podman import PODMAN
from relais_stacks.programs import Failed
from relais_stacks.proxies import SERVERS, Proxies, await_removal
from relais_stacks.running import RUN, has_modules
from relais_stacks.volumes import folder_inside, refuse_link
from relais_stacks.workers import stop_workers

# A server that relais has left has them elsewhere.
DEFINITIONS = os.environ.get("STACKS", "/etc/relais/stacks")
PROGRAMS = "/usr/local/lib/relais"
# Requests under way get so long before the containers stop, as with Apache and nginx.
REQUESTS_S = 5

os.environ["PODMAN_IGNORE_CGROUPSV1_WARNING"] = "1"


def run(*words, **wishes):
    done = subprocess.run((*PODMAN, *words[1:]) if words[0] == "podman" else words,
                          capture_output=True, text=True, cwd="/", **wishes)
    if done.returncode != 0:
        raise Failed((done.stderr or done.stdout).strip() or f"{words[0]} ended with {done.returncode}")
    return done.stdout.strip()


def succeeds(*words, **wishes):
    try:
        run(*words, **wishes)
        return True
    except (Failed, OSError, subprocess.TimeoutExpired):
        return False


def say(text):
    print(text, file=sys.stderr, flush=True)


def read_json(path):
    try:
        with open(path) as file:
            return json.load(file)
    except FileNotFoundError:
        return None


class Stack:
    """A trial has other names and no published ports. Its writes into volumes are thrown away."""

    def __init__(self, service, is_trial=False):
        self.service, self.is_trial = service, is_trial
        self.name = f"{service}.trial" if is_trial else service
        self.folder, self.network = f"{RUN}/{self.name}", f"relais-{self.name}"
        # `folder` tells other programs that it runs here. `work` is there as soon as containers are created.
        self.work, self.gateway = f"{RUN}/.work-{self.name}", ""
        self.facts = read_json(f"{DEFINITIONS}/{service}{'.next' if is_trial else ''}.json") or {}
        self.containers = {each["name"]: Container(self, each) for each in self.facts.get("containers", [])}
        self.ending, self.may_start = threading.Event(), threading.Event()
        self.bridge, self.subnet, self.proxies = "", "", Proxies(service)
        # Visitors wait while the stack does not serve, and during each repair.
        self.gate, self.is_held, self.repairs = threading.Lock(), False, 0
        # For `overlap: yes`: see Version in relais_stacks/running.py
        self.slot, self.later, self.threads, self.overlap = "", set(), [], None

    # ---- Start and end ----
    def set_up(self) -> None:
        if os.path.exists(self.folder) or os.path.exists(self.work):
            self.remove()
        self.write_files()
        self.make_network()

    def write_files(self) -> None:
        os.makedirs(self.work, mode=0o700, exist_ok=True)
        for path, text in self.facts["files"].items():
            os.makedirs(os.path.dirname(f"{self.work}/files{self.slot}/{path}"), exist_ok=True)
            with open(f"{self.work}/files{self.slot}/{path}", "w", encoding="utf-8", errors="surrogateescape") as file:
                file.write(text)
            os.chmod(file.name, 0o755 if text.startswith("#!") else 0o644)

    def follow_requests(self) -> None:
        """While the address is elsewhere. A container that can't be created now is created at its start."""
        asked, created = Request(f"{RUN}/.expected-{self.service}"), Request(f"{self.work}/created")
        with suppress(Failed, OSError):
            if self.gateway and (asked.is_open() or not created.is_open()):
                self.gateway = ""
                for each in self.containers.values():
                    each.forget()
                self.remove()
            if asked.is_open():
                try:
                    self.set_up()
                    for each in self.containers.values():
                        with suppress(Failed, OSError):
                            each.make()
                    created.make()
                finally:
                    os.unlink(asked.path)

    def start(self, names):
        if not self.gateway:
            self.set_up()
        os.makedirs(self.folder, mode=0o700, exist_ok=True)
        self.note_failures()
        self.await_owners(20)
        # Where files keep their owners, a new volume is for a container that writes it.
        readers = [each for each in names if "writes" not in self.containers[each].facts]
        for name in sorted(names, key=readers.__contains__) if "keepsOwners" in self.facts else names:
            self.containers[name].make_folders()
        # They are created while the database still starts. With this mark of parts.ts, they also run while it moves.
        mark = f"{RUN}/.early-{self.name}"
        is_early = os.path.exists(mark)
        with self.proxies.holding_database() if is_early else nullcontext():
            self.launch([name for name in names if name not in self.later])
            await_valkey(self)
            if is_early:
                self.may_start.set()
                await_removal(mark, self.ending)
            prepare_database(self)
        self.may_start.set()

    def launch(self, names) -> None:
        for name in names:
            self.threads.append(threading.Thread(target=self.containers[name].keep_running, daemon=True))
            self.threads[-1].start()

    def await_answer(self, is_ready=lambda status: 0 < status < 500) -> None:
        """After a minute, visitors get the program's own error."""
        until = time.monotonic() + 60
        while not is_ready(status := self.status_of_page()) and time.monotonic() < until:
            if self.ending.wait(0.2 if status else 0.05):
                return

    def finish_requests(self) -> None:
        # A connection that has just been accepted has no request yet.
        time.sleep(0.5)
        until = time.monotonic() + REQUESTS_S
        while time.monotonic() < until and any(each.has_requests() for each in self.containers.values()):
            time.sleep(0.1)

    def stop(self):
        """Each stops as soon as those that need it have ended. podman cleans up after them meanwhile."""
        self.ending.set()
        left = [each for each in self.containers.values() if each.pid]
        while left:
            last = [each for each in left if not any(each.name in other.facts["after"] for other in left)] or left
            left = [each for each in left if each not in last or each.keeps_stopping()]
            time.sleep(0.02)
        if self.overlap:
            self.overlap.close()
        self.await_owners(3)

    def await_owners(self, limit_s: float) -> None:
        if self.facts.get("keepsOwners") and not self.is_trial and has_modules():
            from relais_stacks.owners import await_owners

            if why := await_owners(self.service, limit_s):
                say(f"the last files may not have their owners on all nodes: {why}")

    def remove(self):
        for each in self.containers.values():
            if each.stopping:
                each.stopping.join()
        found = run("podman", "ps", "--all", "--quiet", f"--filter=label=relais.stack={self.name}").split()
        # The first attempt only kills a container whose monitor was killed.
        if found and not succeeds("podman", "rm", "--force", "--time=0", *found):
            run("podman", "rm", "--force", "--ignore", "--time=0", *found)
        if os.path.exists(f"{self.work}/overlap"):
            succeeds("nft", "delete", "table", "ip", f"relais_stack_{self.service}_overlap")
        for folder in (self.folder, self.work):
            shutil.rmtree(folder, ignore_errors=True)

    # ---- The health check and its repairs. A server that relais has left has neither ----
    def keep_rules(self) -> None:
        from relais_stacks.rules import RuleKeeper

        if has_modules():
            threading.Thread(target=RuleKeeper(self).keep, daemon=True).start()

    def watch_page(self) -> None:
        from relais_stacks.watch import Watch

        threading.Thread(target=Watch(self).keep, daemon=True).start()

    def restart(self, names) -> None:
        with self.holding(), self.waiting_room():
            for name in names:
                succeeds("podman", "unpause", self.containers[name].title)
            self.finish_requests()
            for name in names:
                self.containers[name].is_restarted = True
            run("podman", "stop", "--ignore", *(self.containers[name].title for name in names))
            # One broken page must not keep visitors from the others for a minute.
            self.await_answer(lambda status: status not in (0, 502, 503, 504))

    def reload_network(self) -> None:
        with self.holding():
            others = self.overlap.others if self.overlap else []
            if titles := [each.title for each in (*self.containers.values(), *others) if each.has_network()]:
                run("podman", "network", "reload", *titles)

    # ---- The network ----
    def make_network(self):
        """Each container has a fixed address. Its name server is that of relais_stacks/names.py."""
        from relais_stacks.forwarding import allow_forwarding, allow_ports

        if not succeeds("podman", "network", "exists", self.network):
            run("podman", "network", "create", "--disable-dns", self.network)
        (found,) = json.loads(run("podman", "network", "inspect", self.network))
        subnet = ipaddress.ip_network(found["subnets"][0]["subnet"])
        self.gateway = str(subnet[1])
        for at, each in enumerate(self.containers.values()):
            each.ip = str(subnet[(110 if self.slot else 10) + at])
        self.bridge, self.subnet = found["network_interface"], str(subnet)
        allow_forwarding(self.bridge)
        if further.ports_of(self):
            allow_ports(self.bridge)

    def hold(self, is_held):
        with self.gate:
            self.is_held = is_held
            put_hold(self, is_held=is_held or self.repairs > 0)

    def restore_hold(self) -> None:
        with self.gate:
            if self.is_held or self.repairs:
                put_hold(self, is_held=True)

    def publish(self, held=()) -> None:
        with self.gate:
            further.publish(self, self.containers if self.is_held or self.repairs else held)

    @contextmanager
    def holding(self):
        with self.gate:
            if not (self.is_held or self.repairs):
                put_hold(self, is_held=True)
            self.repairs += 1
        try:
            yield
        finally:
            with self.gate:
                self.repairs -= 1
                if not (self.is_held or self.repairs):
                    put_hold(self, is_held=False)

    def waiting_room(self) -> AbstractContextManager[None]:
        """Takes the place of the rule that holds visitors, until `hold` is called again."""
        from relais_stacks.waiting import room_if_slow

        (port,) = (port["published"] for each in self.facts["containers"] for port in each["ports"])
        return room_if_slow(f"relais_stack_{self.service}", f"{RUN}/.held-{port}", port)

    def is_in_docker(self) -> bool:
        """Docker has its port and its data then: see relais_stacks/adopt.py"""
        return os.path.exists(f"/var/lib/relais-stacks/{self.service}.docker")

    def status_of_page(self):
        """Asks the container itself. Returns 0 without an answer, and 200 where the stack has no page."""
        from relais_stacks.pages import ask_page

        page = urllib.parse.urlsplit(self.facts.get("page") or "")
        published = page.port or (443 if page.scheme == "https" else 80)
        for each in self.containers.values():
            for port in each.facts["ports"]:
                if page.scheme and port["published"] == published:
                    # Before the container is there, a packet to its address would go to the node's router.
                    return ask_page(page, each.ip, port["target"]) if each.pid else 0
        return 200

    def note_failures(self):
        failures = {each.name: each.failures for each in self.containers.values() if each.failures}
        new = f"{self.folder}/failures.{threading.get_ident()}"
        with open(new, "w") as file:
            json.dump(failures, file)
        os.replace(new, f"{self.folder}/failures.json")


# ---- The commands run, down and hold ----
def keep_running(service):
    stack, is_stopping = Stack(service), threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: (is_stopping.set(), stack.ending.set()))
    if stack.is_in_docker():
        # A power cut may have ended a switch.
        succeeds(f"{PROGRAMS}/adopt-stack", "back", service)
    while stack.is_in_docker():
        if stack.ending.wait(0.1):
            return
    stack.hold(True)
    stack.keep_rules()
    follower = follower_of(stack)
    if follower and "overlap" in stack.facts:
        from relais_stacks.overlap import Overlap

        stack.overlap = Overlap(stack, lambda: Stack(service))
    if follower and not follower.await_address(stack.follow_requests):
        return
    with stack.waiting_room() if follower else nullcontext():
        stack.start(stack.containers)
        stack.await_answer()
    stack.hold(stack.ending.is_set())
    if follower:
        stack.watch_page()
    if stack.overlap:
        stack.overlap.listen()
    stack.ending.wait()
    stack.hold(True)
    if follower and follower.has_left:
        stack.stop()
        begin_again(stack, is_stopping)
        return
    with stack.waiting_room() if follower else nullcontext():
        stack.finish_requests()
        stack.stop()


def follower_of(stack: Stack) -> "Follower | None":
    if "site" not in stack.facts or not has_modules():
        return None
    from relais_stacks.follow import Follower

    return Follower(RUN, stack.service, stack.facts["addresses"][0], stack.ending)


def begin_again(stack: Stack, is_stopping: threading.Event) -> None:
    """The unit keeps its process, so Pacemaker notices nothing. Returns only if the unit stops."""
    for each in stack.threads:
        each.join(10)
    # The address need not wait until podman has removed what has ended.
    may_run = any(each.is_alive() for each in stack.threads) or any(each.may_run for each in stack.containers.values())
    if not may_run:
        shutil.rmtree(stack.folder, ignore_errors=True)
        remove_marks(stack.service)
    stack.remove()
    remove_marks(stack.service)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    if not is_stopping.is_set():
        os.execv(sys.argv[0], sys.argv)


def down(service):
    stack = Stack(service)
    stack.hold(True)
    stack.remove()
    remove_marks(service)


def remove_marks(service: str) -> None:
    for mark in glob.glob(f"{RUN}/.at/*/{service}"):
        with suppress(FileNotFoundError):
            os.unlink(mark)


def has_containers(stack: Stack) -> bool:
    return not is_stopped(stack.service) and ("site" not in stack.facts or os.path.exists(stack.folder))


def is_stopped(service):
    """Fails where systemd gives no answer: visitors of running containers must not be held."""
    state = run("systemctl", "show", "--property=ActiveState", "--value", f"compose-{service}.service")
    return state in ("inactive", "failed")


def hold(service):
    if is_stopped(service):
        # In the first apply, only the next version is there yet.
        Stack(service, is_trial=not os.path.exists(f"{DEFINITIONS}/{service}.json")).hold(True)
        # After a power cut, its containers are still listed, and keep their images from being removed.
        Stack(service).remove()


# ---- The command expect: see relais_stacks/before_move.py ----
def expect(service: str) -> None:
    stack = Stack(service)
    if "site" in stack.facts and not (os.path.exists(stack.folder) or stack.is_in_docker() or is_stopped(service)):
        request = Request(f"{RUN}/.expected-{service}")
        request.make()
        request.await_end(20)
