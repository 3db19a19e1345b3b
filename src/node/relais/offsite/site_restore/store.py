"""Fetches a site from the off-site store."""

import json
import os
import re
import shutil
from collections.abc import Callable

from relais.offsite.about import ABOUT, check_about
from relais.offsite.folders import excepted
from relais.offsite.formats import About, SentVolume, Snapshot, SqliteCopy
from relais.offsite.programs import Refused
from relais.offsite.restic import restic
from relais.offsite.site_restore.copies import describe, need_room, notes_of, size_of, version_folders
from relais.offsite.site_restore.site import Site
from relais.offsite.snapshots import list_snapshots, sent_files
from relais.offsite.state import SETTINGS
from relais.system.files import read_json
from relais.system.patterns import escape, matcher

OF_REPLICATION = (".stversions", ".stfolder*", ".relais-store*")


class Store:
    def __init__(self, site: Site) -> None:
        self.site = site

    def exceptions(self) -> Callable[[str], object]:
        """Matches the paths that are not in the backups, or belong to the replication."""
        copied = {os.path.realpath(each["path"]): each for each in SETTINGS["folders"]}
        patterns = []
        for path in self.site.folders:
            is_mirrored = path in copied and copied[path]["kind"] == "mirrored"
            if path not in copied or not (os.path.ismount(path) if is_mirrored else os.path.isdir(f"{path}/.stfolder")):
                raise Refused(f"{path} is not replicated yet, or not mounted.", "See why: relais status")
            names = [*copied[path].get("except", []), *(() if is_mirrored else OF_REPLICATION)]
            patterns += excepted({"path": path, "kind": "mirrored" if is_mirrored else "copied", "except": names})
        return matcher(patterns)

    def around(self, at: int) -> tuple[Snapshot | None, Snapshot | None]:
        """The last snapshot until then, and the next one."""
        found = sorted(sent_files(list_snapshots("all")), key=lambda each: each["at"])
        before = next((each for each in reversed(found) if each["at"] <= at), None)
        return before, next((each for each in found if each["at"] > at), None)

    def fetch(self, snapshot: str, copy: str) -> None:
        self._fetch_notes(snapshot, copy)
        databases = self._databases(copy)
        copies = [each["copy"] for each in databases.values()]
        paths = [*self.site.folders, *version_folders(self.site, copy), *copies]
        if not paths:
            return
        listed = self._restic("ls", "--json", "--recursive", snapshot, *paths).split("\n")
        size = sum(json.loads(line).get("size", 0) for line in listed if line)
        volumes = self._volumes(copy)
        for folder, volume in volumes.items():
            if volume["isStale"]:
                remedy = f"Take the moment of its last one: --to @{volume['at']}"
                raise Refused(f"The backups of {folder} failed at that time.", remedy)
            size += volume["bytes"]
        # The present files are kept, and missing ones are written again.
        need_room(copy, size + max(size, size_of(self.site.folders)))
        self._restore(snapshot, copy, paths)
        for folder, volume in volumes.items():
            self._restore(volume["id"], copy, [volume["real"]])
            os.makedirs(os.path.dirname(copy + folder), exist_ok=True)
            os.rename(copy + volume["real"], copy + folder)
        for place, each in databases.items():
            path = copy + place
            if os.path.realpath(path) != os.path.realpath(copy) + place:
                raise Refused(f"The backup has a link in the place of {place}.", "Take another moment.")
            shutil.move(copy + each["copy"], path)
            os.chown(path, each["uid"], each["gid"])
            os.chmod(path, each["mode"])

    def has_changed(self, snapshot: str, copy: str, later: str) -> bool:
        """Whether the site differs in the later snapshot."""
        other = f"{copy}/later"
        self._fetch_notes(later, other)
        if describe(self.site, copy) != describe(self.site, other) or self._volumes(copy) != self._volumes(other):
            return True
        databases = {each["copy"] for top in (copy, other) for each in self._databases(top).values()}
        paths = re.findall(r"(?m)^[-+MT?]+ +(/.*)$", self._restic("diff", snapshot, later))
        is_excepted = self.exceptions()
        return any(path in databases or (self._is_own(path) and not is_excepted(path)) for path in paths)

    def _fetch_notes(self, snapshot: str, copy: str) -> None:
        os.mkdir(copy, 0o700)
        self._restore(snapshot, copy, [ABOUT, *notes_of(self.site)])
        check_about(read_json(copy + ABOUT) or None)

    def _databases(self, copy: str) -> dict[str, SqliteCopy]:
        about: About = read_json(copy + ABOUT)
        return {path: each for path, each in about["sqlite"].items() if self._is_own(path)}

    def _volumes(self, copy: str) -> dict[str, SentVolume]:
        about: About = read_json(copy + ABOUT)
        volumes = {os.path.realpath(path): each for path, each in about.get("volumes", {}).items()}
        return {path: each for path, each in volumes.items() if path in self.site.folders}

    def _is_own(self, path: str) -> bool:
        return any(path.startswith(f"{folder}/") for folder in self.site.folders)

    def _restore(self, snapshot: str, copy: str, paths: list[str]) -> None:
        wanted = (f"--include={escape(path)}" for path in paths)
        self._restic("restore", snapshot, "--target", copy, *wanted)

    def _restic(self, *words: str) -> str:
        return restic("all", *words, reads=True)
