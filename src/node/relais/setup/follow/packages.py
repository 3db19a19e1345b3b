"""Gives a spare the packages of the serving node, in its versions. Each function raises OSError."""

import glob
import os
import re
import shutil
from collections.abc import Callable, Collection, Mapping
from typing import NamedTuple

from relais.contracts.follow import Settings
from relais.setup.follow.state import ANY_VERSION, HOME, State, Wanted, named
from relais.system.paths import PROGRAMS
from relais.system.process import Failed, attempt, run, succeeds
from relais.system.repack import repack_all

APT = ("env", "LC_ALL=C", "apt-get", "-qy", "-o", "DPkg::Lock::Timeout=120")
SIMULATE = (*APT, "--simulate", "--no-install-recommends", "--allow-downgrades", "install")
# Packages that the node that serves has packed, and this node's own from before a trial.
FETCHED, FORMER = f"{HOME}/fetched-packages", f"{HOME}/former-packages"


class Change(NamedTuple):
    # For `apt-get install`.
    words: list[str]
    new: list[str]
    upgraded: list[str]
    removed: list[str]


def is_incidental(key: str, own: State, serving: State, settings: Settings) -> bool:
    """Whether a package comes or goes only together with one that needs that."""
    if not key.startswith("package:") or (key in own["values"] and key in serving["values"]):
        return False
    if key in serving["values"]:
        return serving["values"][key].startswith("automatic")
    return own["values"][key].startswith("automatic") or is_kept(key.removeprefix("package:"), settings)


def is_kept(name: str, settings: Settings) -> bool:
    return bool(re.fullmatch(settings["keptPackages"], name) or re.match(settings["heldPackages"], name))


def plan(wanted: Wanted, own: State, serving: State, fetch: Callable[[list[str]], None], settings: Settings) -> Change:
    """`fetch` brings the packages that apt does not offer into FETCHED."""
    versions = named("package", wanted)
    needed = [name for name in versions if not is_incidental(f"package:{name}", own, serving, settings)]
    if not needed:
        return Change([], [], [], [])
    pinned = {name: version for name, version in versions.items() if version and version != ANY_VERSION}
    if find_missing(pinned):
        attempt(*APT, "update")
    if missing := find_missing(pinned):
        fetch(missing)
    words = {name: name if versions[name] else f"{name}-" for name in needed}
    words |= {name: f"{FETCHED}/{name}.deb" if name in missing else f"{name}={pinned[name]}" for name in pinned}
    # This node's own updates may be ahead, and need the newer version of a module.
    newest = [word if f"package:{name}" in own["values"] else name for name, word in words.items()]
    chosen = next((each for each in ([*words.values()], newest) if succeeds(*SIMULATE, *each)), [*words.values()])
    change = Change(chosen, [], [], [])
    for verb, name, is_installed in re.findall(r"(?m)^(Inst|Remv) (\S+)( \[)?", run(*SIMULATE, *chosen)):
        # A library may give way to its successor.
        if verb == "Remv" and (versions.get(name, "") is not None or (is_kept(name, settings) and name[:3] != "lib")):
            raise Failed(f"apt would remove {name} for them")
        if is_installed and re.match(settings["heldPackages"], name):
            raise Failed(f"apt would change {name} for them")
        (change.removed if verb == "Remv" else change.upgraded if is_installed else change.new).append(name)
    return change


def find_missing(versions: Mapping[str, str]) -> list[str]:
    """A mirror has only the newest version, and a vendor's source may be known only to the other node."""
    listed = run("apt-cache", "madison", *versions) if versions else ""
    offered = set(re.findall(r"(?m)^ *(\S+) \| +(\S+) \|.* Packages$", listed))
    return [name for name, version in versions.items() if (name, version) not in offered]


def describe(key: str, own: State, serving: State) -> str:
    """For the admin."""
    if not key.startswith("package:") or key not in own["values"]:
        return key
    return key.replace("package", "update" if key in serving["values"] else "removal", 1)


def keep_former(change: Change) -> None:
    repack_all(FORMER, [*change.upgraded, *change.removed])


def carry_out(change: Change, serving: State) -> None:
    """The scripts of a new package need empty databases, and those of an upgrade the ones that they know."""
    if change.upgraded:
        run(f"{PROGRAMS}/setup-change", "forward", *change.words)
    elif change.new or change.removed:
        run(f"{PROGRAMS}/setup-install", *change.words)
    # apt takes each package that it was given for chosen.
    values = serving["values"]
    names = [name for name in change.new if not values.get(f"package:{name}", "").startswith("chosen")]
    names += [name for name in change.upgraded if values.get(f"package:{name}", "").startswith("automatic")]
    if names:
        run("apt-mark", "auto", *names)


def go_back(new: Collection[str]) -> bool:
    """Returns whether the trial had changed any."""
    if former := sorted(glob.glob(f"{FORMER}/*.deb")):
        run(f"{PROGRAMS}/setup-change", "back", " ".join(new), *former)
    elif new:
        # The script of a package may drop its database.
        run(f"{PROGRAMS}/setup-install", *(f"{name}-" for name in new))
    return bool(former or new)


def forget() -> None:
    for folder in filter(os.path.exists, (FORMER, FETCHED)):
        shutil.rmtree(folder)
