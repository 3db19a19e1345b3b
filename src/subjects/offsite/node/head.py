#!/usr/bin/python3 -B
# Made by relais: sends backups to the store off the site, and fetches them from there. See docs/backups.md
#
#   offsite run                  for relais-offsite.service: sends whatever changes, if it is this node's turn
#   offsite connect [first]      fails unless the store accepts this node. With first, it prepares an empty store
#   offsite now                  sends the newest backup of the database, its log and the files
#   offsite list                 prints as JSON which moments can be restored
#   offsite start WHAT WHEN      starts a second database server with a moment, for relais backup restore.
#                                WHEN is a time as date(1) reads it, or before-drop. The engine may follow
#   offsite test                 restores everything from the store next to what is in use, and compares it
#   offsite clean                deletes from the store what is too old, or replaced by newer snapshots
#   offsite restic all|log ...   runs restic on one of the two repositories, such as: offsite restic all snapshots
#
# The repository "all" has the files, and the nightly backups of the database. Here these are called bases.
# The repository "log" has the database's log. Each of its snapshots has all of the log since one base of the same node.
# So a node needs nothing of another one to continue, and the newest snapshot of a base makes the older ones needless.
import datetime, fcntl, glob, hashlib, json, os, pwd, re, shutil, signal, socket, stat, struct, subprocess, sys
import tempfile, threading, time
from contextlib import contextmanager, suppress
from functools import partial

ROOT = os.environ.get("RELAIS_ROOT", "")
ETC = f"{ROOT}/etc/relais/offsite"
# The same on all nodes. `relais restore` gives it to new ones, with a second line that counts the restores.
SITE_FILE = f"{ROOT}/etc/relais/offsite-site/id"
HOME = f"{ROOT}/var/lib/relais-offsite"
PROGRAMS = f"{ROOT}/usr/local/lib/relais"
# Bytes that are never taken from a disk: a full one stops the database.
SPARE = 1 << 30


class Refused(Exception):
    """Its text is for the admin."""


FAILURES = (Refused, OSError, subprocess.SubprocessError)


# ---- Files and programs ----
def read_text(path):
    with open(path, errors="replace") as file:
        return file.read()


def read_json(path, missing=None):
    try:
        return json.loads(read_text(path))
    except (FileNotFoundError, ValueError):
        return missing


def write_json(path, value):
    """Whole, or not at all, also after a power cut."""
    os.makedirs(os.path.dirname(path), 0o700, exist_ok=True)
    with open(f"{path}.new", "w") as file:
        json.dump(value, file, sort_keys=True)
        file.flush()
        os.fsync(file.fileno())
    os.replace(f"{path}.new", path)
    sync(os.path.dirname(path))


def sync(*paths: str) -> None:
    """Waits until these files or folders are on the disk."""
    for path in paths:
        file = os.open(path, os.O_RDONLY | os.O_NONBLOCK)
        try:
            os.fsync(file)
        finally:
            os.close(file)


def run(*words, limit=None, **options):
    """Returns what the program prints."""
    done = subprocess.run(words, capture_output=True, text=True, errors="replace", timeout=limit, **options)
    if done.returncode != 0:
        raise Refused(last_words(done.stderr) or f"{words[0]} failed.")
    return done.stdout


def succeeds(*words):
    with suppress(*FAILURES):
        run(*words, limit=30)
        return True
    return False


def pipe(producer, consumer):
    """Fails if one of the two does."""
    with tempfile.TemporaryFile("w+", errors="replace") as errors:
        with subprocess.Popen(consumer, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=errors) as reader:
            done = subprocess.run(producer, stdout=reader.stdin, stderr=subprocess.PIPE, text=True, errors="replace")
        errors.seek(0)
        ends = [(done.returncode, done.stderr), (reader.returncode, errors.read())]
    if any(code != 0 for code, _ in ends):
        why = " ".join(last_words(said) for code, said in ends if code != 0).strip()
        raise Refused(why or f"{producer[0]} | {consumer[0]} failed.")


def last_words(said):
    lines = [line.strip() for line in said.splitlines() if line.strip()]
    return next((line for line in lines if re.match(r"ERROR|FATAL|Fatal", line)), lines[-1] if lines else "")[:400]


def as_user(name):
    return ["setpriv", f"--reuid={name}", f"--regid={name}", "--clear-groups"]


def free_bytes(path):
    return shutil.disk_usage(path).free


@contextmanager
def alone(job):
    """Waits until no other thread or process does this job."""
    os.makedirs(HOME, 0o700, exist_ok=True)
    with open(f"{HOME}/{job}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


# ---- Settings, and the state that `relais status` reads ----
SETTINGS = read_json(f"{ETC}/settings.json", {})
STORE = read_json(f"{ETC}/store.json", {})


def state():
    return read_json(f"{HOME}/state.json", {})


@contextmanager
def changed_state():
    with alone("state"):
        now = state()
        yield now
        if now != state():
            write_json(f"{HOME}/state.json", now)


def note(**values):
    with changed_state() as now:
        now.update(values)


def note_trouble(job, why):
    """None: it is over."""
    with changed_state() as now:
        troubles = now.setdefault("troubles", {})
        before = troubles.pop(job, {})
        if why is not None:
            troubles[job] = {"since": before.get("since", int(time.time())), "why": why}
    if why != before.get("why"):
        print(f"{job}: {why or 'works again'}", file=sys.stderr, flush=True)
