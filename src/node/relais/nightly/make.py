"""Makes one backup. It gets its name only after everything was written, read again and is on the disk."""

import os
import re
import signal
import time
from contextlib import suppress

from relais.contracts.nightly import About
from relais.nightly.database import ENGINE, measure_data, sql
from relais.nightly.folder import Folder, list_names, read_lines, write_note
from relais.nightly.retention import SPARE_BYTES, delete_old, make_room
from relais.nightly.settings import read_settings
from relais.nightly.turn import RENEW_EVERY_S, renew_turn
from relais.system.files import sync_path
from relais.system.process import Failed, Options, start, wait_for

MAKING = ".making-"


def make_backup(folder: Folder) -> tuple[About, list[str]]:
    """Also returns the names of those that had to make room for it."""
    if not folder.lock():
        raise Failed("A backup is being made here.")
    # Remains of a backup that a power failure cut off.
    for each in list_names(folder.path):
        if each.startswith(MAKING):
            folder.delete(each)
    delete_old(folder, read_settings()["keep"])
    at = int(time.time())
    name = time.strftime("%Y-%m-%d-%H%M", time.localtime(at))
    if os.path.exists(f"{folder.path}/{name}"):
        name += time.strftime("-%S", time.localtime(at))
    data_bytes = measure_data()
    deleted = make_room(folder, data_bytes)
    making, log_file = f"{folder.path}/{MAKING}{name}", f"{folder.path}/.log"
    os.mkdir(making)
    try:
        copy_database(folder, making, log_file)
        version = (sql("SELECT VERSION()") or "").removesuffix("\n")
        about: About = {
            "engine": read_settings()["engine"],
            "name": name,
            "at": at,
            "seconds": int(time.time()) - at,
            "bytes": folder.measure(MAKING + name),
            "dataBytes": data_bytes,
            "version": version,
        }
        write_note(f"{making}/about.json", about)
        with suppress(OSError):
            os.unlink(log_file)
        os.rename(making, f"{folder.path}/{name}")
    except Exception:
        folder.delete(MAKING + name)
        raise
    with suppress(OSError):
        sync_path(folder.path)
    return about, deleted


def copy_database(folder: Folder, into: str, log_file: str) -> None:
    """The turn is renewed meanwhile, and the copy ended before it fills the disk."""
    copier = start(ENGINE, "copy", into, log_file, options=Options(is_own_group=True))
    is_full = is_interrupted = False

    def end_copy() -> None:
        with suppress(OSError):
            os.killpg(copier.pid, signal.SIGTERM)

    def interrupt(*_: object) -> None:
        nonlocal is_interrupted
        is_interrupted = True
        end_copy()

    # The copy ends with this process, which gives its turn back first.
    handlers = {each: signal.signal(each, interrupt) for each in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM)}
    renewed_at = time.monotonic()
    while copier.returncode is None:
        if not is_full and folder.measure_free() < SPARE_BYTES / 2:
            is_full = True
            end_copy()
        if time.monotonic() - renewed_at >= RENEW_EVERY_S:
            renewed_at = time.monotonic()
            renew_turn()
        wait_for(copier, 0.5)
    for each, handler in handlers.items():
        signal.signal(each, handler)
    if is_interrupted:
        raise Failed("The backup was interrupted.")
    if is_full:
        raise Failed(f"The disk of {folder.path} was nearly full.")
    if copier.returncode != 0:
        lines = read_lines(log_file)
        errors = [line for line in lines if re.search("error|fail|denied|unknown", line, re.IGNORECASE)]
        raise Failed(f"The copy failed: {(errors or lines or ['it printed nothing'])[-1]}")
