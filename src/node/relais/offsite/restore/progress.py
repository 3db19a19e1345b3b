"""How far this machine is, so that a restore that was cut off continues."""

import os

from relais.contracts.restore import Progress
from relais.offsite.disk import read_record, write_record
from relais.offsite.programs import call
from relais.offsite.state import ROOT
from relais.system.locks import locked
from relais.system.paths import RUN_PREFIX

# It has this program, and the password and the key for the store. It is gone with the next boot.
HERE = f"{ROOT}{RUN_PREFIX}restore"
HOME = f"{ROOT}/var/lib/relais-restore"
STATE = f"{HOME}/state.json"


def read_progress() -> Progress:
    """Before the command begin, it has only `done`."""
    progress: Progress = read_record(STATE, {"done": []})
    return progress


def is_done(part: str) -> bool:
    return part in read_progress()["done"]


def is_rehearsal() -> bool:
    """The real site still runs, and this machine must not act in its name."""
    return read_progress().get("run", "").startswith("rehearsal-")


def note_done(part: str, *folders: str) -> None:
    """A part counts once it is on the disk: in /etc, /var/lib or these folders, which may be disks of their own."""
    save_to_disk(f"{ROOT}/etc", f"{ROOT}/var/lib", *folders)
    # Files and database come back side by side, and both note their parts.
    with locked(f"{HERE}/state.lock"):
        progress = read_progress()
        progress["done"].append(part)
        write_record(STATE, progress)


def save_to_disk(*folders: str) -> None:
    """restic, tar and cp do not wait for the disk."""
    call("sync", "--file-system", "--", ROOT or "/", *filter(os.path.exists, folders))
