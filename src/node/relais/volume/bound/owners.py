"""A package's account may have another number on each node. So a folder has the names of its owner and its group."""

import grp
import json
import os
import pwd
from contextlib import suppress
from typing import NamedTuple

from relais.clients.volume import OWNER, read_owner
from relais.system.output import log
from relais.system.process import run


class Renumbering(NamedTuple):
    kind: str
    old: int
    new: int


def note_owner(folder: str) -> None:
    """For a folder whose numbers are those of this node."""
    found, noted = os.stat(folder), {}
    with suppress(KeyError):
        noted["user"] = [pwd.getpwuid(found.st_uid).pw_name, str(found.st_uid)]
    with suppress(KeyError):
        noted["group"] = [grp.getgrgid(found.st_gid).gr_name, str(found.st_gid)]
    if noted != read_owner(folder):
        os.setxattr(folder, OWNER, json.dumps(noted).encode())


def find_renumberings(folder: str) -> list[Renumbering]:
    found: list[Renumbering] = []
    for kind, (name, *numbers) in read_owner(folder).items():
        with suppress(KeyError):
            new = pwd.getpwnam(name).pw_uid if kind == "user" else grp.getgrnam(name).gr_gid
            found += (Renumbering(kind, old, new) for old in map(int, numbers) if old != new)
    return found


def renumber(folder: str) -> None:
    """Before a program uses it. If this is cut off, either node finishes it."""
    noted = read_owner(folder)
    for kind, old, new in find_renumberings(folder):
        log(f"The {kind} {noted[kind][0]} has the number {new} here, and {old} on the other node.")
        noted[kind].append(str(new))
        os.setxattr(folder, OWNER, json.dumps(noted).encode())
        mark = "+" if kind == "user" else ":+"
        run("chown", "-hRP", f"--from={mark}{old}", f"{mark}{new}", "--", folder)
    note_owner(folder)
