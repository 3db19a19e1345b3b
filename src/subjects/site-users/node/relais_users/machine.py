"""Programs, files and accounts of this node."""

import os
import pwd
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

# The account of the web server, and of sites without `user:`.
SHARED = "www-data"


class Failed(Exception):
    """Its text is for the admin."""


def run(*words: str, stdin: str = "") -> str:
    done = subprocess.run(words, input=stdin, capture_output=True, text=True, errors="replace", check=False)
    if done.returncode != 0:
        raise Failed(f"{' '.join(words)}: {done.stderr.strip() or f'exit code {done.returncode}'}")
    return done.stdout.strip()


def is_active(unit: str) -> bool:
    """Also between two tries of a unit that fails."""
    return run("systemctl", "show", "--value", "--property=ActiveState", unit) not in ("inactive", "failed")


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


def read_text(path: Path) -> str:
    try:
        return path.read_text(encoding="utf-8", errors="surrogateescape")
    except FileNotFoundError:
        return ""


def write_text(path: Path, text: str) -> bool:
    """Returns whether the file has changed. After a power cut, it has the old text or the new one."""
    if path.exists() and read_text(path) == text:
        return False
    path.parent.mkdir(parents=True, exist_ok=True)
    draft = path.with_name(f".relais-{path.name}")
    draft.write_bytes(text.encode("utf-8", "surrogateescape"))
    sync_path(draft)
    draft.replace(path)
    sync_path(path.parent)
    return True


def sync_path(path: Path) -> None:
    file = os.open(path, os.O_RDONLY)
    try:
        os.fsync(file)
    finally:
        os.close(file)
