"""Cleans the store up, and looks at its room."""

import json
import re
import time
from collections.abc import Collection
from contextlib import suppress

from relais.contracts.offsite import Room
from relais.offsite.chain import own_chain
from relais.offsite.disk import SPARE_BYTES, read_existing
from relais.offsite.engines import ENGINES
from relais.offsite.formats import Snapshot
from relais.offsite.programs import FAILURES, Refused, call
from relais.offsite.restic import ACCESS, explain, restic, ssh_words
from relais.offsite.snapshots import list_snapshots, of_kind
from relais.offsite.state import SETTINGS, alone, note, note_trouble, read_state, recall
from relais.system.process import attempt


def clean() -> None:
    """Every hour. To free the room of files and bases reads all their folders, so that is done once a day."""
    try:
        of_log, of_all = needless(list_snapshots("log"), list_snapshots("all"), SETTINGS["keepDays"])
        prunes = abs(time.time() - recall("prunedAt", 0)) > 86400 or "room" in read_state().get("troubles", {})
        for repository, ids in (("log", of_log), ("all", of_all)):
            with alone(repository):
                remove_locks(repository)
                if ids:
                    forget(repository, ids, prunes=prunes or repository == "log")
        if prunes and of_all:
            note(prunedAt=int(time.time()))
        note_trouble("clean", None)
    except FAILURES as why:
        note_trouble("clean", f"Old backups are not deleted from the store: {why}")
        raise


def needless(log: list[Snapshot], everything: list[Snapshot], keep_days: int) -> list[list[str]]:
    """Returns the ids to forget in "log" and in "all". Both lists have the oldest snapshot first."""
    stays = staying(of_kind("files", everything), keep_days)
    last_full = {name for each in stays for name in each.get("keeps", "").split("+")}
    stays += [each for each in everything if each["id"][:8] in last_full]
    # A volume is sent before the files that name it.
    stays += {(each["kind"], each["node"]): each for each in everything if is_awaited(each, everything)}.values()
    for suffix in ("", "-mariadb", "-postgresql"):
        logs, bases = staying(of_kind(f"log{suffix}", log), keep_days), of_kind(f"base{suffix}", everything)
        # A base is sent before the first log that names it.
        newest: dict[str, dict[str, bool]] = {}
        for each in sorted(bases, key=lambda each: each["at"]):
            newest.setdefault(each["node"], {})[each["base"]] = True
        needed = {each["base"] for each in logs} | {name for names in newest.values() for name in list(names)[-2:]}
        stays += [*logs, *(each for each in bases if each["base"] in needed)]
    ids = {each["id"] for each in stays}
    return [[each["id"] for each in found if each["id"] not in ids] for found in (log, everything)]


def is_awaited(volume: Snapshot, everything: list[Snapshot]) -> bool:
    """Whether it is a volume's snapshot for which its node has sent no files yet."""
    later = (each for each in everything if each["kind"] == "files" and each["at"] >= volume["at"])
    return volume["kind"].startswith("volume-") and all(each["node"] != volume["node"] for each in later)


def staying(found: list[Snapshot], keep_days: int) -> list[Snapshot]:
    """The last of each hour and base, for as many days as have snapshots: a clock that jumps costs one day at most."""
    days = list(dict.fromkeys(each["at"] // 86400 for each in reversed(found) if each["era"] > 0))[: keep_days + 1]
    last: dict[object, Snapshot] = {}
    for each in found:
        if each["era"] == 0:
            last[each["node"]] = each
        elif each["at"] // 86400 in days:
            last[each["at"] // 3600, each["node"], each.get("base")] = each
    # The parents of the next ones, and what a restore may be reading.
    return [*last.values(), *found[-10:]]


def forget(repository: str, ids: list[str], *, prunes: bool) -> None:
    if ACCESS.store["kind"] == "arbiter":
        # The key of a node can't delete. The arbiter decides by its own clock, and has the password only for that.
        text = "".join(f"{line}\n" for line in (read_existing(f"{ACCESS.folder}/password").strip(), *ids))
        done = attempt(*ssh_words(), "prune" if prunes else "forget", repository, stdin=text, limit_s=6 * 3600)
        if done.code != 0:
            raise Refused(explain(done.error.splitlines(), repository))
        return
    for at in range(0, len(ids), 500):
        restic(repository, "forget", "--quiet", *ids[at : at + 500])
    if prunes:
        restic(repository, "prune", "--quiet")


def remove_locks(repository: str, gone: Collection[str] = ()) -> None:
    """restic removes those of ended processes here, and those older than 30 minutes.

    Without waiting for that, those of nodes that have left the cluster go, unless one of them was deleting.
    """
    ids = restic(repository, "list", "locks", reads=True, limit_s=120).split()
    if not ids:
        return
    locks = []
    for each in ids if gone else []:
        # That of a run under way may have ended by now.
        with suppress(Refused):
            locks.append(json.loads(restic(repository, "cat", "lock", each, reads=True, limit_s=30)))
    is_left = len(locks) == len(ids) and all(lock["hostname"] in gone and not lock["exclusive"] for lock in locks)
    # A full arbiter refuses that, and removes old locks itself when it cleans up.
    with suppress(Refused):
        restic(repository, "unlock", *(["--remove-all"] if is_left else []), limit_s=120)


def look_at_store() -> None:
    """Notes its room, and compares the clocks. S3 tells neither."""
    store = ACCESS.store
    room: Room | None = None
    if store["kind"] == "arbiter":
        answer = json.loads(call(*ssh_words(), "room", limit_s=120))
        ahead = round((time.time() - answer.pop("now")) / 60)
        why = f"The clock is {abs(ahead)} minutes {'ahead of' if ahead > 0 else 'behind'} that of the arbiter."
        note_trouble("clock", why if abs(ahead) >= 5 else None)
        room = answer
    elif store["kind"] == "sftp":
        with suppress(*FAILURES):
            words = ["sftp", "-b", "-", "-D", " ".join([*ssh_words(), "-s", "sftp"])]
            output = call(*words, stdin=f"df {store['path']}\n", limit_s=120)
            if free := re.search(r"^\s*\d+\s+\d+\s+(\d+)", output, re.M):
                room = {"free": 1024 * int(free[1])}
    note(room=room)
    if room is not None:
        needed = 2 * SPARE_BYTES + sum(chain["about"].get("bytes", 0) for chain in map(own_chain, ENGINES) if chain)
        why = f"The store is nearly full: it has {room['free'] / 1e9:.1f} GB free."
        note_trouble("room", why if room["free"] < needed else None)
