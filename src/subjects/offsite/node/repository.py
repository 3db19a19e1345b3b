# ---- The two repositories of restic. Debian 12 has its version 0.14, so nothing newer is used. ----
REPOSITORIES = ("all", "log")
KNOWN_HOSTS = f"{HOME}/known_hosts"
CACHE = f"{ROOT}/var/cache/relais-offsite"
# restic tries again for a quarter of an hour, and the next turn is in seconds.
MOST_RETRIES = 5


def ssh():
    """The store's key is accepted at the first contact, which `relais apply` makes."""
    options = [
        *("BatchMode=yes", "IdentitiesOnly=yes", "LogLevel=ERROR", "StrictHostKeyChecking=accept-new"),
        *(f"UserKnownHostsFile={KNOWN_HOSTS}", "ConnectTimeout=10", "ServerAliveInterval=10", "ServerAliveCountMax=3"),
    ]
    login = ["-i", f"{ETC}/key", "-p", str(STORE["port"]), "-l", STORE["user"], STORE["host"]]
    return ["ssh", "-F", "/dev/null", *(f"-o{each}" for each in options), *login]


def restic_words(repository, *words, reads=False):
    """Reading takes no lock: it has to work where the store is full."""
    if STORE["kind"] == "arbiter":
        way = ["-o", f"rclone.program={' '.join(ssh())}", "-o", f"rclone.args={'read' if reads else 'add'}"]
        place = f"rclone:{repository}"
    elif STORE["kind"] == "sftp":
        way = ["-o", f"sftp.command={' '.join(ssh())} -s sftp"]
        place = f"sftp:store:{STORE['path']}/{repository}"
    else:
        way = []
        place = f"{STORE['url']}/{repository}"
    local = ["--password-file", f"{ETC}/password", "--cache-dir", CACHE]
    return ["restic", "--repo", place, *way, *local, *(["--no-lock"] if reads else []), *words]


def restic(repository, *words, reads=False, stdin=subprocess.DEVNULL, limit=86400, forgives=None):
    """Returns what it prints. `forgives` matches the errors with which an incomplete snapshot is good enough.
    A restic that was killed leaves its lock. `unlock` removes only those of ended processes on this machine, and
    those that were not renewed for 30 minutes.
    """
    try:
        return run_restic(repository, words, reads, stdin, limit, forgives)
    except Refused as why:
        if not str(why).startswith(LOCKED):
            raise
        with suppress(Refused):
            run_restic(repository, ["unlock"], False, subprocess.DEVNULL, 120, None)
        # A part of the input may have been read.
        if stdin != subprocess.DEVNULL:
            raise
    return run_restic(repository, words, reads, stdin, limit, forgives)


def run_restic(repository, words, reads, stdin, limit, forgives):
    refuse_silent_s3()
    said = []
    with subprocess.Popen(
        restic_words(repository, *words, reads=reads),
        **{"stdin": stdin, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True, "errors": "replace"},
    ) as process:

        def listen():
            for line in process.stderr:
                said.append(line.strip())
                if "retrying after" in line and sum("retrying after" in each for each in said[-50:]) >= MOST_RETRIES:
                    interrupt(process)

        listener, timer = threading.Thread(target=listen, daemon=True), later(limit, interrupt, process)
        listener.start()
        try:
            printed = process.stdout.read()
        except BaseException:
            interrupt(process)
            raise
        finally:
            timer.cancel()
        process.wait()
        listener.join(5)
    errors = [line for line in said if line.startswith(("error", '{"message_type":"error"'))]
    if process.returncode == 3 and forgives and errors and all(re.search(forgives, line) for line in errors):
        return printed
    if process.returncode != 0:
        raise Refused(explain(said + ask_ssh_why(said), repository))
    return printed


