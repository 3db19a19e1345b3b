"""The two repositories of restic. Debian 12 has its version 0.14, so nothing newer is used."""

import glob
import hashlib
import os
import re
import signal
import socket
import stat
import threading
from collections.abc import Callable, Sequence
from contextlib import suppress

from relais.contracts.offsite import Store
from relais.offsite.disk import read_record, stats
from relais.offsite.programs import Refused, find_reason
from relais.offsite.state import ETC, HOME, PROGRAMS, ROOT, SETTINGS
from relais.system.process import DEVNULL, PIPE, Process, Stream, TimedOut, attempt, start

REPOSITORIES = ("all", "log")
CACHE = f"{ROOT}/var/cache/relais-offsite"
# restic tries again for a quarter of an hour, and the next turn is in seconds.
MOST_RETRIES = 5
# Another restic has removed its lock since this one listed it. restic retries for up to a minute, and then continues.
# It is not started again instead: version 0.14 leaves its own lock if it is interrupted while it reads the others.
REMOVED_LOCK = re.compile(rb"Load\(<lock/\w+>.* does not exist")
LOCKED = "The store is locked"
NO_REPOSITORY = "The store has no backups. If it was emptied, begin again: relais backup now"


class Access:
    """The folder with the address, the password and the keys of the store. A restore has its own."""

    def __init__(self) -> None:
        self.use(ETC, f"{HOME}/known_hosts")

    def use(self, folder: str, known_hosts: str) -> None:
        self.folder, self.known_hosts = folder, known_hosts
        self.store: Store = read_record(f"{folder}/store.json", {})

    def export_s3_keys(self) -> None:
        os.environ.update(read_record(f"{self.folder}/s3.json", {}))


ACCESS = Access()


def restic(
    repository: str,
    *words: str,
    reads: bool = False,
    stdin: Stream = DEVNULL,
    limit_s: float = 86400,
    forgives: str | None = None,
) -> str:
    """Returns what it prints. `forgives` matches the errors with which an incomplete snapshot is good enough.

    A restic that was killed leaves its lock. `unlock` removes only those of ended processes on this machine, and
    those that were not renewed for 30 minutes.
    """
    command = restic_words(repository, *words, reads=reads)
    try:
        return run_restic(repository, command, stdin, limit_s, forgives)
    except Refused as why:
        if not str(why).startswith(LOCKED):
            raise
        with suppress(Refused):
            run_restic(repository, restic_words(repository, "unlock"), DEVNULL, 120, None)
        # A part of the input may have been read.
        if stdin != DEVNULL:
            raise
    return run_restic(repository, command, stdin, limit_s, forgives)


def restic_words(repository: str, *words: str, reads: bool = False) -> list[str]:
    """Reading takes no lock: it has to work where the store is full."""
    store = ACCESS.store
    if store["kind"] == "arbiter":
        way = ["-o", f"rclone.program={' '.join(ssh_words())}", "-o", f"rclone.args={'read' if reads else 'add'}"]
        place = f"rclone:{repository}"
    elif store["kind"] == "sftp":
        way = ["-o", f"sftp.command={' '.join(ssh_words())} -s sftp"]
        place = f"sftp:store:{store['path']}/{repository}"
    else:
        way = []
        place = f"{store['url']}/{repository}"
    local = ["--password-file", f"{ACCESS.folder}/password", "--cache-dir", CACHE]
    return ["restic", "--repo", place, *way, *local, *(["--no-lock"] if reads else []), *words]


def ssh_words() -> list[str]:
    """The store's key is accepted at the first contact, which `relais apply` makes."""
    store = ACCESS.store
    assert store["kind"] != "s3"
    options = [
        *("BatchMode=yes", "IdentitiesOnly=yes", "LogLevel=ERROR", "StrictHostKeyChecking=accept-new"),
        f"UserKnownHostsFile={ACCESS.known_hosts}",
        *("ConnectTimeout=10", "ServerAliveInterval=10", "ServerAliveCountMax=3"),
    ]
    login = ["-i", f"{ACCESS.folder}/key", "-p", str(store["port"]), "-l", store["user"], store["host"]]
    return ["ssh", "-F", "/dev/null", *(f"-o{each}" for each in options), *login]


def run_restic(repository: str, command: Sequence[str], stdin: Stream, limit_s: float, forgives: str | None) -> str:
    refuse_silent_s3()
    lines: list[str] = []
    with start(*command, stdin=stdin, stdout=PIPE, stderr=PIPE) as process:
        assert process.stdout is not None
        listener = threading.Thread(target=collect_errors, args=(process, lines), daemon=True)
        timer = run_later(limit_s, lambda: interrupt(process))
        listener.start()
        try:
            output = process.stdout.read().decode(errors="replace")
        except BaseException:
            interrupt(process)
            raise
        finally:
            timer.cancel()
        process.wait()
        listener.join(5)
    errors = [line for line in lines if line.startswith(("error", '{"message_type":"error"'))]
    if process.returncode == 3 and forgives and errors and all(re.search(forgives, line) for line in errors):
        return output
    if process.returncode != 0:
        raise Refused(explain(lines + ask_ssh_why(lines), repository))
    return output


