#!/usr/bin/python3 -BI
"""Made by relais: prints as JSON what people have set up on this machine, to compare it with another one.

setup summary   for relais status: one mark for each folder. That of a large one is from the last refresh
setup refresh   for relais-setup.timer: the same, and it reads large folders again
setup details   a mark for each file. The settings come on standard input, with the text of origin.pl
"""

import fnmatch
import functools
import glob
import grp
import hashlib
import itertools
import json
import os
import pwd
import re
import stat
import struct
import subprocess
import sys
from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import Any

ROOT = os.environ.get("RELAIS_ROOT", "")
CACHE = "/run/relais-setup.json"
ORIGIN = "/usr/local/lib/relais/origin"
# The backups have this file, so a restore knows what belonged to the old machine.
ORIGIN_RECORD = "/var/lib/relais/origin"
MAIN_CF = "/etc/postfix/main.cf"
CRONTABS = "/var/spool/cron/crontabs"
PROGRAMS_AND_PAGES = ("/var/www", "/srv", "/opt", "/usr/local", "/data", "/app", "/apps")
PACKAGE_LISTS = ("/var/lib/dpkg/status", "/var/lib/apt/extended_states", "/var/lib/ucf/hashfile")
# A summary looks at this many names in folders itself. Each takes some microseconds.
QUICK_NAMES = 3000
# Folders past this many names in all are not read: each name takes a kilobyte of memory.
MOST_NAMES = 200_000
# A larger file is compared only by its size and both ends.
WHOLE_BYTES = 1 << 20
# Programs write these wherever they run.
OF_PROGRAMS = re.compile(r"\.relais-.*|.*\.kept-\d{4}-.*|lost\+found|__pycache__|\.git|.*\.(pid|log([.-]\d.*)?)")
OF_RELAIS = r"/(srv|usr/local/(bin|lib|lib/node_modules))/relais"
# Each mail server has its own name and interfaces, so only its relay is compared.
OF_RELAY = re.compile(rb"^(relayhost|smtp_sasl_auth_enable|smtp_sasl_password_maps)[ \t]*=[ \t]*(.*?)[ \t]*$", re.M)
SETS_UP_NETWORK = re.compile(rb"^Exec\w+=(.*[\s/])?(ip|ifconfig|ifup|nft|ip6?tables(-restore)?|wg|wg-quick)\s", re.M)

Entries = Iterable[tuple[str, os.stat_result]]


def read(path: str) -> bytes:
    with suppress(FileNotFoundError, IsADirectoryError), open(ROOT + path, "rb") as file:
        return file.read()
    return b""


def text_of(path: str) -> str:
    return os.fsdecode(read(path))


def read_json(path: str) -> dict[str, Any]:
    with suppress(ValueError):
        return dict(json.loads(read(path)))
    return {}


def matching(*patterns: str) -> list[str]:
    return sorted(path[len(ROOT) :] for pattern in patterns for path in glob.glob(glob.escape(ROOT) + pattern))


def digest(parts: Iterable[object]) -> str:
    return hashlib.sha256(ascii(list(parts)).encode()).hexdigest()[:12]


# ---- Which files count ----
class Walk:
    """Finds files, without those that are different on each machine, or that something else copies."""

    def __init__(self, settings: dict[str, Any]) -> None:
        self.settings = settings
        applied = read_json("/var/lib/relais/applied.json")
        mounts = re.findall(r"^\S+ (\S+) (?:nfs|cifs|smb|ceph|gluster|fuse\.)", text_of("/proc/mounts"), re.M)
        self.skipped: set[str] = {
            *settings["skipped"],
            *(made["path"] for made in applied.get("made", {}).values() if "path" in made),
            # Docker's data from before `relais adopt`.
            *(path for each in matching("/var/lib/relais-stacks/*.folders") for path in text_of(each).splitlines()),
            *(path.replace(r"\040", " ") for path in mounts),
        }
        patterns = [settings["ofMachine"], OF_RELAIS, *map(fnmatch.translate, settings["mayDiffer"])]
        self.is_exempt = re.compile("|".join(f"(?:{each})" for each in patterns)).fullmatch

    def entries(self, top: str) -> Iterator[tuple[str, os.stat_result]]:
        waiting = [top]
        while waiting:
            path = waiting.pop()
            if path in self.skipped or self.is_exempt(path) or OF_PROGRAMS.fullmatch(os.path.basename(path)):
                continue
            with suppress(FileNotFoundError, NotADirectoryError):
                found = os.lstat(ROOT + path)
                names = os.listdir(ROOT + path) if stat.S_ISDIR(found.st_mode) else []
                if ".stfolder" in names or is_of_database(path, found, names):
                    self.skipped.add(path)
                elif stat.S_IFMT(found.st_mode) in (stat.S_IFDIR, stat.S_IFREG, stat.S_IFLNK):
                    yield path, found
                    waiting.extend(f"{path}/{name}" for name in sorted(names))

    def folders(self) -> list[str]:
        """Folders in a home count only if a site or a unit names them."""
        users = matching("/etc/systemd/system/*.service", "/etc/apache2/sites-enabled/*", "/etc/nginx/sites-enabled/*")
        in_home = r"^[^#\n]*?[\s=\"](/(?:home/[\w.-]+|root)/\w[\w.-]*)"
        in_homes = {path for user in users for path in re.findall(in_home, text_of(user), re.M)}
        tops = matching(*(f"{top}/*" for top in PROGRAMS_AND_PAGES if self.counts(top)))
        return [*tops, *sorted(filter(self.counts, in_homes))]

    def counts(self, path: str) -> bool:
        above = os.path.dirname(path)
        return path not in self.skipped and not self.is_exempt(path) and (above == "/" or self.counts(above))


