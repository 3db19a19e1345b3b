"""Made by relais: fetches a site from the off-site store, with the functions of the program `offsite`."""

import json
import os
import re
import runpy
import shutil
from collections.abc import Callable
from types import SimpleNamespace
from typing import TypedDict

from relais_site.copies import describe, need_room, notes_of, read_json, size_of, version_folders
from relais_site.job import Refused, Site

OF_REPLICATION = (".stversions", ".stfolder*", ".relais-store*")


class Snapshot(TypedDict):
    id: str
    at: int


class Store:
    def __init__(self, site: Site) -> None:
        self.site = site
        self.offsite = SimpleNamespace(**runpy.run_path("/usr/local/lib/relais/offsite"))
        os.environ.update(read_json(f"{self.offsite.ETC}/s3.json"))

    def exceptions(self) -> Callable[[str], object]:
        """Matches the paths that are not in the backups, or belong to the replication."""
        copied = {os.path.realpath(each["path"]): each for each in self.offsite.SETTINGS["folders"]}
        patterns = []
        for path in self.site.folders:
            if path not in copied or not os.path.isdir(f"{path}/.stfolder"):
                raise Refused(f"{path} is not replicated yet, or not mounted.", "See why: relais status")
            names = [*copied[path].get("except", []), *OF_REPLICATION]
            patterns += self.offsite.excepted({"path": path, "kind": "copied", "except": names})
        matches: Callable[[str], object] = self.offsite.matcher(patterns)
        return matches

    def around(self, at: int) -> tuple[Snapshot | None, Snapshot | None]:
        """The last snapshot until then, and the next one."""
        found: list[Snapshot] = self.offsite.sent_files(self.offsite.snapshots("all"))
        found.sort(key=lambda each: each["at"])
        before = next((each for each in reversed(found) if each["at"] <= at), None)
        return before, next((each for each in found if each["at"] > at), None)

    def fetch(self, snapshot: str, copy: str) -> None:
        self._fetch_notes(snapshot, copy)
        databases = self._databases(copy)
        paths = [*self.site.folders, *version_folders(self.site, copy), *(str(each["copy"]) for each in databases)]
        if not paths:
            return
        listed = self._restic("ls", "--json", "--recursive", snapshot, *paths).split("\n")
        size = sum(json.loads(line).get("size", 0) for line in listed if line)
        # The present files are kept, and missing ones are written again.
        need_room(copy, size + max(size, size_of(self.site.folders)))
        self._restore(snapshot, copy, paths)
        for each in databases:
            path = f"{copy}{each['path']}"
            if os.path.realpath(path) != os.path.realpath(copy) + str(each["path"]):
                raise Refused(f"The backup has a link in the place of {each['path']}.", "Take another moment.")
            shutil.move(f"{copy}{each['copy']}", path)
            os.chown(path, int(each["uid"]), int(each["gid"]))
            os.chmod(path, int(each["mode"]))

    def has_changed(self, snapshot: str, copy: str, later: str) -> bool:
        """Whether the site differs in the later snapshot."""
        other = f"{copy}/later"
        self._fetch_notes(later, other)
        if describe(self.site, copy) != describe(self.site, other):
            return True
        databases = {each["copy"] for top in (copy, other) for each in self._databases(top)}
        paths = re.findall(r"(?m)^[-+MT?]+ +(/.*)$", self._restic("diff", snapshot, later))
        is_excepted = self.exceptions()
        return any(path in databases or (self._is_own(path) and not is_excepted(path)) for path in paths)

    def _fetch_notes(self, snapshot: str, copy: str) -> None:
        os.mkdir(copy, 0o700)
        self._restore(snapshot, copy, [self.offsite.ABOUT, *notes_of(self.site)])
        self.offsite.check_about(read_json(copy + self.offsite.ABOUT) or None)

    def _databases(self, copy: str) -> list[dict[str, str | int]]:
        known = read_json(copy + self.offsite.ABOUT)["sqlite"]
        return [{**each, "path": path} for path, each in known.items() if self._is_own(path)]

    def _is_own(self, path: str) -> bool:
        return any(path.startswith(f"{folder}/") for folder in self.site.folders)

    def _restore(self, snapshot: str, copy: str, paths: list[str]) -> None:
        wanted = (f"--include={self.offsite.escape(path)}" for path in paths)
        self._restic("restore", snapshot, "--target", copy, *wanted)

    def _restic(self, *words: str) -> str:
        return str(self.offsite.restic("all", *words, reads=True))