def ask_ssh_why(said: list[str]) -> list[str]:
    """If ssh gets no login, restic may end before it has passed on the reason. Returns the lines that it lacks."""
    text = "\n".join(said)
    has_no_login = re.search(r"unable to start the sftp session|error talking HTTP to rclone", text)
    if not has_no_login or re.search(r"^(subprocess ssh|rclone): ", text, re.MULTILINE):
        return []
    with suppress(subprocess.TimeoutExpired):
        ended = subprocess.run([*ssh(), "-s", "sftp"], input="", capture_output=True, errors="replace", timeout=20)
        # ssh(1) has this code for its own errors.
        if ended.returncode == 255:
            return ended.stderr.splitlines()
    return []


def repair_cache() -> None:
    """restic does not sync its cache, so a power cut may cut its last files short. Their names are their digests."""
    paths = [path for path in glob.glob(f"{CACHE}/**", recursive=True) if re.search(r"/\w+/[0-9a-f]{64}$", path)]
    written = {path: found.st_mtime for path in paths for found in stats(path) if stat.S_ISREG(found.st_mode)}
    last = max(written.values(), default=0)
    for path in (path for path, at in written.items() if at > last - 600):
        with suppress(FileNotFoundError), open(path, "rb") as file:
            if hashlib.file_digest(file, "sha256").hexdigest() != os.path.basename(path):
                os.remove(path)


def later(seconds, work, *values):
    timer = threading.Timer(seconds, work, values)
    timer.daemon = True
    timer.start()
    return timer


def interrupt(process):
    """At SIGINT restic removes its lock."""
    process.send_signal(signal.SIGINT)
    later(15, process.kill)


def refuse_silent_s3():
    """restic would wait for minutes without a word."""
    if STORE["kind"] == "s3" and not any(name.lower().endswith("_proxy") for name in os.environ):
        try:
            socket.create_connection((STORE["host"], STORE["port"]), 10).close()
        except OSError as error:
            raise Refused(f"The store does not answer ({error.strerror or error}).") from None


LOCKED = "The store is locked"
NO_REPOSITORY = "The store has no backups. If it was emptied, begin again: relais backup now"


def explain(said, repository):
    """Returns one sentence for the lines that restic, ssh and the store have printed."""
    text = "\n".join(said)
    known = [
        (r"The store is full[^\n]*", "{}"),
        (r"(?i)no space left|quota|insufficient storage|storagefull", "The store is full ({})."),
        (r"wrong password", "The store has backups with another password. To bring them back: relais restore"),
        (r"Host key verification failed", f"The store has another ssh key. If that is right: rm {KNOWN_HOSTS}"),
        (r"Permission denied \(.*\)", "The store does not accept the key of the nodes. To see it: relais backup key"),
        (r"ssh: [^\n]*", "The store does not answer ({})."),
        (r"already locked", explain_lock(text, repository)),
        (r"(?i)access denied|access key|signature[^\n]*match", "The store refuses the keys for S3 ({})."),
        (r"(config/?>?\S*:? .*|repository )(does not exist|no such file)|does not exist\.?\s+Is there", NO_REPOSITORY),
    ]
    for pattern, sentence in known:
        if found := re.search(pattern, text):
            return sentence.replace("{}", found.group(0).strip())
    retried = [line for line in said if "retrying after" in line]
    return (retried[-1][:400] if retried else last_words(text)) or "restic did not finish in time."


def explain_lock(text: str, repository: str) -> str:
    """Only the machine of a lock can see that its process has ended. An arbiter does that itself."""
    found = re.search(r"already locked (?:exclusively )?by PID (\d+) on ([\w.-]+)", text)
    if not found:
        return f"{LOCKED}: it is being cleaned up or checked."
    pid, host = found.groups()
    said = f"{LOCKED} by process {pid} on {host}. If that was killed, its lock ends within 30 minutes."
    if host.split(".")[0] not in [node.split(".")[0] for node in SETTINGS.get("nodes", [])]:
        return said
    return f"{said} To end it at once, type on {host}: {PROGRAMS}/offsite restic {repository} unlock"


