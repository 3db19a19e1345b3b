"""Owners of files, and who may enter a folder. One ACL at its top decides, whatever modes the files in it have."""

import errno
import os
import pwd
import struct

from relais.contracts.site_users import Settings
from relais.site_users.machine import SHARED, call
from relais.site_users.state import State
from relais.system.process import Failed

# linux/posix_acl_xattr.h, and acl(5).
ATTRIBUTE, HEAD, NOBODY = "system.posix_acl_access", struct.pack("<I", 2), 0xFFFFFFFF
OWNER, GROUP, MASK, OTHERS = ((tag, NOBODY) for tag in (1, 4, 16, 32))
NAMED_USER, READ_AND_ENTER = 2, 5
Acl = dict[tuple[int, int], int]


def is_shared(folder: str) -> bool:
    return os.path.isdir(folder) and os.lstat(folder).st_uid == pwd.getpwnam(SHARED).pw_uid


def give(folder: str, former: str, user: str) -> None:
    """Follows no link, and leaves the files of other accounts."""
    old, new = pwd.getpwnam(former), pwd.getpwnam(user)
    for was, now in ((f"+{old.pw_uid}", f"+{new.pw_uid}"), (f":+{old.pw_gid}", f":+{new.pw_gid}")):
        try:
            call("chown", "-hRP", f"--from={was}", now, "--", folder)
        except Failed as error:
            # A job may delete a file meanwhile.
            if not all(line.endswith(os.strerror(errno.ENOENT)) for line in str(error).splitlines()):
                raise


def set_access(settings: Settings, state: State) -> None:
    users = {site["user"] for site in settings["sites"]}
    wanted = {folder: _entries(users, 0) for folder in settings["hidden"]}
    for site in settings["sites"]:
        for folder in site.get("served", []):
            wanted[folder] = _entries(users - {site["user"]}, 0)
        readers = {SHARED, site["user"], state.runs_as[site["name"]]}
        for folder in site["closed"]:
            wanted[folder] = {**_entries(readers, READ_AND_ENTER), OTHERS: 0}
    for folder in sorted({*wanted, *state.former_acls}):
        if os.path.isdir(folder):
            _change_acl(folder, wanted.get(folder, {}), state)
        if folder not in wanted:
            del state.former_acls[folder]
    state.save()


def _entries(users: set[str], rights: int) -> Acl:
    return {(NAMED_USER, pwd.getpwnam(user).pw_uid): rights for user in users}


def _change_acl(folder: str, entries: Acl, state: State) -> None:
    try:
        if folder not in state.former_acls:
            state.former_acls[folder] = _read_acl(folder).hex()
            state.save()
        former = bytes.fromhex(state.former_acls[folder])[len(HEAD) :]
        acl = {(tag, who): rights for tag, rights, who in struct.iter_unpack("<HHI", former)}
        if entries:
            acl |= {**entries, MASK: acl.get(MASK, acl[GROUP]) | max(entries.values())}
        if _pack(acl) != _read_acl(folder):
            os.setxattr(folder, ATTRIBUTE, _pack(acl))
    except OSError as error:
        raise Failed(f"{folder} can't get an ACL ({error.strerror}). ZFS needs acltype=posix.") from error


def _read_acl(folder: str) -> bytes:
    try:
        return os.getxattr(folder, ATTRIBUTE)
    except OSError as error:
        if error.errno != errno.ENODATA:
            raise
    mode = os.stat(folder).st_mode
    return _pack({OWNER: mode >> 6 & 7, GROUP: mode >> 3 & 7, OTHERS: mode & 7})


def _pack(acl: Acl) -> bytes:
    return HEAD + b"".join(struct.pack("<HHI", tag, rights, who) for (tag, who), rights in sorted(acl.items()))
