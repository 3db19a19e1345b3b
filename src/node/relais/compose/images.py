"""What an image says about its first process."""

import json
import os
import re
from typing import Any


def accounts_in(top: str, name: str) -> list[list[str]]:
    """Returns the fields of each line of an image's /etc/passwd or /etc/group."""
    path = os.path.realpath(f"{top}/etc/{name}")
    if not path.startswith(f"{os.path.realpath(top)}/") or not os.path.isfile(path):
        return []
    with open(path, errors="replace") as file:
        lines = [line.split(":") for line in file.read(1 << 20).splitlines()]
    return [each for each in lines if len(each) > 3 and each[2].isdigit()]


def numbers_of(written: str, users: list[list[str]], groups: list[list[str]]) -> str:
    """Reads USER[:GROUP], with names or numbers. podman refuses an unknown name later, so that counts as root."""
    user, _, group = written.partition(":")
    found = next((each for each in users if (user or "0") in (each[0], each[2])), ["", "", user, "0"])
    gid = next((each[2] for each in groups if each[0] == group), group or found[3])
    return ":".join(each if each.isdigit() else "0" for each in (found[2], gid))


def first_words(config: dict[str, Any], options: list[str], command: list[str]) -> list[str]:
    """Returns the command line of its first process. `config` is that of the image."""
    given = [each.removeprefix("--entrypoint=") for each in options if each.startswith("--entrypoint=")]
    entry = json.loads(given[0] or "[]") if given else config.get("Entrypoint") or []
    return [*entry, *(command or ([] if given else config.get("Cmd") or []))]


def has_own_init(config: dict[str, Any], options: list[str], command: list[str]) -> bool:
    """A script in front of s6-overlay shows only in the image's variables."""
    words, given = first_words(config, options, command), any(each.startswith("--entrypoint=") for each in options)
    is_init = bool(words) and re.fullmatch(r"(/usr)?(/sbin|/lib/systemd)?/(init|systemd)", words[0]) is not None
    return is_init or (not given and any(each.startswith("S6_") for each in config.get("Env") or []))
