"""Programs, files and accounts of this node."""

import os
import pwd
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from relais.system.files import read_text, write_file
from relais.system.process import Failed, attempt

# The account of the web server, and of sites without `user:`.
SHARED = "www-data"


def call(*words: str, stdin: str = "") -> str:
    """Returns its output, stripped. A failure has the command and all its errors."""
    done = attempt(*words, stdin=stdin)
    if done.code != 0:
        raise Failed(f"{' '.join(words)}: {done.error or f'exit code {done.code}'}")
    return done.text.strip()


def is_active(unit: str) -> bool:
    """Also between two tries of a unit that fails."""
    return call("systemctl", "show", "--value", "--property=ActiveState", unit) not in ("inactive", "failed")


def as_user(user: str) -> list[str]:
    return ["setpriv", f"--reuid={user}", f"--regid={pwd.getpwnam(user).pw_gid}", "--clear-groups"]


@contextmanager
def acting_as(user: str) -> Iterator[None]:
    """For work in a folder of that user, where a link may lead anywhere."""
    account = pwd.getpwnam(user)
    os.setegid(account.pw_gid)
    os.seteuid(account.pw_uid)
    try:
        yield
    finally:
        os.seteuid(0)
        os.setegid(0)


def update_file(path: Path, text: str) -> bool:
    """Returns whether the file has changed. After a power cut, it has the old text or the new one."""
    if path.exists() and read_text(path) == text:
        return False
    path.parent.mkdir(parents=True, exist_ok=True)
    write_file(path, text)
    return True
