#!/usr/bin/python3
# Made by relais: brings a site back from the store of its backups, on a new machine. See docs/backups.md
#
# Each command reads its order from standard input, and prints its answer in the last line, both as JSON:
#
#   restore find       chooses the snapshots, and says what they have
#   restore inspect    says what is in the way here, and which old addresses answer
#   restore newest     names the newest snapshots: an old machine that still runs sends more
#   restore begin      notes the snapshots, so that a run that is cut off continues with the same ones
#   restore settings   accounts, keys, and the settings of the database server
#   restore files      the folders
#   restore database   the database, in a plain server of Debian
#   restore unlock     removes the locks of the old machines from the store
#   restore pack       prints the files that relais had copied to a site, for the admin's folder
#   restore sources    the sources of packages
#   restore server     the accounts of people, and the files in /etc
#   restore jobs       cron jobs, when their data are back
#   restore start      for a single server: its units
#
# It only reads the store. offsite.py next to it is the program that has sent the backups.
import fcntl, filecmp, functools, glob, grp, json, os, pwd, re, shutil, signal, socket, sqlite3, stat, subprocess, sys
import struct, time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress

import offsite
from offsite import FAILURES, Refused, of_kind, read_json, read_text, restic, run, succeeds, time_text, write_json
from offsite import first_usable, newest_first

ROOT = offsite.ROOT
# With the password and the key for the store. It is gone with the next boot.
HERE = os.path.dirname(os.path.abspath(__file__))
HOME = f"{ROOT}/var/lib/relais-restore"
# /etc, /var/lib/relais and the cron jobs of the old machine that sent the backup.
OLD = f"{HOME}/old"
# Files that this machine had where the backup belongs.
BEFORE = f"{HOME}/before"
STATE = f"{HOME}/state.json"


# ---- How far this machine is ----
def state():
    return read_json(STATE, {"done": []})


def is_done(part):
    return part in state()["done"]


def is_rehearsal() -> bool:
    """The real site still runs, and this machine must not act in its name."""
    return state().get("run", "").startswith("rehearsal-")


def note_done(part: str, *folders: str) -> None:
    """A part counts once it is on the disk: in /etc, /var/lib or these folders, which may be disks of their own."""
    save_to_disk(f"{ROOT}/etc", f"{ROOT}/var/lib", *folders)
    # Files and database come back side by side, and both note their parts.
    with open(f"{HERE}/state.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        write_json(STATE, {**state(), "done": [*state()["done"], part]})


def save_to_disk(*folders: str) -> None:
    """restic, tar and cp do not wait for the disk."""
    run("sync", "--file-system", "--", ROOT or "/", *filter(os.path.exists, folders))


def say(text):
    print(text, flush=True)


# ---- The old machine ----
def fetch_old(snapshot):
    if read_json(f"{OLD}/snapshot.json") == snapshot:
        return
    offsite.fetch_machine(snapshot, OLD)
    save_to_disk(OLD)
    write_json(f"{OLD}/snapshot.json", snapshot)


def about():
    return read_json(OLD + offsite.ABOUT)


def old_text(path):
    return read_text(OLD + path) if os.path.isfile(OLD + path) else ""


# ---- Nothing is deleted ----
def names_in(folder):
    """Without what belongs to the file system, or to this program."""
    names = os.listdir(folder) if os.path.isdir(folder) else []
    return sorted(name for name in names if name != "lost+found" and not name.startswith(".relais-restore"))


def set_aside(path):
    kept = BEFORE + path
    while os.path.lexists(kept):
        kept += "+"
    os.makedirs(os.path.dirname(kept), 0o700, exist_ok=True)
    run("mv", "-T", "--", path, kept)


def is_folder(path):
    return os.path.isdir(path) and not os.path.islink(path)


def make_room(folder, spared=()):
    """Folders stay: one of them may be a disk."""
    for path in (f"{folder}/{name}" for name in names_in(folder)):
        if not is_folder(path):
            set_aside(path)
        elif os.path.realpath(path) not in spared:
            make_room(path, spared)


def make_room_for(source: str, folder: str) -> None:
    """Other files stay, such as the agent of the new machine's provider."""
    for name in names_in(source):
        one, other = f"{source}/{name}", f"{folder}/{name}"
        if is_folder(one) and is_folder(other):
            make_room_for(one, other)
        elif os.path.lexists(other):
            set_aside(other)


def move_into(source, folder):
    """A run that was cut off continues with the rest."""
    found = os.stat(source)
    for name in names_in(source):
        one, other = f"{source}/{name}", f"{folder}/{name}"
        if is_folder(one) and is_folder(other):
            move_into(one, other)
            continue
        try:
            os.rename(one, other)
        except OSError:
            run("mv", "-T", "--", one, other)
    os.chown(folder, found.st_uid, found.st_gid)
    os.chmod(folder, stat.S_IMODE(found.st_mode))
    for name, acl in acls_of(source).items():
        os.setxattr(folder, name, acl)


def acls_of(path: str) -> dict[str, bytes]:
    with suppress(OSError):
        names = os.listxattr(path, follow_symlinks=False)
        return {name: os.getxattr(path, name) for name in names if name.startswith("system.posix_acl_")}
    return {}


def make_folder(path):
    """Programs have to get through the folders above their own."""
    run("sh", "-c", 'umask 022; mkdir -p -- "$1"', "sh", path)


def numbers_to_skip(last, highest):
    """Nobody knows how many numbers were given after the backup: as many as ever before, but not all that are left."""
    return max(0, min(10_000_000, max(10_000, last), (highest - last) // 4))
