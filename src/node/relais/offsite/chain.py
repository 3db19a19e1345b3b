"""Sends a base with the log that follows it: a chain."""

import glob
import json
import os
import time
from collections.abc import Callable
from contextlib import suppress
from typing import NamedTuple

from relais.contracts.offsite import Backup
from relais.offsite.disk import SPARE_BYTES, free_bytes, read_record, write_record
from relais.offsite.engine import Broken, Engine
from relais.offsite.formats import Chain, Position
from relais.offsite.programs import FAILURES, Refused, call
from relais.offsite.restic import ACCESS, restic
from relais.offsite.snapshots import Tags, back_up, back_up_changes
from relais.offsite.state import HOME, SETTINGS, alone, note, recall
from relais.system.files import sync_path
from relais.system.process import PIPE, start


class Base(NamedTuple):
    """A nightly backup on this node."""

    about: Backup
    position: Position
    folder: str

    def list_parts(self) -> dict[str, str]:
        """Returns the paths of its compressed files by their names."""
        paths = sorted(glob.glob(f"{glob.escape(self.folder)}/*.zst"))
        return {os.path.basename(path).removesuffix(".zst"): path for path in paths}


def list_bases(engine: Engine) -> list[Base]:
    """Those on this node with a place in the log, the newest first."""
    found = []
    backups: list[Backup] = json.loads(call(engine.backups_program, "state", limit_s=60))["backups"]
    for backup in backups:
        folder = f"{engine.backups_folder}/{backup['name']}"
        position = engine.position(folder) if backup["isGood"] and backup.get("engine") == engine.name else None
        if position is not None and position not in recall(f"unlogged{engine.suffix}", []):
            found.append(Base(backup, position, folder))
    return sorted(found, key=lambda each: engine.order(each.position), reverse=True)


def is_continued(engine: Engine, position: Position) -> bool:
    with suppress(Broken):
        return bool(engine.log_files(position))
    return False


def begins_at(backup: Backup) -> int:
    """The earliest moment that it can bring back."""
    return backup["at"] + backup["seconds"] + 1


def base_name(chain: Chain) -> str:
    return f"{chain['node']}/{chain['about']['name']}"


def begin_chain(engine: Engine, base: Base) -> Chain:
    return {
        "format": 1,
        "engine": engine.name,
        "node": SETTINGS["node"],
        "store": ACCESS.store["name"],
        "about": base.about,
        "position": base.position,
        "parts": {},
    }


def own_chain(engine: Engine) -> Chain | None:
    chain: Chain | None = read_record(engine.chain_file)
    return chain if chain and chain["store"] == ACCESS.store["name"] else None


def has_sound_chain(engine: Engine) -> bool:
    chain = own_chain(engine)
    return chain is not None and is_continued(engine, chain["position"]) and not engine.has_crashed(chain["position"])


def forget_chains(engine: Engine) -> None:
    """For a time in which the log was off: it has a hole that its files do not show."""
    with suppress(FileNotFoundError):
        os.remove(engine.chain_file)
        sync_path(HOME)
    with suppress(*FAILURES):
        key = f"unlogged{engine.suffix}"
        note(**{key: [*recall(key, [])[-50:], *(each.position for each in list_bases(engine))]})


# ---- The base ----
def send_base(engine: Engine, era: Callable[[], int]) -> None:
    """Sends the newest one unless the store has it, and makes one if none fits the log."""
    with alone(engine.base):
        engine.refuse_unless_logging()
        newest = newest_base(engine)
        if newest is None or engine.has_crashed(newest.position):
            call(engine.backups_program, "now")
            newest = newest_base(engine)
        if newest is None:
            raise Refused("The log of the database does not continue its newest backup.")
        old = own_chain(engine)
        if old is not None and old["position"] == newest.position:
            return
        chain = begin_chain(engine, newest)
        chain["parts"] = {name: send_part(engine, chain, name, path) for name, path in newest.list_parts().items()}
        # The old chain has to reach the beginning of the new one, also if nothing was written since its last snapshot.
        if old is not None and is_continued(engine, old["position"]) and era() > 0:
            send_log(engine, era())
        with alone("log"):
            write_record(engine.chain_file, chain)
            engine.purge(chain["position"])


