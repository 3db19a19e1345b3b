"""Refuses a new version that would lose or damage data, before it starts."""

import json
import os
import re
import urllib.parse
from collections.abc import Collection
from typing import Any

from relais.clients import podman
from relais.compose.container import Container
from relais.compose.images import first_words
from relais.compose.stack import Stack, has_containers, list_stacks
from relais.contracts.stack_definition import Account, ContainerDefinition, StackDefinition
from relais.system.process import Failed, find, run


def check_next(service: str) -> tuple[Stack, Stack]:
    stack = Stack(service, is_trial=True)
    for each in stack.containers.values():
        check_image(each)
    old = Stack(service)
    check_volumes(old, stack)
    check_owners(old, stack)
    return old, stack


def check_volumes(old: Stack, new: Stack) -> None:
    """The name of a volume and its answer are in its path. A program must not begin with an empty folder by mistake."""
    before, copied = folders_of(old, "copied"), folders_of(new, "copied")
    # The cache of a node without visitors is old.
    caches = folders_of(old, "cache") if has_containers(old) else {}
    for path, inner in {**before, **caches}.items():
        following = [each for each in copied if copied[each] == inner and each not in before]
        if path in copied or not has_files(path) or any(map(has_files, following)):
            continue
        if following:
            own = f" && chown -hR --reference={os.path.dirname(following[0])} {following[0]}"
            copy = f"cp -aT {path} {following[0]}{'' if new.facts.get('keepsOwners') else own}"
            remedy = f"mv -T {path} {following[0]}" if path in before else copy
        elif path in before:
            remedy = f"mv -T {path} {path}.old"
        else:
            continue
        raise Failed(
            f"{path} has files, and the new version would not get them. "
            f"To {'keep them' if following else 'go without'}, "
            f"type on the node with the address, and apply again: {remedy}"
        )


def check_owners(old: Stack, new: Stack) -> None:
    """Syncthing could no longer read or replace the files of other users."""
    top, owner = f"/srv/volumes/{new.service}", new.facts.get("owner")
    is_kept = new.facts.get("keepsOwners") or "volumeNumber" in new.facts
    if not old.facts.get("keepsOwners") or is_kept or owner is None or not os.path.isdir(top):
        return
    if other := find(top, "!", "-uid", str(owner), "-print", "-quit").decode(errors="replace").strip():
        writer = next((each.name for each in new.containers.values() if each.facts.get("writes")), "SERVICE")
        raise Failed(
            f"{other} does not belong to {owner}, and the new version copies only the files of that user. "
            f"To keep copying all, write under compose: writes-as: {{ {writer}: any }}"
        )


def check_renamed(new: Stack, in_file: Collection[str]) -> None:
    """A stack goes, and a new one has a volume at the same place: it may be the same program, without its files."""
    wanted = {inner for path, inner in folders_of(new, "copied").items() if not has_files(path)}
    for name in (each for each in list_stacks() if each not in in_file):
        for folder, inner in folders_of(Stack(name), "copied").items():
            if inner in wanted and has_files(folder):
                keep = f"write under its compose: name: {name}" if "site" in new.facts else f"call the service {name}"
                raise Failed(
                    f"{folder} has files of the stack {name}, and {new.service} would begin without them. "
                    f"If it is the same program, {keep}\nOtherwise remove {name} first, with an apply of its own."
                )


def folders_of(stack: Stack, kind: str) -> dict[str, str]:
    """Returns for each folder on the node where a container has it."""
    mounts = ((each, mount) for each in stack.containers.values() for mount in each.facts["mounts"])
    return {each.path_of(mount): mount["to"] for each, mount in mounts if mount["kind"] == kind}


def has_files(path: str) -> bool:
    return os.path.isdir(path) and bool(os.listdir(path))


def check_database(old: Account | None, new: Account | None) -> None:
    """Another name would give the program an empty database next to its full one."""
    if not old or not new or old["engine"] != new["engine"] or old["database"] == new["database"]:
        return
    if new["engine"] == "postgresql":
        names = run("runuser", "-u", "postgres", "--", "psql", "-XAtc", "SELECT datname FROM pg_database")
    else:
        client = ("mariadb", "--no-defaults", "--user=mysql")
        names = run("runuser", "-u", "mysql", "--", *client, "-NBe", "SHOW DATABASES")
    if new["database"] not in names.splitlines():
        raise Failed(
            f"The data are in the database {old['database']}, "
            f"and the new version would get the empty {new['database']}. "
            f"Give it the former name again. To begin with an empty one, create it first: CREATE DATABASE"
        )


