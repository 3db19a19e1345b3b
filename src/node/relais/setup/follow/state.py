"""What a node has, as a value for each key. Two nodes have the same value for the same thing.

/PATH               a setting, a file of a small program, or the ssh keys of an account: its mark
package:NAME        `chosen`, `module` or `automatic`, and its version
unit:NAME           the admin's own unit is enabled, or an application that its package had left disabled
sshd:/PATH          its Match blocks for other accounts than the admins'
group:NAME, account:NAME, member:ACCOUNT:GROUP, password:ACCOUNT
"""

import fnmatch
import itertools
import json
import os
import re
import stat
from collections.abc import Iterator, Mapping
from typing import NamedTuple, TypedDict

from relais.contracts.follow import Settings
from relais.setup.etc import about_machine, packaged_files, packages_and_settings, settings_entries
from relais.setup.follow import logins
from relais.setup.machine import ROOT, matching, read, text_of
from relais.setup.marks import files_in
from relais.setup.walk import PROGRAMS_AND_PAGES, Walk
from relais.system.accounts import PEOPLE, find_admins, list_homes, read_rows

Entry = tuple[str, os.stat_result]
# Values by their keys. None: the node that serves has removed that.
Wanted = Mapping[str, str | None]

HOME = "/var/lib/relais/setup"
# Of a package that only `relais upgrade` upgrades.
ANY_VERSION = "installed"
# In all folders with programs. Each is looked at twice a minute.
MOST_NAMES = 10_000
UNITS = "/etc/systemd/system"
# A change of one of these may change the state, too.
LISTS = ("/var/lib/dpkg/status", "/var/lib/relais/applied.json", "/etc/passwd", "/etc/shadow", "/etc/group")


class State(TypedDict):
    debian: str
    values: dict[str, str]
    # Files and folders about which it says nothing.
    skipped: list[str]
    # For an account or a group that the other node has to make.
    numbers: dict[str, int]


class Account(NamedTuple):
    name: str
    number: int
    group: int
    home: str
    shell: str


