"""Keeps other accounts out of the volumes of a stack, and its containers inside of them."""

import os
import stat
from collections.abc import Collection
from contextlib import suppress

from relais.system.files import read_text
from relais.system.paths import RUN_PREFIX
from relais.system.process import Failed, run

VOLUMES = "/srv/volumes"
# The sticky bit shows that this module has closed it. Any third mode is the admin's, or that of as-owner.
OPEN, CLOSED = 0o755, 0o1700
# InaccessiblePaths= mounts this one, too.
INACCESSIBLE = "/run/systemd/inaccessible/dir"
HIDEABLE = (f"{VOLUMES}/", "/var/lib/relais-", RUN_PREFIX)


def keep_closed(stacks: Collection[str], closed: Collection[str]) -> None:
    """Containers get the folders inside, so they notice nothing."""
    for name in stacks:
        before, after = (OPEN, CLOSED) if name in closed else (CLOSED, OPEN)
        with suppress(FileNotFoundError):
            if stat.S_IMODE(os.stat(f"{VOLUMES}/{name}").st_mode) == before:
                os.chmod(f"{VOLUMES}/{name}", after)


def hide_from_php(units: Collection[str], paths: Collection[str]) -> None:
    """For volumes that belong to www-data. systemd hides those that exist when PHP starts; this follows changes."""
    if not units:
        return
    wanted = {os.path.realpath(each) for each in paths if os.path.isdir(each)}
    for pid in {*run("systemctl", "show", "--value", "--property=MainPID", *units).split()} - {"0"}:
        if os.readlink(f"/proc/{pid}/ns/mnt") == os.readlink("/proc/self/ns/mnt"):
            if wanted:
                raise Failed("it sees the volumes until its next start: systemctl restart 'php*-fpm.service'")
            continue
        mounts = (line.split() for line in read_text(f"/proc/{pid}/mountinfo").splitlines())
        hidden = {each[4] for each in mounts if each[3].endswith("/inaccessible/dir")}
        inside = ("nsenter", f"--target={pid}", "--mount")
        for path in sorted(wanted - hidden):
            run(*inside, "mount", "--bind", INACCESSIBLE, path)
        for path in sorted(hidden - wanted):
            if path.startswith((*HIDEABLE, f"{os.path.realpath(VOLUMES)}/")):
                run(*inside, "umount", "--lazy", path)


def refuse_link(path: str) -> None:
    if os.path.islink(path):
        raise Failed(f"{path} is a link. A container would get the folder that it points to")


def folder_inside(top: str, below: str) -> str:
    """Makes it, for the owner of the volume. A container may have put a link there, which must not be followed."""
    found, parent = os.stat(top), os.open(top, os.O_DIRECTORY)
    try:
        for name in below.split("/"):
            is_new = False
            with suppress(FileExistsError):
                os.mkdir(name, 0o700, dir_fd=parent)
                is_new = True
            try:
                inner = os.open(name, os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=parent)
            except OSError as error:
                raise Failed(f"{top}/{below} is no folder, or a link: {error.strerror}") from error
            os.close(parent)
            parent = inner
            if is_new:
                os.fchown(parent, found.st_uid, found.st_gid)
                os.fchmod(parent, found.st_mode & 0o777)
    finally:
        os.close(parent)
    return f"{top}/{below}"
