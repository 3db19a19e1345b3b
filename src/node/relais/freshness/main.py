"""Notes when work was last done that nobody would miss at once, such as backups, copies and renewals.

  due NAME SECONDS WHAT REMEDY         done just now, and wanted again within SECONDS
  due begin NAME SECONDS WHAT REMEDY   the same, but only if there is no note yet: type it before the work,
                                       or when it is set up. Otherwise work that never succeeds is never late
  due several [begin] NAME …           any number of both in a row: the start of Python costs more than a note
  due watch                            for the timer: sends an alert when something becomes late,
                                       and when it works again; see troubles.py.
                                       It also records the last minute: load.py

NAME    the systemd unit that does the work: relais-backup.timer. If it does several things, with a word for each
        behind it: relais-files@www-data.service:shop.db (letters, digits, and _ . , % + -).
        Once the unit is gone, or is neither enabled nor running, nobody wants the work any more.
WHAT    begins a sentence: "The backup of the database" (… on lan-master is late.)
REMEDY  for `relais status`: "See why: journalctl -u relais-backup -n 20. Then try it: relais backup now"

Any user may call it.
Notes of others than root are not trusted: WHAT is cut to plain words, and REMEDY is the unit's journal.
The age is that of the running machine, so a clock that jumps makes nothing late,
and after a boot there is time to catch up.
"""

import re
import sys

from relais.freshness.notes import write_note


def main() -> None:
    try:
        match sys.argv[1:]:
            case ["watch"]:
                from relais.freshness.alerts import send_alerts
                from relais.freshness.load import record_minute
                from relais.freshness.troubles import MORE, find_troubles

                troubles = list(find_troubles())
                # The counter of visitors has its own records, with figures.
                others = [each for each in troubles if not each.key.startswith("visitors ")]
                record_minute(each.alert.removesuffix(f" {MORE}") for each in others)
                send_alerts(troubles)
            case ["several", *words]:
                while words:
                    keeps_earlier = words[0] == "begin"
                    words = words[1:] if keeps_earlier else words
                    note(words[:4], keeps_earlier=keeps_earlier)
                    words = words[4:]
            case ["begin", *words]:
                note(words, keeps_earlier=True)
            case words:
                note(words, keeps_earlier=False)
    except OSError as error:
        sys.exit(f"due: {error}")


def note(words: list[str], *, keeps_earlier: bool) -> None:
    if len(words) != 4:
        sys.exit("due: Type: due NAME SECONDS WHAT REMEDY")
    name, seconds, what, remedy = words
    if not re.fullmatch(r"[\w.@\\-]+\.(?:service|timer|path)(?::[\w.,%+-]+)?", name, re.A) or len(name) >= 200:
        sys.exit(f"due: {name} is not the name of a unit, such as relais-backup.timer")
    if not re.fullmatch("[1-9][0-9]{0,8}", seconds):
        sys.exit(f"due: {seconds} is not a number of seconds")
    write_note(name, int(seconds), what, remedy, keeps_earlier=keeps_earlier)