def is_of_database(path: str, found: os.stat_result, names: list[str]) -> bool:
    """Logs and tablespaces may be in separate folders, which belong to the server."""
    if not names or path.startswith("/etc/"):
        return False
    user = owner_of(found.st_uid, found.st_gid).split(":")[0]
    return user in ("mysql", "postgres", "redis", "valkey", "mongodb") or "ibdata1" in names or "PG_VERSION" in names


# ---- Marks: two machines have the same mark for the same file ----
@functools.cache
def owner_of(user: int, group: int) -> str:
    with suppress(KeyError):
        return f"{pwd.getpwuid(user).pw_name}:{grp.getgrgid(group).gr_name}"
    return f"{user}:{group}"


def acl_of(path: str) -> list[tuple[str, int, int, str]]:
    """With names, because their numbers differ between machines. The format: linux/posix_acl_xattr.h"""
    found = []
    with suppress(OSError):
        for name in os.listxattr(ROOT + path, follow_symlinks=False):
            if name.startswith("system.posix_acl_"):
                for tag, rights, number in struct.iter_unpack("<HHI", os.getxattr(ROOT + path, name)[4:]):
                    who = owner_of(number, 0) if tag == 2 else owner_of(0, number) if tag == 8 else ""
                    found.append((name, tag, rights, who))
    return sorted(found)


