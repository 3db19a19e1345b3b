"""Who is an admin of this machine, and who is one of its people. `root` is a folder that stands for the machine."""

import glob
import os
import re
from contextlib import suppress

# login.defs(5)
PEOPLE = range(1000, 60_000)


def read_lines(path: str) -> list[str]:
    with suppress(FileNotFoundError, IsADirectoryError), open(path, "rb") as file:
        return os.fsdecode(file.read()).splitlines()
    return []


def read_rows(path: str) -> list[list[str]]:
    """Of passwd(5), shadow(5) or group(5)."""
    return [line.split(":") for line in read_lines(path) if ":" in line and line[0] not in "+-#"]


def find_admins(root: str = "") -> dict[str, list[str]]:
    """Returns the groups of each account that may run any command as root."""
    groups = [(name, number, members.split(",")) for name, _, number, members in read_rows(f"{root}/etc/group")]
    files = [f"{root}/etc/sudoers", *glob.glob(f"{glob.escape(root)}/etc/sudoers.d/*")]
    rules = "\n".join(line for path in files for line in read_lines(path))
    allowed = {"%sudo", *re.findall(r"(?m)^(%?[\w.-]+)\s.*\bALL\s*$", rules)}
    admins = {}
    for name, _, number, first, *_ in read_rows(f"{root}/etc/passwd"):
        own = [group for group, at, members in groups if name in members or at == first]
        if int(number) == 0 or not allowed.isdisjoint([name, *(f"%{each}" for each in own)]):
            admins[name] = own
    return admins


def list_homes(root: str = "") -> list[str]:
    """Those directly in /home, of people who can log in by a password. None that an admin has, too."""
    admins, rows = find_admins(root), read_rows(f"{root}/etc/passwd")
    with_password = {name for name, hashed, *_ in read_rows(f"{root}/etc/shadow") if "$" in hashed}
    homes = {row[5] for row in rows if int(row[2]) in PEOPLE and row[0] in with_password}
    homes -= {row[5] for row in rows if row[0] in admins}
    return sorted(each for each in homes if re.fullmatch(r"/home/\w[\w.@-]*", each))
