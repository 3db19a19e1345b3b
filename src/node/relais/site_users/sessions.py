"""A site's own folder for PHP's sessions. It is inside Debian's, whose clean-up, copies and backups include it."""

import json
import os
import pwd
import shutil
import stat
import tempfile
import time
from contextlib import suppress
from pathlib import Path

from relais.site_users.machine import SHARED, call, is_active, update_file
from relais.site_users.state import STATE
from relais.system.files import read_json

SESSIONS = Path("/var/lib/php/sessions")
# Name → the time of its last change, in ns.
Times = dict[str, int]


def folder_of(pool: str) -> Path:
    return SESSIONS / f"site-{pool}"


def make_folder(pool: str, user: str) -> None:
    """As in Debian's folder, PHP can't list the names. Any account may have taken this name before."""
    folder = folder_of(pool)
    if os.path.lexists(folder) and folder.lstat().st_uid != 0:
        folder.rename(SESSIONS / f"foreign-{time.time_ns()}")
    try:
        is_there = folder.lstat().st_uid == 0
    except FileNotFoundError:
        is_there = False
    if not is_there:
        folder.mkdir(0o700)
    os.chown(folder, 0, pwd.getpwnam(user).pw_gid)
    folder.chmod(0o1730)
    if not is_there:
        compare_with_other_nodes()


def compare_with_other_nodes() -> None:
    if is_active("relais-sessions.service"):
        call("systemctl", "restart", "--no-block", "relais-sessions.service")


def hand_over(pool: str, former: str, user: str) -> None:
    """A shared session does not say which site it is of. So a site gets a copy of each, and returns those it used."""
    source, target = (SESSIONS if each == SHARED else folder_of(pool) for each in (former, user))
    note = STATE.with_name(f"sessions-{pool}.json")
    before: Times = read_json(note, {})
    ours, theirs = _list(source, former), _list(target, user)
    for name, at in ours.items():
        if at > theirs.get(name, 0) and (user != SHARED or at != before.get(name)):
            _copy(source / name, target / name, user)
    if source == target:
        return
    # Visitors who have logged out since stay so.
    for name, at in before.items():
        if name not in ours and theirs.get(name) == at:
            (target / name).unlink(missing_ok=True)
    update_file(note, json.dumps(ours))


def _list(folder: Path, user: str) -> Times:
    uid, times = pwd.getpwnam(user).pw_uid, {}
    for path in folder.glob("sess_*"):
        with suppress(FileNotFoundError):
            found = path.lstat()
            if stat.S_ISREG(found.st_mode) and found.st_uid == uid:
                times[path.name] = found.st_mtime_ns
    return times


def _copy(source: Path, target: Path, user: str) -> None:
    """It appears by a rename, which is not sent to other nodes: they may have a newer one."""
    account = pwd.getpwnam(user)
    with suppress(FileNotFoundError), open(os.open(source, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as old:
        at = os.fstat(old.fileno()).st_mtime_ns
        file, draft = tempfile.mkstemp(prefix=".copy-", dir=target.parent)
        with open(file, "wb") as new:
            shutil.copyfileobj(old, new)
            new.flush()
            os.fchown(file, account.pw_uid, account.pw_gid)
            os.utime(file, ns=(at, at))
        Path(draft).replace(target)
