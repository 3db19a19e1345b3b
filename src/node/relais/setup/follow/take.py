"""Makes the changes of the serving node on a spare. Each function raises OSError."""

import glob
import json
import os
import re
import shutil
import time
from collections.abc import Collection, Mapping
from typing import TypedDict

from relais.contracts.follow import Settings
from relais.setup.carry import keep_files
from relais.setup.follow import logins, packages
from relais.setup.follow.state import HOME, UNITS, Look, State, Wanted, exists, is_plain, named
from relais.setup.walk import PROGRAMS_AND_PAGES
from relais.system.accounts import PEOPLE
from relais.system.files import read_json, read_text, remove, write_file
from relais.system.output import log
from relais.system.paths import PROGRAMS
from relais.system.process import Failed, run, succeeds

# It exists until the pages have passed, so that a power cut keeps no untried change.
TRIAL_FILE = f"{HOME}/trial.json"
MOST_KEPT = 50
# After a change of packages, the servers load their libraries again, as for a setting in this folder.
OF_PHP = "/etc/php"


class Trial(TypedDict):
    paths: list[str]
    # The folder with their former versions. A path without one there is new.
    kept: str
    # The new ones. The former versions of the others are in packages.FORMER.
    packages: list[str]
    # Whether each was enabled before.
    units: dict[str, bool]


def take(wanted: Wanted, serving: State, archive: str, change: packages.Change, settings: Settings) -> None:
    """`archive` has the wanted files that the serving node has."""
    files, blocks, units = [key for key in wanted if key.startswith("/")], named("sshd", wanted), named("unit", wanted)
    paths = [*files, *blocks]
    packages.keep_former(change)
    add_accounts(wanted, serving)
    kept = keep(paths)
    trial = Trial(paths=paths, kept=kept, packages=change.new, units={name: not units[name] for name in units})
    write_file(TRIAL_FILE, json.dumps(trial), mode=0o600)
    switch_units({name: False for name in units if not units[name]})
    if change.words:
        packages.carry_out(change, serving)
        # That has taken long enough for an edit.
        keep(paths)
    unpack(files, archive)
    add_members(wanted)
    for path, text in blocks.items():
        logins.write_blocks(path, text or "", Look(settings).admins)
    reload([*paths, *([OF_PHP] if change.words else [])], settings)
    switch_units({name: True for name in units if units[name]})


def keep(paths: list[str]) -> str:
    """Returns the folder with their present versions."""
    return keep_files({"replaced": paths, "removed": []}, f"{HOME}/before")


def finish(wanted: Wanted) -> None:
    """The pages have passed. The home of a removed account stays."""
    remove(TRIAL_FILE)
    packages.forget()
    for name, value in named("account", wanted).items():
        if value is None:
            run("userdel", "--", name)
    remove_oldest()


def remove_oldest() -> None:
    for folder in sorted(glob.glob(f"{HOME}/before-*"))[:-MOST_KEPT]:
        shutil.rmtree(folder)


def go_back(settings: Settings) -> None:
    """Does nothing without a trial. New accounts stay."""
    trial: Trial | None = read_json(TRIAL_FILE)
    if trial is None:
        packages.forget()
        return
    switch_units({name: False for name, was in trial["units"].items() if not was}, is_needed=False)
    # Somebody may have edited one during the trial.
    if tried := keep(paths := list(filter(is_reachable, trial["paths"]))):
        log(f"<5>the files of the trial are in {tried}")
    for path in paths:
        remove_file(path)
        if trial["kept"] and os.path.lexists(trial["kept"] + path):
            run("cp", "--archive", "--no-target-directory", "--", trial["kept"] + path, path)
    has_changed_packages = packages.go_back(trial["packages"])
    run("sync", "--file-system", "/etc")
    remove(TRIAL_FILE)
    packages.forget()
    remove_oldest()
    reload([*trial["paths"], *([OF_PHP] if has_changed_packages else [])], settings)
    switch_units({name: True for name, was in trial["units"].items() if was}, is_needed=False)