# ---- Snapshots ----
# Tags: kind (files, base or log), site, restores, node, at (seconds since 1970), era, and base (NODE/NAME) with since.
# A second database has its engine in the kind: base-mariadb, log-mariadb.
# The era counts up whenever another node begins to send, so that no clock decides which snapshot is the newest.
def back_up(repository, tags, *words, **options):
    """Returns restic's summary, with the id of the new snapshot."""
    tags = {"site": site(), "restores": restores(), "node": SETTINGS["node"], **tags}
    listed = ",".join(f"{name}={value}" for name, value in tags.items())
    printed = restic(repository, "backup", "--json", "--quiet", "--host", "relais", "--tag", listed, *words, **options)
    return json.loads(printed.strip().splitlines()[-1])


def back_up_changes(repository, tags, *words, **options):
    """Returns the id. It names the snapshot before, so that restic need not read all of them to find that."""
    key = f"parent of {repository}" + "".join(tags["kind"].partition("-")[1:])
    parent = state().get(key)
    note(**{key: None})
    summary = back_up(repository, tags, *(["--parent", parent] if parent else []), *words, **options)
    note(**{key: summary["snapshot_id"]})
    return summary["snapshot_id"]


def site():
    return read_text(SITE_FILE).split()[0]


def restores():
    return int([*read_text(SITE_FILE).split(), 0][1])


def snapshots(repository):
    """Those of relais, the oldest first."""
    found = []
    for each in json.loads(restic(repository, "snapshots", "--json", reads=True, limit=900)) or []:
        tags = dict(tag.split("=", 1) for tag in each.get("tags") or [] if "=" in tag)
        if "kind" in tags:
            numbers = {name: int(tags.get(name, 0)) for name in ("at", "era", "since", "restores")}
            found.append({**tags, **numbers, "id": each["id"]})
    return sorted(found, key=lambda each: (each["era"], each["at"]))


def of_kind(kind, found):
    return [each for each in found if each["kind"] == kind]


# ---- The command connect ----
def connect(order=""):
    if STORE["kind"] == "arbiter":
        # A new arbiter has another key, and relais has just logged in there.
        with suppress(FileNotFoundError):
            os.remove(KNOWN_HOSTS)
    if order == "first":
        prepare_store()
    else:
        restic("log", "cat", "config", reads=True, limit=120)
    if state().get("store") != STORE["name"]:
        with changed_state() as now:
            now.clear()
            now["store"] = STORE["name"]
    for engine in ENGINES:
        engine.forget_if_unlogged()


def prepare_store():
    for repository in REPOSITORIES:
        try:
            restic(repository, "cat", "config", reads=True, limit=120)
        except Refused as why:
            if str(why) != NO_REPOSITORY:
                raise
            # restic looks again itself, and refuses where there is one.
            restic(repository, "init", limit=300)
    refuse_other_site(snapshots("all"))
    # Adding is tried, too.
    restic("log", "list", "keys", limit=120)


def refuse_other_site(found):
    """New machines with an empty database must not look like the newest state, and neither must old ones."""
    others = [each for each in found if each["site"] != site()]
    if others:
        raise Refused(
            f"The store has backups that other machines sent until {time_text(others[-1]['at'])}. "
            f"To bring them back: relais restore --from {STORE['name']} NODE NODE. "
            "For a new site, take another folder in the store, or on an arbiter write backups: arbiter/NAME"
        )
    if any(each["restores"] > restores() for each in found):
        raise Refused("This site was restored on other machines, so the data here are old. Switch this machine off.")


def time_text(at):
    return time.strftime("%Y-%m-%d %H:%M:%S %Z", time.localtime(at))


def restic_by_hand(repository, *words):
    reads = words[:1] in (("snapshots",), ("ls",), ("find",), ("dump",), ("restore",), ("stats",), ("diff",), ("cat",))
    os.execvp("restic", restic_words(repository, *words, reads=reads))
