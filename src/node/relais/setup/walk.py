"""Decides which files of two machines are compared."""

import fnmatch
import os
import re
import stat
import time
from collections.abc import Iterable, Iterator
from contextlib import suppress

from relais.contracts.setup import Settings
from relais.setup.machine import ROOT, matching, owner_of, read_json, text_of

PROGRAMS_AND_PAGES = ("/var/www", "/srv", "/opt", "/usr/local", "/data", "/app", "/apps")
# Programs write these wherever they run.
OF_PROGRAMS = re.compile(r"\.relais-.*|.*\.kept-\d{4}-.*|lost\+found|__pycache__|\.git|.*\.(pid|log([.-]\d.*)?)")
# That includes this package, whose folder has another name on each node.
OF_RELAIS = r"/(srv|usr/local/(bin|lib|lib/node_modules))/relais"

Entries = Iterable[tuple[str, os.stat_result]]


class Walk:
    """Finds files, without those that are different on each machine, or that something else copies."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        applied = read_json("/var/lib/relais/applied.json")
        mounts = re.findall(r"^\S+ (\S+) (?:nfs|cifs|smb|ceph|gluster|fuse\.)", text_of("/proc/mounts"), re.M)
        self.skipped: set[str] = {
            *settings["skipped"],
            *(made["path"] for made in applied.get("made", {}).values() if "path" in made),
            # Docker's data from before `relais adopt`.
            *(path for each in matching("/var/lib/relais-stacks/*.folders") for path in text_of(each).splitlines()),
            # The homes of `/home/*` are in no settings.
            *(path for each in matching("/var/lib/relais-volumes/*/folders") for path in text_of(each).splitlines()),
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

    def has_changed(self, top: str, since: int) -> bool:
        """find(1) takes a tenth of the time of `entries`."""
        from relais.system.process import attempt

        found = attempt("find", ROOT + top, "-xdev", "-newerct", f"@{since}", "-printf", "/%P\\0")
        inner = (os.fsdecode(each).rstrip("/") for each in found.stdout.split(b"\0")[:-1])
        counted = (each for each in inner if not any(map(OF_PROGRAMS.fullmatch, each.split("/"))))
        return found.code != 0 or since > time.time() or any(self.counts(top + each) for each in counted)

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
