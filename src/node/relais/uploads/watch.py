"""One look at all copied folders of this node: for the timer, or for `relais status`."""

import glob
import json
import os

from relais.contracts.uploads import State
from relais.system import paths
from relais.system.files import write_file
from relais.system.process import start
from relais.uploads.alerts import mark_passing, note_since, send_alerts
from relais.uploads.changes import note_changes
from relais.uploads.copies import CONFIGURATIONS, DAY_S, PERIOD_S, STATES, list_copies, read_note
from relais.uploads.troubles import look_at_copy
from relais.uploads.watch_record import RECORD, WatchRecord


def watch() -> None:
    record = read_record()
    clean_versions(record)
    note_changes(record)
    troubles = read_state(record)["troubles"]
    note_since(record, troubles)
    send_alerts(troubles, record)
    os.makedirs(os.path.dirname(RECORD), exist_ok=True)
    write_file(RECORD, json.dumps(record))


def read_record() -> WatchRecord:
    record: WatchRecord = read_note(RECORD)
    return record


def clean_versions(record: WatchRecord) -> None:
    """After each day that the machine has run, whatever its clock says."""
    record["looks"] = record.get("looks", 0) + 1
    if record["looks"] % (DAY_S // PERIOD_S) == 0:
        for user, _, _ in list_copies():
            words = ("clean-versions", f"{CONFIGURATIONS}/{user}.xml", f"{STATES}/{user}")
            start("runuser", "-u", user, "--", f"{paths.PROGRAMS}/files", *words).wait()


def read_state(record: WatchRecord) -> State:
    copies = list(list_copies())
    looks = [look_at_copy(copy, record) for copy in copies]
    troubles = [each for found, _ in looks for each in found]
    mark_passing(troubles, record)
    # What the copy by rsync, which earlier versions of relais had, kept beside a folder.
    patterns = [f"{glob.escape(folder)}.????-??-??T??-??-??" for copy in copies for folder in copy.folders]
    return {
        "troubles": troubles,
        "folders": [each for _, folders in looks for each in folders],
        "aside": [path for pattern in patterns for path in sorted(glob.glob(pattern))],
    }