def content_of(path: str, found: os.stat_result) -> bytes:
    if stat.S_ISLNK(found.st_mode):
        # Debian has two names for UTC, and for the folder of the zones.
        return re.sub(rb"^.*/zoneinfo/(Etc/)?", b"", os.fsencode(os.readlink(ROOT + path)))
    with open(os.open(ROOT + path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
        if found.st_size <= WHOLE_BYTES:
            return file.read(WHOLE_BYTES)
        start = file.read(WHOLE_BYTES // 2)
        file.seek(found.st_size - WHOLE_BYTES // 2)
        return b"%d %b%b" % (found.st_size, start, file.read(WHOLE_BYTES // 2))


def files_in(entries: Entries) -> Iterator[tuple[str, str, bytes]]:
    """Path, mark and content of each."""
    for path, found in entries:
        with suppress(FileNotFoundError):
            if not stat.S_ISDIR(found.st_mode):
                content = content_of(path, found)
                yield path, mark_of(path, found, content), content


def mark_of(path: str, found: os.stat_result, content: bytes) -> str:
    if path == MAIN_CF:
        return digest(sorted(each for each in dict(OF_RELAY.findall(content)).items() if each[1] not in (b"", b"no")))
    # postmap(1) writes other bytes each time.
    if re.fullmatch(r"/etc/.*\.(db|lmdb|cdb)", path) and os.path.isfile(ROOT + os.path.splitext(path)[0]):
        return digest([path])
    # crontab(1) writes the time into a comment.
    compared = re.sub(rb"(?m)^#.*\n", b"", content) if path.startswith(CRONTABS) else content
    owner = "" if stat.S_ISLNK(found.st_mode) else owner_of(found.st_uid, found.st_gid)
    return digest([path, found.st_mode, owner, hashlib.sha256(compared).digest(), *acl_of(path)])


def acls_of_folders(entries: Entries) -> dict[str, str]:
    folders = (path for path, found in entries if stat.S_ISDIR(found.st_mode))
    return {path: digest([path, acl]) for path in folders if (acl := acl_of(path))}


def folder_mark(entries: list[tuple[str, os.stat_result]]) -> str:
    """Empty without files, and `default` if they are only the pages that web servers come with."""
    marks = list(acls_of_folders(entries).values())
    is_default = not marks
    for _, mark, content in files_in(entries):
        marks.append(mark)
        is_default = is_default and (b"Debian Default Page" in content or b"Welcome to nginx!" in content)
    return "" if not marks else "default" if is_default else digest(marks)


def marks_of_programs(entries: Entries) -> dict[str, str]:
    """Programs of the image and of the admin share the folders in /usr/local."""
    local = (each for each in entries if each[0].startswith("/usr/local/"))
    groups = itertools.groupby(local, lambda each: "/".join(each[0].split("/")[:5]))
    return {path: mark for path, group in groups if (mark := folder_mark(list(group)))}


def version_of(entries: Entries) -> str:
    """Changes with any of these files, and needs none of them to be read."""
    return digest((path, found.st_ino, found.st_ctime_ns) for path, found in entries)


# ---- Packages and settings ----
def packaged_files() -> set[str]:
    lists = matching("/var/lib/dpkg/info/*.list")
    in_compared = re.compile(rb"^/(?:etc|opt|srv|var/www)/.*", re.M)
    return {os.fsdecode(path) for each in lists for path in in_compared.findall(read(each))}


def packages_and_settings(walk: Walk, entries: Entries) -> dict[str, Any]:
    """`own`: files that people have changed or added. `packaged`: the marks of the others."""
    status = [each for each in text_of("/var/lib/dpkg/status").split("\n\n") if " ok installed\n" in each]
    installed = {name for each in status for name in re.findall(r"^Package: (\S+)", each, re.M)}
    states = text_of("/var/lib/apt/extended_states")
    automatic = set(re.findall(r"^Package: (\S+)\n(?:.+\n)*?Auto-Installed: 1", states, re.M))
    sums = dict(re.findall(r"^ (/etc/.+?) ([0-9a-f]{32})\b", "\n".join(status), re.M))
    sums.update((path, md5) for md5, path in re.findall(r"^(\w{32})  (.+)", text_of("/var/lib/ucf/hashfile"), re.M))
    of_packages, own, packaged = packaged_files(), {}, []
    for path, mark, content in files_in(entries):
        if path.startswith("/etc/systemd/") and SETS_UP_NETWORK.search(content):
            continue
        if path == MAIN_CF and not dict(OF_RELAY.findall(content)).get(b"relayhost"):
            continue
        if hashlib.md5(content).hexdigest() == sums[path] if path in sums else path in of_packages:
            packaged.append(mark)
        else:
            own[path] = mark
    packages = {"installed": sorted(installed), "chosen": sorted(installed - automatic)}
    return {**packages, "own": own, "packaged": packaged, **origin_of(walk, own)}


def origin_of(walk: Walk, own: Iterable[str]) -> dict[str, Any]:
    """`adapted` has the marks of files without the addresses of this machine."""
    program = ["-e", walk.settings["program"]] if "program" in walk.settings else [ROOT + ORIGIN]
    asked = walk.settings["origin"] + "".join(f"file\t{path}\n" for path in own if "\n" not in path)
    answer = subprocess.run(["perl", *program], input=os.fsencode(asked), stdout=subprocess.PIPE, check=True).stdout
    text = os.fsdecode(answer)
    kinds = ("machine", "image", "preinstalled", "bound")
    origin = {word: re.findall(rf"^{word}\t(.+)", text, re.M) for word in kinds}
    addresses = re.compile(rb"\b(%b)\b" % b"|".join(map(re.escape, re.findall(rb"^address\t(.+)", answer, re.M))))
    adapted = {path: digest([addresses.sub(b"", read(path))]) for path in origin["bound"]}
    return {"origin": origin, "adapted": adapted, "record": text}


def programs_of_image(etc: dict[str, Any]) -> list[str]:
    return [each for each in etc.get("origin", {}).get("machine", []) if each.startswith(("/opt/", "/usr/local/"))]


def settings_entries(walk: Walk) -> list[tuple[str, os.stat_result]]:
    entries = [*walk.entries("/etc"), *walk.entries(CRONTABS)]
    # update-ca-certificates(8) makes these.
    return [each for each in entries if not (each[0].startswith("/etc/ssl/certs/") and stat.S_ISLNK(each[1].st_mode))]


def about_machine() -> dict[str, str]:
    is_enabled = {os.path.basename(each) for each in matching("/etc/systemd/system/*.wants/*.service")}
    firewalls = [each for each in ("firewalld", "nftables", "netfilter-persistent") if f"{each}.service" in is_enabled]
    if re.search(r"^\s*ENABLED=[\"']?yes", text_of("/etc/ufw/ufw.conf"), re.M | re.I):
        firewalls.insert(0, "ufw")
    release = re.findall(r'^VERSION_ID="?(\w+)', text_of("/etc/os-release"), re.M)
    return {"debian": "".join(release), "firewall": firewalls[0] if firewalls else ""}


# ---- The commands ----
def summary(walk: Walk, most_names: int) -> dict[str, Any]:
    """Leaves out folders without files. The mark of a folder is None if it is not known yet."""
    before: dict[str, Any] = {"folders": {}, **read_json(CACHE)}
    is_refresh = most_names == MOST_NAMES
    entries = settings_entries(walk)
    lists = matching(*PACKAGE_LISTS, ORIGIN, "/etc/relais/setup.json", "/usr/local/*bin")
    programs = (each for top in programs_of_image(before.get("etc", {})) for each in walk.entries(top))
    version = version_of([*entries, *programs, *((path, os.lstat(ROOT + path)) for path in lists)])
    etc = before["etc"] if before.get("version") == version else packages_and_settings(walk, entries)
    if is_refresh and text_of(ORIGIN_RECORD) != etc["record"]:
        replace(ORIGIN_RECORD, etc["record"])
    of_packages, folders = functools.cache(packaged_files), {}
    for folder in walk.folders():
        known = folders[folder] = before["folders"].get(folder, {"names": 0, "mark": None})
        if known["names"] > most_names and not is_refresh:
            continue
        entries = list(itertools.islice(walk.entries(folder), most_names + 1))
        if len(entries) > most_names:
            folders[folder] = {"names": len(entries), "mark": "too large" if is_refresh else None}
            continue
        most_names -= len(entries)
        if known.get("version") != version_of(entries) or "programs" not in known:
            own = [each for each in entries if stat.S_ISDIR(each[1].st_mode) or each[0] not in of_packages()]
            marks = {"mark": folder_mark(own), "programs": marks_of_programs(own)}
            folders[folder] = {"names": len(entries), "version": version_of(entries), **marks}
    if (cache := {"version": version, "etc": etc, "folders": folders}) != before:
        replace(CACHE, json.dumps(cache))
    by_program = {path: known["programs"] for path, known in folders.items() if known.get("programs")}
    marks_by_folder = {path: known["mark"] for path, known in folders.items() if known["mark"] != ""}
    return {**about_machine(), **etc, "record": "", "folders": marks_by_folder, "programs": by_program}


def replace(path: str, text: str) -> None:
    """Without room, the next run tries again."""
    new = f"{ROOT}{path}.{os.getpid()}"
    try:
        with open(os.open(new, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "wb") as file:
            file.write(os.fsencode(text))
            file.flush()
            os.fsync(file.fileno())
        os.replace(new, ROOT + path)
    except OSError:
        with suppress(OSError):
            os.remove(new)


def details(walk: Walk) -> dict[str, Any]:
    """`files` has the marks in each folder by their paths. That of a folder is `folder`."""
    etc, of_packages, files = packages_and_settings(walk, settings_entries(walk)), packaged_files(), {}
    most_names, too_large, acls = MOST_NAMES, {}, {}
    for folder in walk.folders():
        entries = list(itertools.islice(walk.entries(folder), most_names + 1))
        if len(entries) > most_names:
            too_large[folder] = "too large"
            walk.skipped.add(folder)
            continue
        most_names -= len(entries)
        acls.update(acls_of_folders(entries))
        entries = [each for each in entries if each[0] not in of_packages]
        marks = {path: "folder" for path, found in entries if stat.S_ISDIR(found.st_mode)}
        files[folder] = {**marks, **{path: mark for path, mark, _ in files_in(entries)}}
    in_folders = {"folders": too_large, "files": files, "acls": acls, "skipped": sorted(walk.skipped)}
    return {**about_machine(), **etc, **in_folders}


def main(command: str = "") -> None:
    if command == "details":
        json.dump(details(Walk(json.load(sys.stdin))), sys.stdout)
    elif command == "summary":
        json.dump(summary(Walk(json.loads(read("/etc/relais/setup.json"))), QUICK_NAMES), sys.stdout)
    elif command == "refresh":
        summary(Walk(json.loads(read("/etc/relais/setup.json"))), MOST_NAMES)
    else:
        sys.exit(__doc__)


if __name__ == "__main__":
    main(*sys.argv[1:])
