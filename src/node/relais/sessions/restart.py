"""Finds what PHP changed during a restart of this program, so that the other node does not undo a logout."""

import json
import os
import time
from contextlib import suppress
from pathlib import Path

from relais.sessions.folder import FileState, Folder

# After a longer stop, most missing sessions were taken by Debian's clean-up.
LONGEST_S = 60


def identity(folder: Folder) -> str:
    """Differs after a boot, which may have damaged files, and for another disk."""
    about = os.stat(folder.path)
    return f"{Path('/proc/sys/kernel/random/boot_id').read_text().strip()} {about.st_dev} {about.st_ino}"


def write_note(path: str, folder: Folder, *, is_serving: bool) -> None:
    note = {"identity": identity(folder), "at": time.monotonic(), "serving": is_serving, "seen": folder.seen}
    with suppress(OSError):
        Path(path).write_text(json.dumps(note))


def catch_up(path: str, folder: Folder, *, is_serving: bool) -> None:
    try:
        text = Path(path).read_text()
        os.unlink(path)
        note = json.loads(text)
    except (OSError, ValueError):
        return
    had_visitors = is_serving or note["serving"]
    if not had_visitors or note["identity"] != identity(folder) or time.monotonic() - note["at"] > LONGEST_S:
        return
    for name, fields in note["seen"].items():
        is_there, folder.seen[name] = name in folder.seen, FileState(*fields)
        if is_there:
            folder.note_change(name)
        else:
            folder.note_removal(name, is_logout=True)
