# ---- One container ----
# `process` is a descriptor for `pid`.
Made = namedtuple("Made", "pid process resolv_conf folders")


class Container:
    def __init__(self, stack, facts):
        self.stack, self.facts, self.name = stack, facts, facts["name"]
        self.title = f"{stack.name}-{self.name}"
        self.ip, self.pid = "", 0
        # From before the start of its program until its end was seen.
        self.may_run, self.made, self.stopping = False, None, None
        self.started, self.completed = threading.Event(), threading.Event()
        # The times of its last ends, and its last error.
        self.failures = {}
        # The health check has stopped it.
        self.is_restarted = False

    def keep_running(self):
        pause, stopped = 0.5, Request(self.file("stopped"))
        while not self.stack.ending.is_set():
            if stopped.is_open():
                self.stack.ending.wait(0.5)
                continue
            began, why = time.monotonic(), ""
            try:
                code = self.run_once()
            except (Failed, OSError) as error:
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

    def note_failure(self, code, why, within_s=600):
        from relais_stacks.last_error import find_error

        said = why or find_error(self.last_lines(50, within_s)) or f"exit code {code}"
        # A missing program or user is a fault of the image.
        is_of_podman = bool(why) and not re.search("exec: |executable file|unable to find (user|group)", why)
        times = [*self.failures.get("at", [])[-99:], time.monotonic()]
        self.failures = {"at": times, "said": said[-300:], "isOfPodman": is_of_podman}
        self.stack.note_failures()
        if not self.stack.is_trial:
            say(f"{self.name} has ended with {code}{f' ({why})' if why else ''}, and is started again")

    def last_lines(self, count, within_s=600):
        words = ("journalctl", "--quiet", "--output=cat", f"--since=-{within_s}s", f"CONTAINER_NAME={self.title}")
        return "\n".join(run(*words, "--lines=50").replace("\n\n", "\n").splitlines()[-count:])

    def make(self) -> None:
        """It has its network and its volumes afterwards, but its program has not begun."""
        self.forget()
        folders = self.mounted()
        self.create()
        run("podman", "init", self.title)
        resolv_conf = run("podman", "container", "inspect", "--format={{.ResolvConfPath}}", self.title)
        with open(self.file("pid")) as file:
            pid = int(file.read())
        self.made = Made(pid, os.pidfd_open(pid), resolv_conf, folders)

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
        return bool(made) and made.folders == self.mounted() and not select.select([made.process], [], [], 0)[0]

    def has_network(self) -> bool:
        made = self.made
        return bool(made) and os.path.exists(f"/proc/{made.pid}/ns/net")

    def keeps_stopping(self) -> bool:
        """The first call asks podman. Returns False once the program has ended, or podman has given up."""
        self.stopping = self.stopping or threading.Thread(target=succeeds, args=("podman", "stop", "-i", self.title))
        if self.stopping.ident is None:
            self.stopping.start()
        return bool(self.pid) and self.stopping.is_alive()

    def run_once(self):
        """Returns its exit code."""
        from relais_stacks.names import NameServer

        if not self.is_made():
            self.make()
        pid, process, resolv_conf, _ = self.made
        proxies, names = [], NameServer(pid)
        try:
            self.start_names(names, resolv_conf)
            proxies.extend(self.stack.proxies.start(pid, each) for each in self.stack.facts["servers"])
            if not self.await_others():
                return 0
            self.pid, self.may_run = pid, True
            run("podman", "start", self.title)
            self.started.set()
            names.serve_until(process)
            self.may_run = False
            return 0 if self.stack.ending.is_set() else int(run("podman", "wait", self.title))
        finally:
            self.forget()
            names.stop()
            for each in proxies:
                each.kill()
                each.wait()

    def start_names(self, names: "NameServer", resolv_conf: str) -> None:
        """Most programs need only /etc/hosts, so the container starts in any case."""
        from relais_stacks import programs

        try:
            if resolv_conf:
                names.start(self.hosts(), resolv_conf)
        except (programs.Failed, OSError) as why:
            say(f"{self.name} finds the other containers only in /etc/hosts: {why}")

    def hosts(self) -> list[tuple[str, str]]:
        own = [(name, each.ip) for each in self.stack.containers.values() for name in each.facts["names"]]
        return own + [(name, SERVERS) for each in self.stack.facts["servers"] for name in each["names"]]

    def await_others(self):
        """Returns False where the stack ends before."""
        waits = [("", self.stack.may_start.is_set)]
        for name, what in self.facts["after"].items():
            other = self.stack.containers[name]
            signs = {"started": other.started.is_set, "completed": other.completed.is_set}
            if name not in self.stack.later:
                waits.append((f"{name} is {what}", signs.get(what, other.is_well)))
        for text, is_done in waits:
            told = time.monotonic()
            while not is_done():
                if self.stack.ending.wait(0.5 if text.endswith("healthy") else 0.05):
                    return False
                if text and time.monotonic() - told > 30:
                    told = time.monotonic()
                    say(f"{self.name} waits until {text}")
        return not self.stack.ending.is_set()

    def is_well(self):
        if not self.pid or not self.started.is_set():
            return False
        try:
            run("podman", "healthcheck", "run", self.title)
            return True
        except Failed as why:
            return "no defined healthcheck" in str(why)

    def has_requests(self) -> bool:
        """Whether a visitor waits for an answer at a published port."""
        ports = " or ".join(f"sport = :{each['target']}" for each in self.facts["ports"])
        if not ports or not self.pid:
            return False
        inside = ("nsenter", f"--target={self.pid}", "--net")
        try:
            found = run(*inside, "ss", "-HtnOi", "state", "established", f"( {ports} )")
        except Failed:
            return False
        return any(map(is_at_work, found.splitlines()))

    def file(self, kind):
        return f"{self.stack.work}/{self.name}.{kind}{'' if kind == 'stopped' else self.stack.slot}"

    def needs_init(self) -> bool:
        """Process 1 gets only signals that it handles, so each stop would take 10 s. But s6 has to be process 1."""
        from relais_stacks.images import has_own_init

        options = self.facts["options"]
        if any(each.startswith("--init=") for each in options):
            return False
        config = json.loads(run("podman", "image", "inspect", "--format={{json .Config}}", self.facts["pin"]))
        return not has_own_init(config, options, self.facts["command"])

    def create(self):
        stack, facts = self.stack, self.facts
        # Values stay out of the process list. The file has a line for each, and podman reads none over 64 KiB.
        long = {
            name: value for name, value in facts["environment"].items()
            if "\n" in value or "\r" in value or len(value.encode()) > 60_000
        }
        with open(self.file("env"), "w") as file:
            file.writelines(f"{name}={value}\n" for name, value in facts["environment"].items() if name not in long)
        ports = [] if stack.is_trial else [{**each, "published": ""} if stack.slot else each for each in facts["ports"]]
        run(
            "podman", "create", "--replace", "--pull=never", "--image-volume=ignore", f"--name={self.title}",
            *(["--init"] if self.needs_init() else []), "--cgroup-parent=stacks.slice",
            f"--label=relais.stack={stack.name}", f"--pidfile={self.file('pid')}", "--cgroups=no-conmon",
            "--log-driver=journald", f"--network={stack.network}", f"--ip={self.ip}", f"--hostname={self.name}",
            # As with Docker, each user may listen on port 80.
            "--sysctl=net.ipv4.ip_unprivileged_port_start=0", *limits(),
            f"--env-file={self.file('env')}", *(f"--env={name}" for name in long),
            *(f"--add-host={name}:{ip}" for name, ip in self.hosts()),
            *(f"--publish={each['ip'] or '0.0.0.0'}:{each['published']}:{each['target']}/{each['protocol']}"
              for each in ports),
            *(word for each in facts["mounts"] for word in self.mount(each)),
            *(each.replace(":host-gateway", f":{stack.gateway}") for each in facts["options"]),
            facts["pin"], *facts["command"],
            env={**os.environ, **long},
        )

    # ---- Its volumes ----
    def path_of(self, mount):
        return {
            "copied": f"/srv/volumes/{self.stack.service}/",
            "cache": f"/var/cache/relais-stacks/{self.stack.service}/",
            "file": f"{self.stack.work}/files{self.stack.slot}/",
            "node": "",
        }[mount["kind"]] + mount["from"]

    def mount(self, mount):
        path = self.path_of(mount)
        if mount["kind"] == "node" and not os.path.exists(path):
            return []
        if mount["kind"] in ("copied", "cache"):
            refuse_link(path)
        if "below" in mount:
            path = folder_inside(path, mount["below"])
        mode = "ro" if mount["isReadOnly"] else "O" if self.stack.is_trial and os.path.isdir(path) else "rw"
        return [f"--volume={path}:{mount['to']}:{mode}"]

    def make_folders(self):
        owner = self.stack.facts.get("owner")
        for mount in self.facts["mounts"]:
            path = self.path_of(mount)
            if mount["kind"] not in ("copied", "cache"):
                continue
            refuse_link(path)
            if os.path.isdir(path):
                continue
            if mount["kind"] == "copied" and not os.path.isdir(os.path.dirname(path)):
                raise Failed(f"{os.path.dirname(path)} is not there")
            # Only root can change what is in there.
            draft = f"/var/cache/relais-stacks/.new-{self.title}"
            shutil.rmtree(draft, ignore_errors=True)
            os.makedirs(os.path.dirname(path), mode=0o700, exist_ok=True)
            os.makedirs(os.path.dirname(draft), mode=0o700, exist_ok=True)
            is_filled = mount.get("isFilled") and self.copy_from_image(mount["to"], draft)
            if not is_filled:
                os.mkdir(draft)
                os.chmod(draft, 0o755 if mount["kind"] == "copied" else 0o777)
            # Files of the image keep their owners, as with Docker, unless compose.yaml asks for another user.
            if self.stack.facts.get("keepsOwners"):
                user = self.user_numbers()
                if not is_filled or self.asked_user() and not user.startswith("0:"):
                    run("chown", "-hR", user, draft)
            elif mount["kind"] == "copied" or self.facts.get("writes"):
                run("chown", "-hR", f"{owner}:{owner}", draft)
            # A folder that is there is never filled again, also if a power cut has emptied its files.
            run("sync", "-f", draft)
            run("mv", "-T", draft, path)
            run("sync", "-f", path)

    def asked_user(self) -> str:
        users = [each.removeprefix("--user=") for each in self.facts["options"] if each.startswith("--user=")]
        return users[-1] if users else ""

    def user_numbers(self) -> str:
        """Returns USER:GROUP of its first process."""
        from relais_stacks.images import accounts_in, numbers_of

        pin = self.facts["pin"]
        user = self.asked_user() or run("podman", "image", "inspect", "--format={{.Config.User}}", pin)
        top = run("podman", "image", "mount", pin)
        try:
            return numbers_of(user, *(accounts_in(top, name) for name in ("passwd", "group")))
        finally:
            succeeds("podman", "image", "unmount", pin)

    def copy_from_image(self, inner, to):
        top = run("podman", "image", "mount", self.facts["pin"])
        try:
            source = os.path.realpath(top + inner)
            if not source.startswith(os.path.realpath(top) + "/") or not os.path.isdir(source):
                return False
            run("cp", "-aT", source, to)
            return True
        finally:
            succeeds("podman", "image", "unmount", self.facts["pin"])


def identity_of(path: str) -> tuple[int, int] | None:
    try:
        found = os.stat(path)
    except OSError:
        return None
    return found.st_dev, found.st_ino


def is_at_work(connection: str) -> bool:
    """Reads a line of ss(8), which leaves out zeros. An open connection is at rest once the server has spoken last."""
    unread, unsent = map(int, connection.split()[:2])
    figures = {name: int(value) for name, value in re.findall(r"\b(\w+):(\d+)\b", connection)}
    if "bytes_sent" not in figures:
        return "bytes_received" in figures
    return unread + unsent > 0 or figures.get("lastrcv", 0) + 20 + 2 * figures.get("rtt", 0) < figures.get("lastsnd", 0)


def limits():
    """podman asks for more than a machine may allow that is a container itself."""
    with open("/proc/self/status") as file:
        rights = int(next(line for line in file if line.startswith("CapEff")).split()[1], 16)
    # CAP_SYS_RESOURCE
    if rights >> 24 & 1:
        return []
    files, processes = (resource.getrlimit(each)[1] for each in (resource.RLIMIT_NOFILE, resource.RLIMIT_NPROC))
    return [f"--ulimit=nofile={files}:{files}", f"--ulimit=nproc={processes}:{processes}"]
