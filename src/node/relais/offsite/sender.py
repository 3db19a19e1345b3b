"""The command run: a thread for each job, so that a long upload delays no other."""

import glob
import os
import signal
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from datetime import datetime, timedelta
from functools import partial

from relais.offsite.alerts import has_failed, report_freshness
from relais.offsite.chain import (
    check_base_in_store,
    has_sound_chain,
    keep_room,
    look_at_log,
    refuse_old_log,
    send_base,
    send_log,
)
from relais.offsite.clean import clean, look_at_store, remove_locks
from relais.offsite.engine import Broken, Engine, is_trial_running
from relais.offsite.engines import ENGINES
from relais.offsite.files import send_files
from relais.offsite.folders import look_at_files
from relais.offsite.programs import FAILURES, Refused, succeeds_soon
from relais.offsite.restic import LOCKED, REPOSITORIES, repair_cache
from relais.offsite.snapshots import IDLE_S
from relais.offsite.state import ETC, SETTINGS, alone, note, note_trouble, read_state, recall
from relais.offsite.times import has_passed
from relais.offsite.turns import SERVING_SENDS, TURN, ask_attribute, catch_up, era_of, is_sending, take_turns
from relais.offsite.volumes import marks_of_volumes, refuse_old_volumes
from relais.system.locks import is_worked_on
from relais.system.output import log
from relais.system.package import Inputs
from relais.system.paths import BEHIND

TEST_UNIT = "relais-offsite-test.service"
EVERY_S = 20
# A node whose turn it is not sends its log this often.
SPARE_S = 1800
# Set when a send has failed: the store may have lost its power, and its last files with it.
store_in_doubt = threading.Event()

# It returns the seconds until its next run.
Job = Callable[[], float]


def run_forever() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    # The folder shows a new file.
    inputs = Inputs(ETC, *glob.glob(f"{ETC}/*"))
    note(beganAt=read_state().get("beganAt", int(time.time())))
    repair_cache()
    jobs: dict[str, Job] = {"files": FilesJob(), "store": StoreJob(), "weekly": start_weekly_test, "behind": catch_up}
    for engine in ENGINES:
        jobs[engine.log], jobs[engine.base] = LogJob(engine), BaseJob(engine)
    for name, job in jobs.items():
        threading.Thread(target=repeat, args=(job, name), daemon=True).start()
    reported_at = None
    while not inputs.has_changed():
        take_turns()
        reported_at = report_freshness(reported_at)
        time.sleep(8)


def repeat(job: Job, name: str) -> None:
    """A job runs at once when the turn comes to this node."""
    time.sleep(1)
    while True:
        was_own, began = TURN.is_own, time.monotonic()
        try:
            pause = job()
            note_trouble(name, None)
        except FAILURES as why:
            pause = EVERY_S
            if name.startswith(("files", "log")):
                store_in_doubt.set()
            with suppress(OSError):
                note_trouble(name, str(why))
        except Exception as error:  # noqa: BLE001 (systemd starts the program again)
            log(f"{name}: {error!r}")
            os._exit(1)
        until = max(began + pause, time.monotonic() + 2)
        while time.monotonic() < until and (was_own or not TURN.is_own):
            was_own = TURN.is_own
            time.sleep(1)


# ---- The jobs ----
class SendingJob:
    sent_at: float | None = None
    # Those of the turn at the last send. None after one that has failed.
    changes: int | None = None

    def send_if_changed(self, name: str, at: int, digest: str, send: Callable[[], object]) -> None:
        last, changes = recall(name, {}), TURN.changes
        if digest == last.get("digest") and self.changes == changes and not has_passed(IDLE_S, self.sent_at):
            note(**{name: {**last, "at": at}})
            return
        self.changes = None
        send()
        self.sent_at, self.changes = time.monotonic(), changes


class FilesJob(SendingJob):
    def __call__(self) -> float:
        if not TURN.is_own:
            return EVERY_S
        at = int(time.time())
        for service in [] if TURN.is_serving else SETTINGS["servicesWithFiles"]:
            if ask_attribute(f"files-complete-{service}").get(SETTINGS["node"]) != "1":
                raise Refused("This node does not have all files yet.")
        if not TURN.is_serving:
            refuse_old_volumes()
        files, marks, began = look_at_files(), marks_of_volumes(), time.monotonic()
        files = files._replace(digest=files.digest + marks)
        self.send_if_changed("files", at, files.digest, lambda: send_files(era_of("all"), files))
        # restic needs a second of a processor for 20,000 files that have not changed. It gets a tenth of the time.
        # So does a volume, in which a server may change large files all the time.
        for_volumes_s = 10 * (time.monotonic() - began) if marks else 0
        return min(max(EVERY_S, files.file_count / 2000, for_volumes_s), IDLE_S / 2)


