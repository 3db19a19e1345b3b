"""Finds the packages and settings of this machine, and which of them came with it."""

import hashlib
import os
import re
import stat
from collections.abc import Iterable, Sequence

from relais.contracts.setup import Etc, Machine, Origin
from relais.setup.machine import ROOT, matching, read, text_of
from relais.setup.marks import CRONTABS, MAIN_CF, OF_RELAY, digest, files_in
from relais.setup.walk import Walk
from relais.system.paths import PROGRAMS

ORIGIN = f"{PROGRAMS}/origin"
SETS_UP_NETWORK = re.compile(rb"^Exec\w+=(.*[\s/])?(ip|ifconfig|ifup|nft|ip6?tables(-restore)?|wg|wg-quick)\s", re.M)


def packaged_files() -> set[str]:
    lists = matching("/var/lib/dpkg/info/*.list")
    in_compared = re.compile(rb"^/(?:etc|opt|srv|var/www)/.*", re.M)
    return {os.fsdecode(path) for each in lists for path in in_compared.findall(read(each))}


def sums_of_ucf() -> tuple[dict[str, str], dict[str, str]]:
    """Those of files that it has copied from a package, and of those that a script has made from answers."""
    sums = {path: md5 for md5, path in re.findall(r"^(\w{32})  (.+)", text_of("/var/lib/ucf/hashfile"), re.M)}
    generated = dict(sums)
    for each in matching("/var/lib/dpkg/info/*.md5sums") if sums else ():
        shipped = {line[:32] for line in text_of(each).splitlines()}
        generated = {path: md5 for path, md5 in generated.items() if md5 not in shipped}
    return {path: md5 for path, md5 in sums.items() if path not in generated}, generated


def packages_and_settings(walk: Walk, entries: Sequence[tuple[str, os.stat_result]]) -> Etc:
    status = [each for each in text_of("/var/lib/dpkg/status").split("\n\n") if " ok installed\n" in each]
    versions = dict(re.findall(r"^Package: (\S+)\n(?:.+\n)*?Version: (\S+)", "\n\n".join(status), re.M))
    installed = {name for each in status for name in re.findall(r"^Package: (\S+)", each, re.M)}
    states = text_of("/var/lib/apt/extended_states")
    automatic = set(re.findall(r"^Package: (\S+)\n(?:.+\n)*?Auto-Installed: 1", states, re.M))
    sums = dict(re.findall(r"^ (/etc/.+?) ([0-9a-f]{32})\b", "\n".join(status), re.M))
    copied, generated = sums_of_ucf()
    sums.update(copied)
    of_packages, own, packaged = packaged_files(), {}, []
    times = {path: int(found.st_mtime) for path, found in entries}
    changed_at = {path: at for path, at in times.items() if re.search(r"-enabled$|/php/.*/conf\.d$", path)}
    for path, mark, content in files_in(entries):
        if path.startswith("/etc/systemd/") and SETS_UP_NETWORK.search(content):
            continue
        if path == MAIN_CF and not dict(OF_RELAY.findall(content)).get(b"relayhost"):
            continue
        md5 = hashlib.md5(content).hexdigest()
        if md5 == sums[path] if path in sums else path in of_packages:
            packaged.append(mark)
        else:
            own[path], changed_at[path] = mark, 0 if generated.get(path) == md5 else times[path]
    record = ask_origin(walk, own)
    origin = read_origin(os.fsdecode(record))
    addresses = re.compile(rb"\b(%b)\b" % b"|".join(map(re.escape, re.findall(rb"^address\t(.+)", record, re.M))))
    return {
        "installed": sorted(installed),
        "chosen": sorted(installed - automatic),
        "versions": {name: version for name, version in versions.items() if name not in automatic},
        "own": own,
        "changedAt": changed_at,
        "packaged": packaged,
        "origin": origin,
        "adapted": {path: digest([addresses.sub(b"", read(path))]) for path in origin["bound"]},
        "record": os.fsdecode(record),
    }


def ask_origin(walk: Walk, own: Iterable[str]) -> bytes:
    # `relais status` usually finds the answer in the cache, and does not wait for this import.
    from relais.system.process import Failed, attempt

    program = ["-e", walk.settings["program"]] if "program" in walk.settings else [ROOT + ORIGIN]
    asked = walk.settings["origin"] + "".join(f"file\t{path}\n" for path in own if "\n" not in path)
    done = attempt("perl", *program, stdin=os.fsencode(asked))
    if done.code != 0:
        raise Failed(f"origin ended with {done.code}: {done.error}")
    return done.stdout


def read_origin(text: str) -> Origin:
    def find(word: str) -> list[str]:
        return re.findall(rf"^{word}\t(.+)", text, re.M)

    return Origin(machine=find("machine"), image=find("image"), preinstalled=find("preinstalled"), bound=find("bound"))


def programs_of_image(etc: Etc | None) -> list[str]:
    of_machine = etc["origin"]["machine"] if etc and "origin" in etc else []
    return [each for each in of_machine if each.startswith(("/opt/", "/usr/local/"))]


def settings_entries(walk: Walk) -> list[tuple[str, os.stat_result]]:
    entries = [*walk.entries("/etc"), *walk.entries(CRONTABS)]
    # update-ca-certificates(8) makes these.
    return [each for each in entries if not (each[0].startswith("/etc/ssl/certs/") and stat.S_ISLNK(each[1].st_mode))]


def about_machine() -> Machine:
    is_enabled = {os.path.basename(each) for each in matching("/etc/systemd/system/*.wants/*.service")}
    firewalls = [each for each in ("firewalld", "nftables", "netfilter-persistent") if f"{each}.service" in is_enabled]
    if re.search(r"^\s*ENABLED=[\"']?yes", text_of("/etc/ufw/ufw.conf"), re.M | re.I):
        firewalls.insert(0, "ufw")
    release = re.findall(r'^VERSION_ID="?(\w+)', text_of("/etc/os-release"), re.M)
    return {"debian": "".join(release), "firewall": firewalls[0] if firewalls else ""}
