"""Backups of the database on this node. To restore one: relais backup restore

  backups nightly   for the timer, on every node: each makes tonight's backup, one after the other,
                    those without visitors first
  backups now       makes one here
  backups passed NAME STACK
                    NAME was made before a new version of STACK, which has passed its trial. Only two of these stay
  backups state     prints as JSON what is there, and what failed last
  backups role      prints standby, serving, or why none can be made here
"""

import json
import os
import signal
import sys
import time
from contextlib import suppress

from relais.contracts.nightly import State
from relais.nightly.database import read_database
from relais.nightly.failures import begin_freshness_check, note_failure, note_success, read_failure
from relais.nightly.folder import BACKUP_NAME, Folder
from relais.nightly.make import make_backup
from relais.nightly.programs import describe
from relais.nightly.retention import GROWTH, SPARE_BYTES, delete_old, delete_older_of_stack
from relais.nightly.settings import NODE, SETTINGS, TIMER_STAMP, UNIT, read_settings
from relais.nightly.turn import end_turn, read_last_backup, read_turn, take_turn
from relais.system.files import sync_path, write_file
from relais.system.output import log, report
from relais.system.process import Failed, attempt

# The others begin at once, a node with visitors after the first of them, or if none of them did.
WAIT_FOR_OTHERS_S = 300


def main() -> None:
    os.umask(0o077)
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    verbs = {"nightly": make_nightly, "now": make_now, "passed": mark_passed, "state": print_state, "role": print_role}
    verb = verbs.get("".join(sys.argv[1:2]))
    if verb is None:
        sys.exit(f"Usage: backups {'|'.join(verbs)}")
    try:
        verb(Folder(read_settings()["folder"]))
    except OSError as error:
        log(describe(error))
        sys.exit(1)


def make_nightly(folder: Folder) -> None:
    """systemd notes a start, and not an end.

    So the night counts as missed until its backup is made: after a power cut, the timer starts it again.
    """
    begin_freshness_check()
    set_timer_stamp(find_scheduled_time() - 60)
    make_unless_made(folder)
    set_timer_stamp(int(time.time()))


def set_timer_stamp(at: int) -> None:
    with suppress(OSError):
        os.utime(TIMER_STAMP, (at, at))
        sync_path(TIMER_STAMP)


def find_scheduled_time() -> int:
    """Returns that of tonight's backup, by this node's clock."""
    hour, minute = map(int, read_settings()["at"].split(":"))
    now = time.time()
    year, month, day = time.localtime(now)[:3]
    today, yesterday = (time.mktime((year, month, each, hour, minute, 0, 0, 0, -1)) for each in (day, day - 1))
    return int(today if today <= now else yesterday)


def make_unless_made(folder: Folder) -> None:
    # As long as the database waits for the other nodes, after a power failure for instance.
    # The clock may be set meanwhile.
    for waited_s in range(0, 6 * 3600, 10):
        since, database = find_scheduled_time(), read_database()
        if database.has_all_data and (turn := read_turn()) is not None:
            nightly = [each for each in folder.list_good() if not each["isInFuture"] and not each.get("stack")]
            if any(each["at"] >= since for each in nightly):
                return
            may_begin = not database.is_serving or turn.good_at >= since or waited_s >= WAIT_FOR_OTHERS_S
            if may_begin and not turn.is_taken and take_turn(folder):
                make_in_turn(folder)
                return
        time.sleep(10)
    why = "The database was not ready here for 6 hours."
    note_failure(folder, why)
    raise Failed(why)


def make_now(folder: Folder) -> None:
    database = read_database()
    if not database.has_all_data:
        raise Failed(f"The database is not ready here ({database.state}).")
    turn = read_turn()
    if turn is None:
        raise Failed("The database does not answer.")
    if turn.is_taken or not take_turn(folder):
        raise Failed(f"{turn.node or NODE} is making a backup.")
    make_in_turn(folder)


def make_in_turn(folder: Folder) -> None:
    try:
        about, deleted = make_backup(folder)
    except Exception as error:
        end_turn(None)
        note_failure(folder, describe(error))
        raise
    end_turn(about["at"])
    note_success(folder, about["seconds"])
    delete_old(folder, read_settings()["keep"])
    print_json(dict(about, deleted=deleted) if deleted else about)


def mark_passed(folder: Folder) -> None:
    """The backup before a failed trial gets no mark: it alone may have the tables from before a broken migration."""
    name, stack = [*sys.argv[2:], "", ""][:2]
    if not stack or not BACKUP_NAME.fullmatch(name) or not folder.is_own(name):
        raise Failed("Usage: backups passed NAME STACK")
    if not folder.lock():
        raise Failed("A backup is being made here.")
    write_file(f"{folder.path}/{name}/.stack", f"{stack}\n")
    delete_older_of_stack(folder, stack, name)


def print_role(_: Folder) -> None:
    state, is_serving = read_database()
    report(state if state != "ready" else "serving" if is_serving else "standby")


def print_state(folder: Folder) -> None:
    settings, failure, last_of_all = read_settings(), read_failure(folder), read_last_backup()
    backups = folder.list_backups()
    last = next((each for each in backups if each["isGood"]), None)
    free = folder.measure_free() if os.path.isdir(folder.path) else None
    state: State = {
        "folder": folder.path,
        "keep": settings["keep"],
        "at": settings["at"],
        "setUpAt": int(os.path.getmtime(SETTINGS)),
        "freeBytes": free,
        "hasRoom": last is None or free is None or free > GROWTH * last["bytes"] + SPARE_BYTES,
        "backups": [*backups],
        "last": last_of_all,
        "failure": failure,
        "isRunning": folder.is_locked(),
        "isDue": is_unit_running(),
    }
    print_json(dict(state, engine=settings["engine"], node=NODE))


def is_unit_running() -> bool:
    with suppress(Failed):
        return "=activating" in attempt("systemctl", "show", "--property=ActiveState", f"{UNIT}.service").text
    return False


def print_json(answer: object) -> None:
    report(json.dumps(answer, sort_keys=True, separators=(",", ":")))