class LogJob(SendingJob):
    def __init__(self, engine: Engine) -> None:
        self.engine = engine
        self.digest = ""
        self.asked_at: float | None = None

    def __call__(self) -> float:
        engine, at = self.engine, int(time.time())
        _, _, digest = look_at_log(engine)
        # Asking the database costs more than all else where nothing happens.
        if (TURN.is_own and digest != self.digest) or has_passed(60, self.asked_at):
            engine.refuse_unless_logging()
            if digest != self.digest:
                engine.describe_tables()
            self.digest, self.asked_at = digest, time.monotonic()
        if TURN.is_own:
            self.send_if_changed(engine.log, at, digest, lambda: send_log(engine, era_of("log")))
        elif has_passed(SPARE_S, self.sent_at):
            with suppress(Broken):
                refuse_old_log(engine)
                send_log(engine, 0)
            self.sent_at = time.monotonic()
        return EVERY_S


class BaseJob:
    """Each node keeps its own base in the store, so that it can continue at once."""

    def __init__(self, engine: Engine) -> None:
        self.engine = engine
        # The nightly backups on this node at the last send.
        self.known: list[str] | None = None
        self.wanted_at: float | None = None

    def __call__(self) -> float:
        engine = self.engine
        keep_room(engine)
        is_sound = has_sound_chain(engine)
        there = sorted(glob.glob(f"{glob.escape(engine.backups_folder)}/[0-9]*"))
        if is_sound and there == self.known:
            return EVERY_S
        # The node without visitors begins, and none does in the middle of an apply.
        self.wanted_at = self.wanted_at or time.monotonic()
        has_waited = partial(has_passed, since=self.wanted_at)
        is_second = TURN.is_serving and len(SETTINGS["nodes"]) > 1 and not TURN.others
        if (is_second and not has_waited(60)) or (is_worked_on() and not has_waited(900)):
            return 5
        began = time.monotonic()
        try:
            send_base(engine, lambda: era_of("log") if TURN.is_own else 0)
        except FAILURES as why:
            # A large backup that fails at its end must not run all day.
            note_trouble(engine.base, str(why))
            time.sleep(min(900, 3 * max(0, time.monotonic() - began - 60)))
            raise
        self.known, self.wanted_at = there, None
        return EVERY_S


class StoreJob:
    looked_at: float | None = None
    unlocked_at: float | None = None
    cleaned_at: float | None = None
    # The nodes whose locks were removed.
    gone: list[str] | None = None

    def __call__(self) -> float:
        if store_in_doubt.is_set() or has_passed(60 if read_state().get("troubles") else IDLE_S, self.looked_at):
            store_in_doubt.clear()
            self.looked_at = None
            look_at_store()
            for engine in ENGINES:
                check_base_in_store(engine)
            self.looked_at = time.monotonic()
        if not TURN.is_own:
            # The node that sends reports these.
            for job in ("clean", "sqlite", "fill", "emptied", "volume"):
                note_trouble(job, None)
        # A machine that lost its power while it cleaned up has left its lock.
        is_locked = any(each["why"].startswith(LOCKED) for each in read_state().get("troubles", {}).values())
        if (TURN.is_own and self.gone != TURN.gone) or (is_locked and has_passed(60, self.unlocked_at)):
            self.unlocked_at = time.monotonic()
            for repository in REPOSITORIES:
                with alone(repository):
                    remove_locks(repository, TURN.gone)
            self.gone = TURN.gone
        if self.cleaned_at is None:
            self.cleaned_at = time.monotonic() - 3600 + IDLE_S
        if TURN.is_own and has_passed(3600, self.cleaned_at):
            self.cleaned_at = time.monotonic()
            with suppress(*FAILURES):
                clean()
        return EVERY_S


def start_weekly_test() -> float:
    """On Sunday from 6:00, and soon after the first backup. One that failed is repeated after 6 hours."""
    state, now = read_state(), time.time()
    if "test" in state:
        last = state["test"]
        is_wanted = not last_sunday() <= last["at"] <= now or (has_failed(last) and now - last["at"] > 21600)
    else:
        is_wanted = now - state["beganAt"] >= IDLE_S
    # A node that is behind can't make the backup that the test begins with.
    if is_wanted and (is_worked_on() or glob.glob("*", root_dir=BEHIND)):
        return 60
    is_free = TURN.is_own and (not TURN.is_serving or SERVING_SENDS or len(SETTINGS["nodes"]) == 1)
    if is_wanted and is_free and is_sending() and not is_trial_running():
        succeeds_soon("systemctl", "start", "--no-block", TEST_UNIT)
    return IDLE_S


def last_sunday() -> float:
    """Returns the last time that it was 6:00 on a Sunday, in the node's zone."""
    day = datetime.now() - timedelta(hours=6)  # noqa: DTZ005
    return (day - timedelta(days=(day.weekday() + 1) % 7)).replace(hour=6, minute=0, second=0).timestamp()
