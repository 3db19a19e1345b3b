"""Sends one alert when something goes wrong on this node, and one when it is over.

Both count once two looks in a row have found it so, unless a trouble is certain at once.
"""

import os
import re
from contextlib import suppress

from relais.freshness.notes import OF_OTHERS, OF_ROOT
from relais.freshness.overdue import is_wanted
from relais.freshness.troubles import TABLES_UNKNOWN, Trouble
from relais.system.files import read_or_empty, write_file
from relais.system.paths import PROGRAMS
from relais.system.process import Failed, start

NOTIFY = os.environ.get("RELAIS_NOTIFY", f"{PROGRAMS}/notify")
# A line for each trouble: its key, one of the states below, and the alert for its end.
RECORD = f"{OF_ROOT}-told"
FOUND, ALERTED, OVER = "seen", "told", "over"


def send_alerts(troubles: list[Trouble]) -> None:
    # Each user may add notes here, and change only its own.
    with suppress(OSError):
        os.mkdir(OF_OTHERS, 0o700)
        os.chmod(OF_OTHERS, 0o1733)
    if not os.access(NOTIFY, os.X_OK):
        return
    before = read_or_empty(RECORD)
    rows = (f"{line}\t\t".split("\t") for line in before.split("\n") if line)
    known = {key: (state, end) for key, state, end, *_ in rows}
    found = {trouble.key: trouble for trouble in troubles}
    record = {}
    for key, trouble in found.items():
        state = known[key][0] if key in known else FOUND if trouble.is_certain else ""
        is_alerted = notify(trouble.alert) if state == FOUND else bool(state)
        record[key] = (ALERTED if is_alerted else FOUND, trouble.end)
    for key, (state, end) in known.items():
        if key in found:
            continue
        if TABLES_UNKNOWN in found and key.startswith("tables "):
            record[key] = (state, end)
        elif state != FOUND and end and not is_given_up(key) and (state == ALERTED or not notify(end)):
            record[key] = (OVER, end)
    text = "".join(f"{key}\t{state}\t{end}\n" for key, (state, end) in sorted(record.items()))
    if text != before:
        write_file(RECORD, text)


def is_given_up(key: str) -> bool:
    """Work that nobody wants any more does not work again."""
    return bool(re.search(r"\.(service|timer|path)(:|$)", key)) and not is_wanted(key)


def notify(text: str) -> bool:
    """As Pacemaker's user, who alone may read where alerts go."""
    as_user = ("runuser", "-u", "hacluster", "--") if os.geteuid() == 0 else ()
    with suppress(Failed):
        return start(*as_user, NOTIFY, "tell", text).wait() == 0
    return False
