"""Copies settings of the old machine to this one."""

import filecmp
import os
import re
import shutil
from collections.abc import Callable, Mapping

from relais.offsite.disk import read_existing
from relais.offsite.programs import call
from relais.offsite.restore.accounts import give_to_owners
from relais.offsite.restore.moves import is_folder, make_folder, set_aside
from relais.offsite.restore.old_machine import OLD

Change = Callable[[str], str]


def copy_old(path: str, change: Change | None = None) -> None:
    """A file or a folder of the old machine, if it had that."""
    if not os.path.lexists(OLD + path):
        return
    make_folder(os.path.dirname(path))
    copy = f"{os.path.dirname(path)}/.relais-restore"
    call("rm", "-rf", "--", copy)
    call("cp", "-aT", "--", OLD + path, copy)
    give_to_owners(copy)
    if change is not None and not os.path.islink(copy) and change(read_existing(copy)) != read_existing(copy):
        overwrite(copy, change(read_existing(copy)))
    if os.path.lexists(path):
        set_aside(path)
    os.rename(copy, path)


def overwrite(path: str, text: str) -> None:
    """In place, so that owner, mode and ACL stay."""
    with open(path, "w") as file:
        file.write(text)


def with_addresses(addresses: Mapping[str, str]) -> Change:
    """Returns a function that puts the addresses of the new machines into a text, in place of the old ones."""
    any_address = re.compile(r"\b\d+(?:\.\d+){3}\b|\w*:\w*:[\w:]*")
    return lambda text: any_address.sub(lambda found: addresses.get(found[0], found[0]), text)


def differs(path: str) -> bool:
    """Whether a file or a link has to be copied. A missing folder is made at once, without its content."""
    old = OLD + path
    if is_folder(old):
        if not os.path.lexists(path):
            shutil.copytree(old, path, ignore=lambda _, names: names)
            os.chown(path, os.stat(old).st_uid, os.stat(old).st_gid)
            give_to_owners(path)
        return False
    if os.path.islink(old):
        is_made = path.startswith(("/etc/ssl/certs/", "/etc/systemd/"))
        return not is_made and (not os.path.islink(path) or os.readlink(path) != os.readlink(old))
    return os.path.isfile(old) and not has_old_content(path)


def has_old_content(path: str) -> bool:
    return os.path.isfile(path) and filecmp.cmp(OLD + path, path, shallow=False)
