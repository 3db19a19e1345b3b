"""The settings of the machine that has sent the backup."""

import functools
import os
import re
from collections.abc import Iterator

from relais.offsite.about import ABOUT, fetch_machine
from relais.offsite.disk import read_existing, read_record, write_record
from relais.offsite.formats import About
from relais.offsite.restore.moves import paths_in
from relais.offsite.restore.progress import HOME, save_to_disk

# It has its /etc, its /var/lib/relais and its cron jobs.
OLD = f"{HOME}/old"
ORIGIN = "/var/lib/relais/origin"


def fetch_old(snapshot: str) -> None:
    if read_record(f"{OLD}/snapshot.json") == snapshot:
        return
    fetch_machine(snapshot, OLD)
    save_to_disk(OLD)
    write_record(f"{OLD}/snapshot.json", snapshot)


def read_about() -> About:
    about: About = read_record(OLD + ABOUT)
    return about


def old_text(path: str) -> str:
    return read_existing(OLD + path) if os.path.isfile(OLD + path) else ""


def old_paths(top: str) -> Iterator[str]:
    """Yields them as the old machine had them."""
    return (each[len(OLD) :] for each in paths_in(OLD + top))


@functools.cache
def recorded(*words: str) -> set[str]:
    """Names from the old machine's origin.pl. A backup of an earlier version has none."""
    return set(re.findall(rf"^(?:{'|'.join(words)})\t(.+)", old_text(ORIGIN), re.M))


def is_of_old_machine(path: str) -> bool:
    """A file that was changed after the record is the admin's."""
    return path in recorded("machine", "part") and os.lstat(OLD + path).st_mtime <= os.stat(OLD + ORIGIN).st_mtime
