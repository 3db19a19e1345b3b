"""The Match blocks of sshd_config(5) that can't apply to an admin. The rest of these files belongs to the machine."""

import fnmatch
import os
import re
import stat
from collections.abc import Collection, Mapping

from relais.setup.machine import matching, text_of
from relais.system.files import write_file
from relais.system.process import run

# The groups of each, by its name.
Admins = Mapping[str, Collection[str]]
FOLDER = "/etc/ssh/sshd_config.d"


def list_files() -> list[str]:
    return matching("/etc/ssh/sshd_config", f"{FOLDER}/*.conf")


def split(text: str, admins: Admins) -> tuple[str, str, str]:
    """Returns the global settings, the blocks of other accounts, and those that may apply to an admin."""
    start, *blocks = re.split(r"(?im)^(?=[ \t]*Match[ \t=])", text if text.endswith("\n") or not text else f"{text}\n")
    of_admins = [each for each in blocks if any(may_apply(each, *admin) for admin in admins.items())]
    return start, "".join(each for each in blocks if each not in of_admins), "".join(of_admins)


def may_apply(block: str, user: str, groups: Collection[str]) -> bool:
    """An admin may come from any address."""
    criteria = re.findall(r'(?i)[ \t](user|group)[ \t=]+"?([^\s"]+)', re.split(r"[#\n]", block)[0])
    return all(matches([user] if kind.lower() == "user" else groups, patterns) for kind, patterns in criteria)


def matches(names: Collection[str], patterns: str) -> bool:
    """PATTERNS in ssh_config(5)."""
    found = [each for each in patterns.split(",") if fnmatch.filter(names, each.removeprefix("!"))]
    return bool(found) and not any(each.startswith("!") for each in found)


def write_blocks(path: str, blocks: str, admins: Admins) -> None:
    """Raises Failed if sshd does not accept them. The caller puts the file back then."""
    start, _, of_admins = split(text_of(path), admins)
    mode = stat.S_IMODE(os.stat(path).st_mode) if os.path.exists(path) else 0o644
    write_file(path, start + split(blocks, admins)[1] + of_admins, mode=mode)
    os.makedirs("/run/sshd", 0o755, exist_ok=True)
    run("/usr/sbin/sshd", "-t")
