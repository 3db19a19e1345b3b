"""The folder of a site, such as /srv/relais/shop.test:

current           -> versions/DIGEST: what the web server and the unit are given
versions/DIGEST   a folder where relais alone writes; a link to ../live where others write, too.
                  By the name in its .htversion Apache gives PHP this path, and not current:
                  PHP remembers for minutes where a link led
live              what others write into. It stays at its place for good: running programs, SQLite and Syncthing
                  keep their paths, and an apply replaces single files in it
brought/DIGEST    what relais brought, unchanged: a file of live that differs from it was changed by somebody else;
                  DIGEST.unknown names files that were changed before there was such a copy
live.from         the version that live is, by its name. While it becomes another one, more lines: first the last
                  complete one (- where there is none), then each whose files may be there already
kept/TIME         files that gave way to others of the same name
"""

import os
import re
import time
from contextlib import suppress

from relais.site_content.folders import make, write_lines
from relais.site_content.live import Live
from relais.system.files import read_link


class Site:
    def __init__(self, folder: str) -> None:
        self.folder = folder
        self.link = f"{folder}/current"
        self.versions = f"{folder}/versions"
        self.brought = f"{folder}/brought"
        self.live = Live(f"{folder}/live")
        self.live_from = f"{folder}/live.from"
        self.kept = f"{folder}/kept/{time.strftime('%Y-%m-%dT%H-%M-%S')}"
        # Only while this process runs: the unpacked archive, and the files for live.
        self.new = f"{folder}/.new.{os.getpid()}"
        self.stage = f"{folder}/.stage"
        self.has_replaced_php = False

    def find_served(self) -> str | None:
        found = re.fullmatch(r"versions/([^/]+)", read_link(self.link))
        return found[1] if found else None

    def note_versions(self, *names: str) -> None:
        """On a mirrored volume, live goes to another node. That one finds these lines in an attribute."""
        write_lines(self.live_from, *names)
        with suppress(OSError):
            os.setxattr(self.live.path, "trusted.relais.from", "".join(f"{name}\n" for name in names).encode())

    def make_room_to_keep(self, path: str) -> str:
        """Returns where this file of live or of a version is kept."""
        at = self.kept
        make(os.path.dirname(at))
        make(at)
        for part in path.split("/")[:-1]:
            at += f"/{part}"
            make(at)
        return f"{self.kept}/{path}"