def newest_base(engine: Engine) -> Base | None:
    found = list_bases(engine)
    engine.await_log()
    return next((each for each in found if is_continued(engine, each.position)), None)


def send_part(engine: Engine, chain: Chain, name: str, path: str) -> str:
    """Unpacked: two compressed backups have nothing in common, and restic compresses what is new."""
    with start("zstd", "-q", "-dc", path, stdout=PIPE) as unpacking:
        tags: Tags = {"kind": engine.base, "base": base_name(chain), "at": chain["about"]["at"]}
        made = back_up("all", tags, "--force", "--stdin", "--stdin-filename", name, stdin=unpacking.stdout)
    if unpacking.returncode != 0:
        raise Refused(f"{path} is damaged. Make a new backup: relais backup now")
    return made


def check_base_in_store(engine: Engine) -> None:
    """The store may have been emptied, or have lost its last files with its power."""
    chain = own_chain(engine)
    ids = restic("all", "list", "snapshots", reads=True, limit_s=900).split() if chain else []
    if chain and not has_all_parts(chain, ids):
        with alone("log"):
            if own_chain(engine) == chain:
                os.remove(engine.chain_file)


def has_all_parts(chain: Chain, ids: list[str]) -> bool:
    return all(any(each.startswith(part) for each in ids) for part in chain["parts"].values())


# ---- The log ----
def refuse_old_log(engine: Engine) -> None:
    """For a node that begins to send. Its chain may be as old as the snapshot from which the machine was restored."""
    engine.refuse_unless_logging()
    if not has_sound_chain(engine):
        raise Broken("The store has no backup from this node that its log continues.")
    engine.await_log()
    check_base_in_store(engine)
    if own_chain(engine) is None:
        raise Broken("The store no longer has this node's backup of the database.")


def look_at_log(engine: Engine) -> tuple[Chain, list[str], str]:
    """Returns this node's chain, the files of its log, and a digest that changes with them."""
    chain = own_chain(engine)
    if chain is None:
        raise Broken("The store has no backup of the database from this node yet.")
    files = engine.log_files(chain["position"])
    last = os.stat(files[-1])
    return chain, files, f"{base_name(chain)} {files[-1]} {last.st_size} {last.st_mtime_ns}"


def send_log(engine: Engine, era: int) -> str:
    """Era 0 is for a node whose turn it is not: it sends now and then, so that it has little to catch up on."""
    with alone("log"):
        at = int(time.time())
        chain, files, digest = look_at_log(engine)
        engine.describe_tables()
        chain["files"] = files
        write_record(engine.sent_file, chain)
        since = begins_at(chain["about"])
        tags: Tags = {"kind": engine.log, "at": at, "era": era, "base": base_name(chain), "since": since}
        made = back_up_changes("log", tags, "--", engine.sent_file, *engine.paths_to_send(files), limit_s=6 * 3600)
        if era > 0:
            note(**{engine.log: {"at": at, "digest": digest}})
        return made


def keep_room(engine: Engine) -> None:
    """While the store is away the log grows. The site is worth more than its backups."""
    if free_bytes(engine.log_folder()) > 2 * SPARE_BYTES:
        return
    with alone("log"):
        newest = next((each for each in list_bases(engine) if is_continued(engine, each.position)), None)
        if newest is not None:
            engine.purge(newest.position)
        if free_bytes(engine.log_folder()) < SPARE_BYTES:
            engine.purge(None)
            raise Refused(f"The disk of {engine.log_folder()} is nearly full, so the log was deleted there.")
