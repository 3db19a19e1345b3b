"""Makes the folders of a container's volumes, and fills them from its image as Docker does."""

from __future__ import annotations

import os
import shutil
from typing import TYPE_CHECKING

from relais.clients import podman
from relais.compose.images import accounts_in, numbers_of
from relais.compose.volumes import VOLUMES, refuse_link
from relais.contracts.stack_definition import Mount
from relais.system.output import log
from relais.system.paths import PROGRAMS
from relais.system.process import Failed, attempt, run

if TYPE_CHECKING:
    from relais.compose.container import Container
    from relais.compose.stack import Stack


def switch_to_volume(stack: Stack) -> None:
    """Only before the first container of a run starts. An apply may have filled the volume."""
    if stack.has_volume() and not stack.is_mirrored():
        done = attempt(f"{PROGRAMS}/volume", "switch", stack.service)
        if done.code != 0:
            log(f"could not move onto its volume: {done.error}")


def await_volume(stack: Stack) -> bool:
    """Returns False if the stack ends before. A hand-over has mounted its mirrored volume, but an apply has not."""
    logged = ""
    while stack.has_volume() and stack.volumes == f"{VOLUMES}/{stack.service}":
        done = attempt(f"{PROGRAMS}/volume", "take", stack.service)
        if done.code == 0:
            break
        if stack.is_trial:
            raise Failed(done.error)
        if done.error != logged:
            log(f"waits for its volume: {done.error}")
            logged = done.error
        if stack.ending.wait(1):
            return False
    return True


def make_folders(container: Container) -> None:
    for mount in (each for each in container.facts["mounts"] if each["kind"] in ("copied", "cache")):
        path = container.path_of(mount)
        refuse_link(path)
        if not os.path.isdir(path):
            make_folder(container, mount, path)


def make_folder(container: Container, mount: Mount, path: str) -> None:
    if mount["kind"] == "copied" and not os.path.isdir(os.path.dirname(path)):
        raise Failed(f"{os.path.dirname(path)} is not there")
    # Only root can change what is in there.
    draft = f"/var/cache/relais-stacks/.new-{container.title}"
    shutil.rmtree(draft, ignore_errors=True)
    os.makedirs(os.path.dirname(path), mode=0o700, exist_ok=True)
    os.makedirs(os.path.dirname(draft), mode=0o700, exist_ok=True)
    is_filled = mount.get("isFilled") and copy_from_image(container.facts["pin"], mount["to"], draft)
    if not is_filled:
        os.mkdir(draft)
        os.chmod(draft, 0o755 if mount["kind"] == "copied" else 0o777)
    # Files of the image keep their owners, as with Docker, unless compose.yaml asks for another user.
    if container.stack.facts.get("keepsOwners"):
        user = find_user_numbers(container)
        if not is_filled or (container.asked_user() and not user.startswith("0:")):
            run("chown", "-hR", user, draft)
    elif mount["kind"] == "copied" or container.facts.get("writes"):
        owner = container.stack.facts.get("owner")
        run("chown", "-hR", f"{owner}:{owner}", draft)
    # A folder that is there is never filled again, also if a power cut has emptied its files.
    run("sync", "-f", draft)
    run("mv", "-T", draft, path)
    run("sync", "-f", path)


def find_user_numbers(container: Container) -> str:
    """Returns USER:GROUP of its first process."""
    pin = container.facts["pin"]
    user = container.asked_user() or podman.run("image", "inspect", "--format={{.Config.User}}", pin)
    top = podman.run("image", "mount", pin)
    try:
        return numbers_of(user, accounts_in(top, "passwd"), accounts_in(top, "group"))
    finally:
        podman.succeeds("image", "unmount", pin)


def copy_from_image(pin: str, inner: str, to: str) -> bool:
    top = podman.run("image", "mount", pin)
    try:
        source = os.path.realpath(top + inner)
        if not source.startswith(os.path.realpath(top) + "/") or not os.path.isdir(source):
            return False
        run("cp", "-aT", source, to)
        return True
    finally:
        podman.succeeds("image", "unmount", pin)
