"""The steps on the node that the address leaves."""

import os
import syslog
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from relais.clients.syncthing import SNAPSHOTS
from relais.system import paths
from relais.system.files import read_json, read_text, remove, touch, write_file
from relais.system.process import attempt
from relais.system.waiting import wait_until
from relais.uploads.hand_over.owners import Owned
from relais.uploads.hand_over.peers import Copier, Lack, Peers, are_lost

MOVES = "/etc/relais/moves"
LIVE_TARGET = "OCF_RESKEY_CRM_meta_migrate_target"


def note(text: str) -> None:
    syslog.openlog("relais", 0, syslog.LOG_DAEMON)
    syslog.syslog(syslog.LOG_NOTICE, text)


class Leaving:
    def __init__(self, all_owned: Sequence[Owned]) -> None:
        self.all_owned, self.ip, self.target = all_owned, all_owned[0].ip, os.environ.get("RELAIS_MOVE_TO", "")
        self.file = paths.files_step(self.ip, all_owned[0].user)
        self.scanned_at: dict[str, float] = {}
        # Its time tells /usr/local/lib/relais/files until when visitors wrote here.
        touch(paths.address_left(self.ip))

    def send(self) -> None:
        """Most goes over while visitors are served."""
        began = time.monotonic()
        wait_until(lambda: not self.is_next_behind(), 30, 0.2)
        self.hand_over("take", began + 31 - time.monotonic())
        self.note_step("sent")

    def leave(self) -> None:
        """While they wait, the last snapshots and files go over."""
        if not self.read_step():
            self.hand_over("take", 0)
        # First, because `left` has to allow writes again even if this process is killed.
        self.note_step("released")
        self.hand_over("last", 0.1 if self.is_wait_useless() else 60)

    def left(self) -> None:
        """What late requests wrote goes over."""
        if self.read_step() == "released":
            self.hand_over("left", 20)
        remove(self.file)

    def note_step(self, step: str) -> None:
        scans = "".join(f"{at} {folder}\n" for folder, at in self.scanned_at.items())
        write_file(self.file, f"{step}\n{scans}", is_durable=False)

    def read_step(self) -> str:
        """Returns nothing if there was none in this move."""
        step, *scans = read_text(self.file).split("\n")
        self.scanned_at = {folder: float(at) for at, folder in (each.split(" ", 1) for each in scans if each)}
        return step

    def is_next_behind(self) -> bool:
        """Whether the next node refuses visitors until it has caught up: current/service.py."""
        with suppress(ValueError):
            return self.target in read_json(f"{paths.CURRENT}/state", {}).get("behind", [])
        return False

    def is_wait_useless(self) -> bool:
        """A node that has just returned fetches nothing until it has compared its folders.

        Visitors need not wait for that if this node has served none, or if the next one refuses them anyway, and
        starts no program on old files.
        """
        starts_program = '"kind":"exclusive"' in read_text(f"{MOVES}/{self.ip}.json")
        is_useless = "outdated" in read_text(f"{paths.BEHIND}/files") or (self.is_next_behind() and not starts_program)
        return is_useless and "stopping" not in attempt("systemctl", "is-system-running").text

    def hand_over(self, verb: str, limit_s: float) -> None:
        """For all owners at once, because visitors wait for all. With a limit of 0, the snapshots are only taken."""
        with ThreadPoolExecutor(len(self.all_owned)) as pool:
            list(pool.map(lambda owned: self.hand_over_owned(owned, verb, limit_s), self.all_owned))

    def hand_over_owned(self, owned: Owned, verb: str, limit_s: float) -> None:
        copier = Copier(owned, self.scanned_at)
        peers = copier.list_peers(self.target) if limit_s else {}
        if (verb != "last" or owned.may_have_databases()) and not owned.run_databases(verb):
            note(f"{owned.service}: not all SQLite databases of {owned.user} went over")
        # That step may have waited for a node that has just returned.
        if not (peers := peers or (copier.list_peers(self.target) if verb == "last" else {})):
            return
        # A scan waits for the files that Syncthing still fetches from a lost node. A live move ends at such a loss.
        if not os.environ.get(LIVE_TARGET) and are_lost(peers.values()):
            copier.limit_s = 2
        copier.scan(SNAPSHOTS, [])
        for folder in owned.folders:
            copier.scan_changed(folder)
        for node, lack in sorted(await_files(copier, peers, limit_s, is_served=verb == "take").items()):
            note(f"{owned.service} leaves, and {node} still lacks {lack.files} files")


def await_files(copier: Copier, peers: Peers, limit_s: float, *, is_served: bool) -> dict[str, Lack]:
    """Returns what is missing when it gives up. While visitors are served, all but a little is soon enough."""
    began = asked_at = time.monotonic()
    while lacks := copier.find_lacks(peers, copier.folders):
        now = time.monotonic()
        if is_served and now > began + 2 and all(each.is_little() for each in lacks.values()):
            return {}
        if now > began + limit_s:
            break
        if now > asked_at + 2:
            if are_lost(lacks):
                break
            asked_at = time.monotonic()
        time.sleep(0.05)
    return lacks
