"""Puts the files of the plain server in place of the cluster's, and reloads the web servers.

    hand_on ROOT [UNIT TEST]…   ROOT is '' but in tests.
                                TEST is the shell command that tests the configuration of the server UNIT

The files come on standard input. A run that was cut off is done again. A server that refuses its new configuration
gets the old one back.
"""

import glob
import json
import os
import re
import stat
import sys
import time
from contextlib import suppress
from dataclasses import dataclass

from relais.contracts.leave import Files
from relais.system.process import PIPE, STDOUT, start


@dataclass(frozen=True)
class File:
    content: bytes
    mode: int
    owner: tuple[int, int]


@dataclass(frozen=True)
class Link:
    target: str


Entry = File | Link | None


def main() -> None:
    root, *words = sys.argv[1:]
    tests = dict(sorted(zip(words[::2], words[1::2], strict=True)))
    try:
        files: Files = json.load(sys.stdin.buffer)
    except ValueError:
        sys.exit("The list of files is not whole.")
    try:
        test_servers(tests, replace_files(root, files))
        switch_over(root, files, list(tests))
    except OSError as error:
        sys.exit(str(error))


def replace_files(root: str, files: Files) -> list[tuple[str, Entry]]:
    """The old files go last. Returns what each path had before, in the order of the changes."""
    before = []

    def change(path: str, entry: Entry) -> None:
        before.append((path, read_entry(path)))
        put(path, entry)

    for copy in files["copies"]:
        if os.path.isfile(root + copy["source"]):
            change(root + copy["path"], read_entry(root + copy["source"]))
    for text in files["texts"]:
        change(root + text["path"], File(text["content"].encode(), text["mode"], (0, 0)))
    for link in files["links"]:
        change(root + link["path"], Link(link["target"]))
    for gone in files["gone"]:
        for path in sorted(glob.glob(glob.escape(root) + gone["pattern"])):
            if "target" not in gone or (os.path.islink(path) and os.readlink(path) == gone["target"]):
                change(path, None)
    return before


def read_entry(path: str) -> Entry:
    try:
        found = os.lstat(path)
    except OSError:
        return None
    if stat.S_ISLNK(found.st_mode):
        return Link(os.readlink(path))
    with open(path, "rb") as file:
        return File(file.read(), stat.S_IMODE(found.st_mode), (found.st_uid, found.st_gid))


def put(path: str, entry: Entry) -> None:
    if entry is None:
        os.unlink(path)
        return
    folder, name = os.path.split(path)
    os.makedirs(folder, exist_ok=True)
    # A server would read it under its own name with any ending, but not with a dot in front.
    # The name is fixed, so that the next run removes the draft of one that was cut off: it may have a key.
    draft = f"{folder}/.{name}.new"
    with suppress(OSError):
        os.unlink(draft)
    if isinstance(entry, Link):
        os.symlink(entry.target, draft)
    else:
        with open(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as file:
            file.write(entry.content)
            file.flush()
            with suppress(OSError):
                os.fchown(file.fileno(), *entry.owner)
            with suppress(OSError):
                os.fchmod(file.fileno(), entry.mode)
            os.fsync(file.fileno())
    os.rename(draft, path)


def test_servers(tests: dict[str, str], before: list[tuple[str, Entry]]) -> None:
    for unit, test in tests.items():
        process = start("sh", "-c", test, stdout=PIPE, stderr=STDOUT)
        output = process.communicate()[0]
        if process.returncode != 0:
            for path, entry in reversed(before):
                put(path, entry)
            why = f"{unit} refuses its configuration without relais, and goes on with the one that it had:\n"
            sys.stderr.buffer.write(why.encode() + output)
            sys.exit(1)


def switch_over(root: str, files: Files, servers: list[str]) -> None:
    units = "/etc/systemd/system"
    timers = [name for text in files["texts"] for name in re.findall(rf"{units}/site-([^/]+)\.timer\Z", text["path"])]
    for unit in (f"relais-{timer}.{kind}" for timer in timers for kind in ("timer", "service")):
        if os.path.exists(f"{root}{units}/{unit}"):
            systemctl("stop", unit)
            with suppress(OSError):
                os.unlink(f"{root}{units}/{unit}")
    for folder in files["folders"]:
        if os.path.isdir(root + folder["source"]):
            move_folder(root + folder["source"], root + folder["path"])
    is_done = (
        systemctl("daemon-reload")
        and all(systemctl("--quiet", "enable", "--now", f"site-{timer}.timer") for timer in timers)
        and all(not systemctl("is-active", "--quiet", unit) or systemctl("reload", unit) for unit in servers)
    )
    if not is_done:
        sys.exit(1)


def move_folder(source: str, path: str) -> None:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    # That of an earlier leave may have the key of a CA that browsers still trust.
    if os.path.exists(path):
        os.rename(path, f"{path}.before-leave-{int(time.time())}")
    os.rename(source, path)


def systemctl(*words: str) -> bool:
    """Its messages go to the admin."""
    return start("systemctl", *words).wait() == 0
