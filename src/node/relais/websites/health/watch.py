"""The loop of the health check. One process watches all pages of a server."""

import os
import sys
from contextlib import suppress
from itertools import count

from relais.system.package import Inputs
from relais.system.process import DEVNULL, start
from relais.websites.health.check import Check
from relais.websites.health.daemons import Daemons
from relais.websites.health.from_outside import FromOutside
from relais.websites.health.machine import VOLUME_LOAD, changed_at, find_files, now, overwrite, read_uptime
from relais.websites.health.options import WEB_SERVERS, Options
from relais.websites.health.readiness import Readiness

COROSYNC_STATE = "/var/lib/corosync"


class Watch:
    def __init__(self, options: Options) -> None:
        self.options, self.check, self.daemons = options, Check(options), Daemons(options.run)
        self.readiness, self.from_outside = Readiness(self.check), FromOutside(options, self.check.pages)
        self.result, self.since = "", now()
        self.noted_answers = ""
        self.membership_at, self.regrouped_at = read_membership_at(), float("-inf")
        self.confirmed_at = self.revived_at = now()
        self.uptime_offset_s = read_uptime() - now()

    def run(self, inode: int | None) -> None:
        """Ends when its file is removed or replaced. With an inode, that file is there already."""
        path, program = self.options.result_file, Inputs()
        if inode is None:
            # A new file makes an earlier watch end.
            with suppress(OSError):
                os.unlink(path)
        elif read_inode(path) != inode:
            return
        file = os.open(path, os.O_WRONLY | (os.O_CREAT | os.O_TRUNC if inode is None else 0), 0o666)
        inode = inode or os.fstat(file).st_ino
        try:
            for tick in count():
                if read_inode(path) != inode or program.has_changed():
                    break
                self.listen()
                # Ports are checked every five seconds.
                if self.check.pages or tick % 5 == 0:
                    self.judge()
                    if read_inode(path) == inode:
                        self.report(file)
                        self.look_after_pacemaker()
        finally:
            self.check.curl.stop()
        # Each apply of another version switches the package. The agent would notice an end only after 10 s or more.
        if read_inode(path) == inode:
            with suppress(OSError):
                os.execv(sys.argv[0], [sys.argv[0], "watch", str(inode)])

    def listen(self) -> None:
        began = now()
        self.check.listen_for_a_second()
        VOLUME_LOAD.look()
        if now() - began > 5:
            self.readiness.withdraw_after_pause()
        if (membership_at := read_membership_at()) != self.membership_at:
            self.membership_at, self.confirmed_at, self.regrouped_at = membership_at, now(), now()
        # The others may switch this node off now, and only its own journal can tell `relais why` the reason.
        if now() < self.regrouped_at + 5:
            with suppress(OSError):
                start("journalctl", "--sync", stdout=DEVNULL, stderr=DEVNULL)

    def judge(self) -> None:
        self.check.review_pages()
        if (result := self.check.judge()) != self.result:
            self.result, self.since = result, now()
        if self.options.unit in WEB_SERVERS and self.check.pages:
            self.from_outside.keep_running()

    def report(self, file: int) -> None:
        """Each line has the same length, so it replaces the last one."""
        at, since = (int(each + self.uptime_offset_s) for each in (now(), self.since))
        with suppress(OSError):
            os.pwrite(file, os.fsencode(f"{at:11} {self.result:11} {since:11} {self.options.signature}\n"), 0)
        self.note_answers()
        self.readiness.update(self.result, now() - self.since)

    def note_answers(self) -> None:
        """`relais status` compares them between the nodes."""
        pages = sorted(self.check.pages, key=lambda page: page.url)
        text = "".join(f"{page.status:03} {page.url}\n" for page in pages if page.status is not None)
        text += "".join(f"bytes {page.size} {page.url}\n" for page in pages if page.size is not None)
        text += self.from_outside.lines
        if text != self.noted_answers and overwrite(f"{self.options.state_file}.answers", text):
            self.noted_answers = text

    def look_after_pacemaker(self) -> None:
        if now() - self.revived_at >= 2:
            self.daemons.revive()
            self.revived_at = now()
        # The attribute is confirmed every minute, and every 3 s just after nodes have lost or found each other.
        # That is before a lost node can serve again.
        if now() - self.confirmed_at > (3 if now() < self.regrouped_at + 30 else 60):
            self.confirmed_at = now()
            self.readiness.confirm()


def read_membership_at() -> int:
    """Returns when nodes last lost or found each other: Corosync stores the id of each new membership."""
    return max(map(changed_at, find_files(COROSYNC_STATE, "ringid_")), default=0)


def read_inode(path: str) -> int | None:
    try:
        return os.stat(path).st_ino
    except OSError:
        return None
