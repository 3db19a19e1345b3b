"""How a verb runs its steps, waits for them, and ends with the reason of a failure."""

import re
import sys
import syslog
import time
from collections.abc import Callable
from typing import NoReturn

from relais.system.output import log
from relais.system.process import USUAL, Failed, Options, attempt


def note(text: str) -> None:
    syslog.openlog("relais", 0, syslog.LOG_DAEMON)
    syslog.syslog(syslog.LOG_NOTICE, text)


def read_output(*words: str, limit_s: float = 10) -> str:
    """Returns what a program prints, whatever its exit code; nothing if it is missing or late."""
    try:
        return attempt(*words, limit_s=limit_s).text
    except Failed:
        return ""


def run_or_exit(*words: str, stdin: str = "", options: Options = USUAL) -> str:
    """Ends with the program's own words where it fails. No `except OSError` takes that for a missing answer."""
    done = attempt(*words, stdin=stdin, options=options)
    if done.code != 0:
        log(done.text + done.error)
        sys.exit(1)
    # It may be a file or rows, whose bytes must stay as they are.
    return done.stdout.decode(errors="surrogateescape")


def as_postgres(*words: str) -> list[str]:
    return ["runuser", "-u", "postgres", "--", *words]


def wait_until(is_done: Callable[[], bool], limit_s: float, why: str, progress: Callable[[], str] = str) -> None:
    """As long as something moves, it has that many seconds again."""
    shown, until = None, time.monotonic() + limit_s
    while not is_done():
        now = progress()
        if now != shown:
            shown, until = now, time.monotonic() + limit_s
            if now:
                print(now, flush=True)
        if time.monotonic() > until:
            give_up_with_journal(why)
        time.sleep(0.5)


def give_up(why: str) -> NoReturn:
    log(f"{why}\n")
    sys.exit(1)


def give_up_with_journal(why: str) -> NoReturn:
    """PostgreSQL's own complaints come first: Patroni says much after them."""
    words = ("journalctl", "--quiet", "_SYSTEMD_UNIT=patroni.service", "--output=cat", "--lines=12")
    lines = server_messages() or read_output(*words)
    log(f"{why}:\n{lines}" if lines else f"{why}\n")
    sys.exit(1)


def server_messages() -> str:
    """Complaints of PostgreSQL in the last minutes: it did not start, or refused somebody."""
    words = ("journalctl", "--quiet", "--unit=patroni.service", "--output=cat", "--since=-3min", "--lines=400")
    found = [
        re.sub(r"^.*?(FATAL|PANIC|DETAIL|HINT): +", r"\1: ", line)
        for line in read_output(*words).splitlines()
        if re.search("(FATAL|PANIC|DETAIL|HINT): ", line)
    ]
    return "\n".join(list(dict.fromkeys(found))[-12:])
