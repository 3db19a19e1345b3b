"""Accounts and the owners of files. Their numbers differ between machines, so names count."""

import grp
import os
import pwd
import re
import stat
import struct
from collections.abc import Callable, Collection, Iterable, Mapping
from contextlib import suppress
from typing import NamedTuple, TypeVar

from relais.offsite.disk import read_existing
from relais.offsite.programs import call
from relais.offsite.restore.moves import acls_of, paths_in
from relais.offsite.restore.old_machine import OLD, old_text, read_about

Key = TypeVar("Key")


class Numbers(NamedTuple):
    """Old number → new one."""

    uids: dict[int, int]
    gids: dict[int, int]


def old_entries(name: str) -> dict[int, list[str]]:
    """Lines of passwd(5) or group(5) by their numbers. The first name of a number counts, as for ls(1)."""
    lines = [line.split(":") for line in old_text(f"/etc/{name}").splitlines()]
    return {int(fields[2]): fields for fields in reversed(lines) if len(fields) > 3 and not is_of_stack(fields)}


def is_of_stack(fields: list[str]) -> bool:
    """The apply makes these again, with the number that their containers have."""
    return fields[0].startswith("compose-")


def is_known(look_up: Callable[[Key], object], key: Key) -> bool:
    with suppress(KeyError):
        return bool(look_up(key))
    return False


def make_accounts(names: Collection[str]) -> None:
    """Those that own files, and those that run programs. Nobody can log in to them yet."""
    users, groups = old_entries("passwd"), old_entries("group")
    owners = read_about()["owners"]
    on_volumes = map(owner_on_volume, read_about().get("volumes", {}))
    names = {*names, *(each["user"][0] for each in on_volumes if "user" in each)}
    wanted = [each for uid, each in users.items() if each[0] in names or any(uid == owner for owner, _ in owners)]
    wanted = [each for each in wanted if not is_known(pwd.getpwnam, each[0])]
    for group in sorted({*(gid for _, gid in owners), *(int(each[3]) for each in wanted)} & set(groups)):
        if not is_known(grp.getgrnam, groups[group][0]):
            number = [] if is_known(grp.getgrgid, group) else [f"--gid={group}"]
            call("groupadd", *(["--system"] if group < 1000 else []), *number, "--", groups[group][0])
    for name, _, uid, gid, comment, home, shell in wanted:
        number = [] if is_known(pwd.getpwuid, int(uid)) else [f"--uid={uid}"]
        kind = ["--system"] if int(uid) < 1000 else ["--create-home"]
        more = [each[0] for each in groups.values() if name in each[3].split(",") and is_known(grp.getgrnam, each[0])]
        words = [f"--gid={groups[int(gid)][0]}", f"--groups={','.join(more)}", f"--comment={comment}"]
        call("useradd", *kind, *number, *words, f"--home-dir={home}", f"--shell={shell}", "--", name)


def users_of_units(paths: Iterable[str]) -> list[str]:
    units = (each for path in paths if path.startswith("/etc/systemd/") for each in paths_in(OLD + path))
    return re.findall(r"^User=(\S+)", "\n".join(read_existing(each) for each in units if os.path.isfile(each)), re.M)


def owner_on_volume(path: str) -> dict[str, list[str]]:
    volumes = read_about().get("volumes", {})
    return volumes[path].get("owner", {}) if path in volumes else {}


def new_numbers(owner: Mapping[str, list[str]]) -> Numbers:
    """`owner` is that of a folder from a volume, which has the numbers of the node that served."""
    users, groups = ({number: each[0] for number, each in old_entries(name).items()} for name in ("passwd", "group"))
    for kind, (name, *numbers) in owner.items():
        (users if kind == "user" else groups).update(dict.fromkeys(map(int, numbers), name))
    return Numbers(
        {uid: pwd.getpwnam(name).pw_uid for uid, name in users.items() if is_known(pwd.getpwnam, name)},
        {gid: grp.getgrnam(name).gr_gid for gid, name in groups.items() if is_known(grp.getgrnam, name)},
    )


def give_to_owners(top: str, is_wanted: Callable[[str], bool] = bool, folder: str = "") -> None:
    """`folder` is the place that these files had."""
    uids, gids = new_numbers(owner_on_volume(folder) if folder else {})
    for path in filter(is_wanted, paths_in(top)):
        found = os.lstat(path)
        owner = (uids.get(found.st_uid, found.st_uid), gids.get(found.st_gid, found.st_gid))
        if owner != (found.st_uid, found.st_gid):
            os.lchown(path, *owner)
            # Another owner takes the set-id bits away.
            if found.st_mode & 0o6000:
                os.chmod(path, stat.S_IMODE(found.st_mode))
        # An ACL has numbers of users (2) and groups (8), too: linux/posix_acl_xattr.h
        for name, acl in acls_of(path).items():
            entries = struct.iter_unpack("<HHI", acl[4:])
            new = sorted((tag, {2: uids, 8: gids}.get(tag, {}).get(who, who), may) for tag, may, who in entries)
            os.setxattr(path, name, acl[:4] + b"".join(struct.pack("<HHI", tag, may, who) for tag, who, may in new))