def collect_errors(process: Process, lines: list[str]) -> None:
    for line in process.stderr or ():
        if REMOVED_LOCK.search(line):
            continue
        lines.append(line.decode(errors="replace").strip())
        if b"retrying after" in line and sum("retrying after" in each for each in lines[-50:]) >= MOST_RETRIES:
            interrupt(process)


def run_later(seconds: float, work: Callable[[], None]) -> threading.Timer:
    timer = threading.Timer(seconds, work)
    timer.daemon = True
    timer.start()
    return timer


def interrupt(process: Process) -> None:
    """At SIGINT restic removes its lock."""
    process.send_signal(signal.SIGINT)
    run_later(15, process.kill)


def refuse_silent_s3() -> None:
    """restic would wait for minutes without a word."""
    store = ACCESS.store
    if store["kind"] == "s3" and not any(name.lower().endswith("_proxy") for name in os.environ):
        try:
            socket.create_connection((store["host"], store["port"]), 10).close()
        except OSError as error:
            raise Refused(f"The store does not answer ({error.strerror or error}).") from None


def repair_cache() -> None:
    """restic does not sync its cache, so a power cut may cut its last files short. Their names are their digests."""
    paths = [path for path in glob.glob(f"{CACHE}/**", recursive=True) if re.search(r"/\w+/[0-9a-f]{64}$", path)]
    written = {path: found.st_mtime for path in paths for found in stats(path) if stat.S_ISREG(found.st_mode)}
    last = max(written.values(), default=0)
    for path in (path for path, at in written.items() if at > last - 600):
        with suppress(FileNotFoundError), open(path, "rb") as file:
            if hashlib.file_digest(file, "sha256").hexdigest() != os.path.basename(path):
                os.remove(path)


# ---- Why it has failed ----
def ask_ssh_why(lines: list[str]) -> list[str]:
    """If ssh gets no login, restic may end before it has passed on the reason. Returns the lines that it lacks."""
    text = "\n".join(lines)
    has_no_login = re.search(r"unable to start the sftp session|error talking HTTP to rclone", text)
    if not has_no_login or re.search(r"^(subprocess ssh|rclone): ", text, re.MULTILINE):
        return []
    with suppress(TimedOut):
        ended = attempt(*ssh_words(), "-s", "sftp", limit_s=20)
        # ssh(1) has this code for its own errors.
        if ended.code == 255:
            return ended.error.splitlines()
    return []


def explain(lines: list[str], repository: str) -> str:
    """Returns one sentence for the lines that restic, ssh and the store have printed."""
    text = "\n".join(lines)
    known = [
        (r"The store is full[^\n]*", "{}"),
        (r"(?i)no space left|quota|insufficient storage|storagefull", "The store is full ({})."),
        (r"wrong password", "The store has backups with another password. To bring them back: relais restore"),
        (r"Host key verification failed", f"The store has another ssh key. If that is right: rm {ACCESS.known_hosts}"),
        (r"Permission denied \(.*\)", "The store does not accept the key of the nodes. To see it: relais backup key"),
        (r"ssh: [^\n]*", "The store does not answer ({})."),
        (r"already locked", explain_lock(text, repository)),
        (r"(?i)access denied|access key|signature[^\n]*match", "The store refuses the keys for S3 ({})."),
        (r"(config/?>?\S*:? .*|repository )(does not exist|no such file)|does not exist\.?\s+Is there", NO_REPOSITORY),
    ]
    for pattern, sentence in known:
        if found := re.search(pattern, text):
            return sentence.replace("{}", found.group(0).strip())
    retried = [line for line in lines if "retrying after" in line]
    if not retried:
        return find_reason(text) or "restic did not finish in time."
    # A retry may have succeeded. But after an interrupt, only the retry has the cause.
    fatal = [line for line in lines if "Fatal: " in line and "context canceled" not in line]
    return (fatal or retried)[-1][:400]


def explain_lock(text: str, repository: str) -> str:
    """Only the machine of a lock can see that its process has ended. An arbiter does that itself."""
    found = re.search(r"already locked (?:exclusively )?by PID (\d+) on ([\w.-]+)", text)
    if not found:
        return f"{LOCKED}: it is being cleaned up or checked."
    pid, host = found.groups()
    message = f"{LOCKED} by process {pid} on {host}. If that was killed, its lock ends within 30 minutes."
    if host.split(".")[0] not in [node.split(".")[0] for node in SETTINGS.get("nodes", [])]:
        return message
    return f"{message} To end it at once, type on {host}: {PROGRAMS}/offsite restic {repository} unlock"