def keep_password(old: Account | None, facts: StackDefinition) -> None:
    """The running version needs its password, so the trial uses that one, too. The real start sets the new one."""
    new = facts.get("account")
    if not old or not new or old["user"] != new["user"] or old["password"] == new["password"]:
        return
    # A login without a password works with any, and sets none.
    if not old["password"] or not new["password"]:
        return
    former = old["password"]
    plain, encoded = (re.escape(each) for each in (new["password"], urllib.parse.quote(new["password"], safe="")))

    def with_former(text: str) -> str:
        """A short password may be the name of the user, too. So only its place shows that it is the password."""
        text = re.sub(f"(?<=:)({plain}|{encoded})(?=@)", lambda _: urllib.parse.quote(former, safe=""), text)
        named = rf"""(?i:(\w*(?:pass|pwd|secret)\w*['"]?\s*(?:=>?|:|,)\s*['"]?)){plain}(?![^\s'";&])"""
        return re.sub(named, lambda found: found[1] + former, text)

    for each in facts["containers"]:
        lines = {name: with_former(f"{name}={value}") for name, value in each["environment"].items()}
        each["environment"].update({name: line.removeprefix(f"{name}=") for name, line in lines.items()})
    for path, text in facts["files"].items():
        facts["files"][path] = former if text.strip() == new["password"] else with_former(text)
    facts["account"] = new.copy()
    facts["account"]["password"] = former


def check_image(container: Container) -> None:
    """Finds what only the image says: folders with data, its user, and whether it is a database server."""
    facts, name = container.facts, container.name
    (image,) = json.loads(podman.run("image", "inspect", facts["pin"]))
    if not container.stack.has_volume():
        check_server_files(image["Config"], facts)
    kept = [each["to"] for each in facts["mounts"]]
    kept += [each.split("=")[1].split(":")[0] for each in facts["options"] if each.startswith("--tmpfs=")]
    declared: list[str] = [os.path.normpath(each) for each in image["Config"].get("Volumes") or {}]
    lost = sorted(path for path in declared if not any(f"{path}/".startswith(f"{each}/") for each in kept))
    if lost:
        raise Failed(
            f"The image of {name} keeps data in {', '.join(lost)}, and compose.yaml has no volume there. Write under "
            f"compose: volumes: {{ {', '.join(f'{name}:{each}: sync' for each in lost)} }}, or no for a cache."
        )
    user, owner = (image["Config"].get("User") or "").split(":")[0], container.stack.facts.get("owner")
    is_settled = container.asked_user() or container.stack.facts.get("keepsOwners")
    if facts.get("writes") and not is_settled and user.isdigit() and int(user) not in (0, owner):
        raise Failed(f"The image of {name} runs as {user}. Write under compose: writes-as: {{ {name}: {user} }}")


DATABASE_SERVERS = {"postgres": "PostgreSQL", "mariadbd": "MariaDB", "mysqld": "MySQL", "mongod": "MongoDB"}


def check_server_files(config: dict[str, Any], facts: ContainerDefinition) -> None:
    """The files of a server are copied one by one while it writes them, so the copy would be damaged."""
    command = facts["command"]
    # Official images start their server if they get only options.
    words = first_words(config, facts["options"], [] if command and command[0].startswith("-") else command)
    programs = [os.path.basename(each) for each in words[:2]]
    server = next((DATABASE_SERVERS[each] for each in programs if each in DATABASE_SERVERS), "")
    variables = {**dict(each.partition("=")[::2] for each in config.get("Env") or []), **facts["environment"]}
    data = [f"{os.path.normpath(each)}/" for each in (*(config.get("Volumes") or {}), variables.get("PGDATA")) if each]
    for mount in (each for each in facts["mounts"] if server and each["kind"] == "copied" and not each["isReadOnly"]):
        if any(each.startswith(f"{mount['to']}/") for each in data):
            raise Failed(
                f"The image of {facts['name']} is {server}, whose files in {mount['to']} would be damaged on the other "
                "node. For PostgreSQL and MariaDB, write their official image in compose.yaml: relais replaces it. "
                "If a takeover may empty this database, set its volume to no."
            )
