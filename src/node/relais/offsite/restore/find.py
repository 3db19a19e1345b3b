"""The commands find, begin, newest and unlock: which snapshots come back."""

import glob
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import cast

from relais.contracts.restore import BeginOrder, ChosenFiles, ChosenLog, FindOrder, Found, FoundAbout, Passed
from relais.offsite.about import check_about, file_in_force
from relais.offsite.chain import has_all_parts
from relais.offsite.disk import read_record, write_record
from relais.offsite.formats import Snapshot
from relais.offsite.programs import Refused
from relais.offsite.restic import REPOSITORIES, restic
from relais.offsite.restore.database import key_of, old_engines, open_log
from relais.offsite.restore.engine import RestoredEngine
from relais.offsite.restore.old_machine import OLD, fetch_old, read_about
from relais.offsite.restore.progress import STATE, is_rehearsal, read_progress
from relais.offsite.snapshots import first_usable, list_snapshots, newest_first, of_kind, sent_files
from relais.offsite.times import read_time, spans_text, time_text
from relais.offsite.volumes import refuse_lost_volumes


def find(order: FindOrder) -> Found:
    everything, log = all_snapshots()
    files = sent_files(everything)
    site, begun = files[-1]["site"], read_progress()
    # Once the new nodes run, they send newer snapshots themselves.
    has_begun = bool(begun["done"]) and begun["files"]["site"] == site
    earlier = begun.get("database") if has_begun else None
    at = read_time(order["to"]) if order.get("to") else earlier["to"] if earlier else None
    files = [each for each in newest_first(files) if each["site"] == site]
    oldest = min(each["at"] for each in files)
    if at is not None and oldest > at:
        raise Refused(f"The store has nothing of {time_text(at)}. Its files begin at {time_text(oldest)}.")
    wanted = [each for each in files if at is None or each["at"] <= at]
    # While the real site runs, it deletes snapshots that later ones of the same hour replace.
    if has_begun and (not is_rehearsal() or any(each["id"] == begun["files"]["id"] for each in files)):
        wanted = [cast(Snapshot, begun["files"])]
    passed: list[Passed] = []
    chosen = first_usable(wanted, lambda each: open_files(each, everything), passed)
    found: Found = {
        # With all its tags, which the next run reads again.
        "files": cast(ChosenFiles, {**chosen, "time": time_text(chosen["at"])}),
        "database": None,
        "passed": passed,
        "about": cast(FoundAbout, read_about()),
        "file": file_in_force(OLD),
        "ownFiles": own_files(order["ownFiles"]),
        "newest": last_of([everything, log]),
    }
    for engine in old_engines():
        logs = [each for each in newest_first(of_kind(engine.log, log)) if each["site"] == site]
        is_back, key = order["hasDatabase"] and has_begun, key_of(engine)
        found[key] = begun[key] if is_back else find_database(engine, logs, at, everything, passed)
    return found


def open_files(snapshot: Snapshot, everything: list[Snapshot]) -> Snapshot:
    fetch_old(snapshot["id"])
    check_about(read_about())
    refuse_lost_volumes(read_about(), everything)
    return snapshot


def own_files(patterns: list[str]) -> dict[str, str]:
    """Returns the texts of the admin's files by their positions."""
    found = (path for pattern in patterns for path in sorted(glob.glob(glob.escape(OLD) + pattern)))
    return {position: text for path in found for position, text in read_record(path, {}).items()}


def find_database(
    engine: RestoredEngine, logs: list[Snapshot], at: int | None, everything: list[Snapshot], passed: list[Passed]
) -> ChosenLog | None:
    # A second database may be younger than its own first backup. That must not prevent the restore of all else.
    if engine.suffix and not logs:
        return None
    if not logs:
        raise Refused("The store has no backup of the database: its machines never finished their first one.")
    wanted = [each for each in logs if at is None or each["since"] <= at <= each["at"]]
    if at is not None and not wanted:
        near = spans_text((each["since"], each["at"]) for each in logs)
        raise Refused(f"The store does not have the database of {time_text(at)}. It has every moment {near}.")
    there = [each["id"] for each in everything]
    # Where a base is lost, all logs that follow it are useless.
    bases = {each["base"] for each in of_kind(engine.base, everything)}
    if wanted[0]["base"] not in bases:
        passed.append({"kind": "log", "time": time_text(wanted[0]["at"]), "why": "Its nightly backup is not there."})

    def try_log(snapshot: Snapshot) -> ChosenLog:
        chain = open_log(engine, snapshot["id"]).chain
        if not has_all_parts(chain, there):
            raise Refused("A part of its nightly backup is not there.")
        end = at or snapshot["at"]
        return {"to": at, "at": end, "time": time_text(end), "id": snapshot["id"], "bytes": chain["about"]["dataBytes"]}

    return first_usable([each for each in wanted if each["base"] in bases] or wanted[:1], try_log, passed)


def begin(order: BeginOrder) -> None:
    write_record(STATE, dict(order, done=read_progress()["done"]))
    fetch_old(order["files"]["id"])


def list_newest() -> list[str]:
    return last_of(all_snapshots())


def all_snapshots() -> list[list[Snapshot]]:
    with ThreadPoolExecutor() as pool:
        return list(pool.map(list_snapshots, ("all", "log")))


def last_of(lists: list[list[Snapshot]]) -> list[str]:
    return [each[-1]["id"] for each in lists if each]


def unlock() -> None:
    for repository in REPOSITORIES:
        with suppress(Refused):
            restic(repository, "unlock", "--remove-all", limit_s=120)