# ---- Accounts ----
def add_accounts(wanted: Wanted, serving: State) -> None:
    """With the same numbers where they are free, so that a takeover has to change no owners."""
    for name in named("group", wanted):
        add = ("groupadd", "--force", *(() if (number := serving["numbers"][f"group:{name}"]) in PEOPLE else ("-r",)))
        run(*add, "--gid", str(number), "--", name)
    for name, value in named("account", wanted).items():
        if value is None:
            continue
        group, home, shell = value.split(":")
        number = serving["numbers"][f"account:{name}"]
        about = ("--gid", group, "--shell", shell, "-d", home, "--", name)
        kind = ("--create-home" if home.startswith("/home/") else "-M") if number in PEOPLE else "--system"
        if succeeds("id", "--", name):
            run("usermod", *about)
        elif not succeeds("useradd", kind, "--uid", str(number), *about):
            run("useradd", kind, *about)
    for name, value in named("password", wanted).items():
        if succeeds("id", "--", name):
            run("chpasswd", "--encrypted", stdin=f"{name}:{value or '!'}\n")


def add_members(wanted: Wanted) -> None:
    """Some groups come with the packages."""
    for both, value in named("member", wanted).items():
        name, group = both.split(":")
        succeeds("gpasswd", "--add" if value else "--delete", name, group)


# ---- Files and units ----
def is_reachable(path: str) -> bool:
    """The owner of a home could put a link in the place of a folder, and have root write anywhere."""
    above = os.path.dirname(path)
    return not path.startswith("/home/") or os.path.realpath(above) == above


def remove_file(path: str) -> None:
    if os.path.islink(path) or not os.path.isdir(path):
        remove(path)


def unpack(paths: Collection[str], archive: str) -> None:
    if blocked := [path for path in paths if not is_reachable(path)]:
        raise Failed(f"{blocked[0]} is behind a link")
    arriving = {f"/{each}" for each in run("tar", "--list", "--quoting-style=literal", "-f", archive).splitlines()}
    for path in set(paths) - arriving:
        remove_file(path)
    how = ("--preserve-permissions", "--keep-directory-symlink", "--no-overwrite-dir", "--acls", "--xattrs")
    run("tar", "--extract", "--directory=/", *how, "--xattrs-include=security.capability", "-f", archive)
    run("sync", "--file-system", *filter(exists, ("/etc", "/home", *PROGRAMS_AND_PAGES)))


def switch_units(units: Mapping[str, bool], *, is_needed: bool = True) -> None:
    for name, is_enabled in units.items():
        verb = "enable" if is_enabled else "disable"
        run("systemctl", verb, "--now", "--", name, codes=(0,) if is_needed else (0, 1))


def reload(paths: Collection[str], settings: Settings) -> None:
    """Units are known by their names, or by naming the file."""
    if any(path.startswith(f"{UNITS}/") for path in paths):
        run("systemctl", "daemon-reload")
    names = {found[1] for path in paths if (found := re.match(r"/etc/(?:default/|systemd/system/)?([\w@-]+)", path))}
    run(f"{PROGRAMS}/setup-reload", *sorted(names))
    tops = {found[0] for path in paths if (found := re.match(r"/usr/local/\w+/[^/]+|/(?:var/)?\w+/[^/]+", path))}
    for file in filter(is_plain, glob.glob(f"{UNITS}/*.service")):
        if any(each in read_text(file) for each in tops - {"/etc/systemd", "/etc/default"}) or file in paths:
            names.add(os.path.basename(file).removesuffix(".service"))
    for name in sorted(each for each in names if not re.fullmatch(settings["heldUnits"], each)):
        if succeeds("systemctl", "is-active", "--quiet", unit := f"{name}.service"):
            run("systemctl", "restart", unit)
            time.sleep(1)
            if not succeeds("systemctl", "is-active", "--quiet", unit):
                raise Failed(f"{unit} has ended")