class Look:
    """Lists the files. `read` reads them."""

    def __init__(self, settings: Settings) -> None:
        self.settings, self.walk = settings, Walk(json.loads(read("/etc/relais/setup.json")))
        self.groups = {int(row[2]): (row[0], row[3].split(",")) for row in read_rows(f"{ROOT}/etc/group")}
        self.admins = find_admins(ROOT)
        self.accounts = list(self.list_accounts())
        self.etc = settings_entries(self.walk)
        self.programs = list(self.list_programs())
        self.keys = [f"{each.home}/.ssh/authorized_keys" for each in self.accounts if each.number in PEOPLE]

    def list_accounts(self) -> Iterator[Account]:
        """Without the admins: a mistake would lock them out of both nodes."""
        for name, _, number, group, _, home, shell in read_rows(f"{ROOT}/etc/passwd"):
            if name not in self.admins and not re.match(r"compose-|relais(-|$)", name):
                yield Account(name, int(number), int(group), home, shell)

    def list_programs(self) -> Iterator[Entry]:
        """A folder in which a system account owns something may have data. An empty one may be a missing disk."""
        left = MOST_NAMES
        for folder in self.walk.folders():
            entries = list(itertools.islice(self.walk.entries(folder), left + 1))
            if len(entries) > left or any(0 < found.st_uid < PEOPLE.start for _, found in entries):
                self.walk.skipped.add(folder)
            else:
                left -= len(entries)
                yield from entries

    def list_watched(self) -> list[str]:
        """While none of these changes, the state stays the same."""
        above_keys = (each for path in self.keys for each in (path, os.path.dirname(path), path.rsplit("/", 2)[0]))
        of_sshd = (logins.FOLDER, *logins.list_files())
        others = (*LISTS, *PROGRAMS_AND_PAGES, *above_keys, *of_sshd, *matching(f"{UNITS}/*.wants"))
        return [*(path for path, _ in (*self.etc, *self.programs)), *(each for each in others if exists(each))]

    def read(self) -> State:
        etc, of_packages = packages_and_settings(self.walk, self.etc), packaged_files()
        keys = [(path, os.lstat(ROOT + path)) for path in self.keys if is_plain(path) and self.walk.counts(path)]
        others = [*(each for each in self.programs if each[0] not in of_packages), *keys]
        values = {**etc["own"], **{path: mark for path, mark, _ in files_in(others)}, **dict(self.describe_accounts())}
        chosen, origin = set(etc["chosen"]), etc["origin"]
        for name, version in self.list_versions().items():
            if not re.fullmatch(self.settings["ownPackages"], name) and name not in origin["machine"]:
                is_module = re.match(self.settings["modules"], name)
                why = "chosen" if name in chosen else "module" if is_module else "automatic"
                values[f"package:{name}"] = f"{why} {version}"
        for path in logins.list_files():
            may_differ = any(fnmatch.fnmatch(f"{path}/", f"{each}/*") for each in self.walk.settings["mayDiffer"])
            if (blocks := logins.split(text_of(path), self.admins)[1]) and not may_differ:
                values[f"sshd:{path}"] = blocks
        for link in matching(f"{UNITS}/*.wants/*"):
            name = os.path.basename(link)
            is_own = f"{UNITS}/{name}" in values and is_plain(f"{UNITS}/{name}")
            if is_own or (is_enabled_by_hand(link) and not re.fullmatch(self.settings["heldUnits"], name[:-8])):
                values[f"unit:{name}"] = "enabled"
        numbers = {f"group:{name}": number for number, (name, _) in self.groups.items()}
        numbers.update({f"account:{each.name}": each.number for each in self.accounts})
        skipped = sorted({*self.walk.skipped, *origin["machine"], *origin["bound"]})
        return State(debian=about_machine()["debian"], values=values, skipped=skipped, numbers=numbers)

    def list_forgotten_homes(self) -> list[str]:
        """If the home of one person with a password is replicated, a server such as Dovecot works in those of all."""
        homes = list_homes(ROOT)
        if self.walk.skipped.isdisjoint(homes) or "/home/*" in self.walk.skipped:
            return []
        # relais twin replicates only the folders in the home of somebody who may be an admin.
        above = {os.path.dirname(path) for path in self.walk.skipped}
        homes = [each for each in homes if each not in above and not exists(f"{each}/.ssh/authorized_keys")]
        return [each for each in homes if exists(each) and self.walk.counts(each)]

    def list_versions(self) -> dict[str, str]:
        """The packages of one source are upgraded together."""
        status = (each for each in text_of("/var/lib/dpkg/status").split("\n\n") if " ok installed\n" in each)
        rows = [dict(re.findall(r"(?m)^(Package|Source|Version): (\S+)", each)) for each in status]
        sources = {row["Package"]: row.get("Source", row["Package"]) for row in rows}
        held = {source for name, source in sources.items() if re.match(self.settings["heldPackages"], name)}
        return {row["Package"]: ANY_VERSION if sources[row["Package"]] in held else row["Version"] for row in rows}

    def describe_accounts(self) -> Iterator[tuple[str, str]]:
        hashes = {row[0]: row[1] for row in read_rows(f"{ROOT}/etc/shadow")}
        names = {each.name for each in self.accounts}
        for name, number, group, home, shell in self.accounts:
            yield f"account:{name}", f"{self.groups.get(group, ('nogroup',))[0]}:{home}:{shell}"
            if number in PEOPLE and "$" in hashes.get(name, ""):
                yield f"password:{name}", hashes[name]
        for group_name, members in self.groups.values():
            yield f"group:{group_name}", "exists"
            yield from ((f"member:{each}:{group_name}", "yes") for each in members if each in names)


def named(kind: str, wanted: Wanted) -> dict[str, str | None]:
    return {key.partition(":")[2]: value for key, value in wanted.items() if key.startswith(f"{kind}:")}


def is_enabled_by_hand(link: str) -> bool:
    """deb-systemd-helper(1p) notes its own links. What runs as root may belong to the machine, such as a firewall."""
    if not link.endswith(".service") or exists(link.replace(UNITS, "/var/lib/systemd/deb-systemd-helper-enabled")):
        return False
    unit = re.sub(r"@.*", "@.service", os.path.basename(link))
    return bool(re.search(r"(?m)^(User=(?!root$).|DynamicUser=(yes|true))", text_of(f"/lib/systemd/system/{unit}")))


def exists(path: str) -> bool:
    return os.path.lexists(ROOT + path)


def is_plain(path: str) -> bool:
    """A file that no link leads to: its owner could point one at a secret."""
    return exists(path) and os.path.realpath(ROOT + path) == ROOT + path and stat.S_ISREG(os.lstat(ROOT + path).st_mode)
