"""Keeps the data of this node under another name, before it gets a new copy."""

import glob
import os

from relais.postgresql.state import ROOM_MB, free_mb
from relais.postgresql.steps import give_up, note, read_output, run_or_exit
from relais.system.paths import PROGRAMS

SET_ASIDE = f"{PROGRAMS}/set-aside"


def set_aside(folder: str) -> str:
    """A new copy wants the same folders, those of tablespaces included."""
    if free_mb() < folder_mb(folder) + ROOM_MB * 10:
        give_up(
            f"This node has rows in {folder} that no other one has, "
            "and no room for a copy of the others' data beside them. Move that folder to another disk."
        )
    owner = os.stat(folder)
    for link in [f"{folder}/pg_wal", *glob.glob(f"{folder}/pg_tblspc/*")]:
        if os.path.islink(link):
            there = keep_and_replace(os.path.realpath(link), owner)
            os.remove(link)
            os.symlink(there, link)
    kept = keep_and_replace(folder, owner)
    # It is no part of the group any more.
    if os.path.exists(f"{kept}/patroni.dynamic.json"):
        os.remove(f"{kept}/patroni.dynamic.json")
    note(f"The data that this node had before are kept as {kept}")
    return kept


def folder_mb(folder: str) -> int:
    """With tablespaces, to which it has links."""
    return int((read_output("du", "-smL", folder, limit_s=600).split() or ["0"])[0])


def keep_and_replace(folder: str, owner: os.stat_result) -> str:
    """Returns where the folder is from then on."""
    kept = run_or_exit(SET_ASIDE, folder).strip()
    os.mkdir(folder, 0o700)
    os.chown(folder, owner.st_uid, owner.st_gid)
    return kept
